#!/usr/bin/env bash
# Checks everything: format, linters, static analysis, unit, property, simulation and architecture tests, the jar, integration tests against
# it, clients that others wrote, three faults on a real cluster (as root on Linux, where network namespaces are allowed; else it says why
# not), and the seeds of each fuzzer. Ends with what could not run, the number of tests, and the exit code that goes with it.
# It needs a JDK. As root on Debian, it installs the other tools.
#
# Format, linters, size and architecture come first, and a failure there ends the check. Each step has a log in target/.
#
#   scripts/check.sh             about 17 minutes on two 2.0 GHz Xeon cores
#   scripts/check.sh --release   then upgrades, more clients, kills, packages, the manual and the production rehearsal: over an hour in all
#   scripts/check.sh --full      then every long run in scripts/full.d, with searches for new seeds and soak tests: half a day
#
# These two end with a table of their steps, and keep results and logs in .check. Add --resume to run only the steps that have not passed,
# or name the steps to run.
#
# Settings, as environment variables:
#   CHECK_ALL_FILES  with "yes", the formatter and the linters also read the files that the last release had; --release sets it
#   CHECK_SEED       the seed of the property tests (default 1; --full takes a random one)
#   FUZZ_SECONDS     how long each fuzzer also searches (default 0)
#   MAVEN_FLAGS      more arguments for Maven, for instance "--offline"
#   REQUIRE_TOOLS    with "yes", a missing tool is a failure, as in CI
#   RELEASED_JAR     the absolute path of the last release's jar, which is otherwise built from its commit
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
source scripts/lib/prerequisites.sh
source scripts/lib/test-jvms.sh

scope=usual
case "${1:-}" in
  '') ;;
  --release | --full) scope=${1#--} ;;
  -h | --help)
    sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "${BASH_SOURCE[0]}"
    exit 0
    ;;
  *)
    echo "check.sh: unknown argument '$1'; it takes --release, --full or nothing" >&2
    exit 2
    ;;
esac

readonly STEPS=8
steps_begun=0

heading() { printf '\n== %s (after %d:%02d)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60)); }

# step TITLE: says what comes now, and after how long.
step() {
  steps_begun=$((steps_begun + 1))
  heading "Step $steps_begun of $STEPS: $1"
}

# The pids of the commands that run beside the steps, each at its own value as index.
running=()
trap '[[ ${#running[@]} -eq 0 ]] || kill -- "${running[@]/#/-}" 2>/dev/null || :' EXIT

# start NAME NICENESS COMMAND...: runs a command beside the steps that follow, in a process group of its own; target/NAME.log has its output.
# With a niceness of 19 it gets only the CPU time that they leave.
start() {
  set -m
  {
    [[ $2 -eq 0 ]] || renice -n "$2" -p "$(exec sh -c 'echo $PPID')" >/dev/null
    "${@:3}"
  } &>"target/$1.log" </dev/null &
  running[$!]=$!
  printf -v "pid_of_$1" %s $!
  set +m
}

# await NAME: waits for such a command, and prints its verdicts, or its errors. target/steps.log keeps what the summary repeats.
await() {
  local code=0 pid=pid_of_$1 log=target/$1.log
  wait "${!pid}" || code=$?
  unset "running[${!pid}]"
  # Maven writes colour codes even in batch mode.
  sed $'s/\033\\[0m//g' "$log" >target/step.txt
  sed -n '/^not run: /p' target/step.txt >>target/steps.log
  if [[ $code -eq 0 ]]; then
    sed -nE '/^(ok  |not run: |[0-9]+ scenarios: )/p; s/^\[[A-Z]+\] (Tests run: .*Skipped: [0-9]+)$/ok      \1/p' target/step.txt
  else
    result=1
    sed -E '/^(\[INFO\]|#[0-9])/d' target/step.txt | tail -n 200
    echo "FAILED  $1: see $log" | tee -a target/steps.log
  fi
}

# run NAME COMMAND...: starts a command, and waits for it.
run() {
  start "$1" 0 "${@:2}"
  await "$1"
}

# faults: their script needs a newer bash than macOS has, so it is not asked there.
faults() {
  if [[ $(uname) == Linux && $(id -u) -eq 0 ]]; then
    scripts/faults.sh --quick
  else
    echo 'not run: faults on a cluster (needs root on Linux)'
  fi
}

check_sources() {
  local code=0
  scripts/check/java-sources.sh format || code=1
  scripts/lint.sh || code=1
  return "$code"
}

# build_jar: with the class archives, by which its processes start with half of the CPU time.
build_jar() {
  maven jar:jar shade:shade@default dependency:copy@s3proxy && scripts/class-archive.sh && echo 'ok      target/millrace.jar'
}

readonly ARCHITECTURE='**/architecture/*Test.java'

# check_architecture: compiles all tests, and runs these in one JVM, which reads the classes once.
check_architecture() {
  maven resources:testResources compiler:testCompile@default-testCompile surefire:test@default-test -Dtest="$ARCHITECTURE" \
    -DexcludedGroups=long -Dtest.forks=1 -Dunit.jvm.arguments="$testing -Xms2g -Xmx2g"
}

# in_spare_time MAVEN-ARGUMENT...: runs tests in one JVM, with limits that let them wait for the CPU time that other tests leave.
in_spare_time() {
  maven "$@" -Dtest.forks=1 -Dtest.timeout.seconds=3600 -Djunit.jupiter.execution.timeout.{test,lifecycle}.method.default=30m
}

# fuzz: runs the fuzzers, without sharing a file with the tests that run meanwhile.
fuzz() {
  local search=()
  [[ ${FUZZ_SECONDS:-0} -eq 0 ]] || search=(-Pfuzz "-Dfuzz.seconds=$FUZZ_SECONDS")
  in_spare_time failsafe:integration-test@fuzz failsafe:verify@fuzz ${search[@]+"${search[@]}"} \
    -DtempDir=fuzz -Dfuzz.summary=target/fuzz-reports/failsafe-summary.xml
}

# slowest_classes: the twenty test classes that took longest. For simulations that includes their wait for CPU time.
slowest_classes() {
  find target -path 'target/*-reports/*.txt' ! -name '*-output.txt' \
    -exec sed -nE 's/^Tests run.*Time elapsed: ([0-9.]+) s.* in (io[.]millrace[.])?(.*)/\1 \3/p' {} + |
    sort -rn | awk 'NR <= 20 { printf "%5d s  %s\n", $1, $2 }'
}

# finish: prints the summary, and exits after a failure.
finish() {
  slowest_classes >target/slowest.log
  heading 'Result'
  cat target/steps.log
  # The reports decide as well as the exit codes: a run in which no test passed is a failure.
  scripts/lib/count-tests.sh target/surefire-reports target/failsafe-reports target/fuzz-reports || result=1
  [[ $result -eq 0 ]] || exit 1
}

require_java
# Now, because apt runs only once at a time. Each step that lacks one of them says so.
for tool in shellcheck flake8 mypy npm kcat curl openssl python3 ps:procps; do has_tool "${tool%:*}" "${tool#*:}" || :; done
# Several Mavens fill one local repository: each download gets a temporary file of its own.
export MAVEN_FLAGS="-Daether.connector.resumeDownloads=false ${MAVEN_FLAGS:-}"
[[ $scope != full ]] || export CHECK_SEED=${CHECK_SEED:-$RANDOM}
[[ $scope != usual ]] || MAVEN_FLAGS+=" -Dmillrace.seed=${CHECK_SEED:-1}"

if [[ $scope != usual ]]; then
  steps=$(scripts/check/steps.sh "$scope")
  exec scripts/check/run-steps.sh ".check/$scope" "${@:2}" <<<"$steps"
fi

result=0
rm -rf target
mkdir target
offer_browser >target/steps.log

step 'Compiling, format and linters'
start sources 0 check_sources
run compile maven compile
[[ $result -eq 0 ]] || finish

step 'The jar, size and architecture'
start jar 0 build_jar
start analysis 19 scripts/check/java-sources.sh analysis
start architecture 0 check_architecture
await sources
await jar
await architecture
[[ $result -eq 0 ]] || finish
touch target/built
start simulations 19 in_spare_time surefire:test@simulations -DtempDir=computing -Dunit.jvm.arguments="$testing"

# One JVM each: the tests of processes use little more than one core.
step 'Unit tests, and the jar as a process'
start process 0 maven -Dintegration.jvm.arguments="$testing" failsafe:integration-test@process failsafe:verify@process
run unit maven surefire:test@default-test -Dtest.forks=1 -DtempDir=unit -Dunit.jvm.arguments="$testing" \
  -Dunit.excludes="**/*FuzzTest.java,$ARCHITECTURE"
await process

step 'Tests on real ports'
# Failsafe would add the failures of the last step to those of this one.
rm -f target/failsafe-reports/failsafe-summary.xml
run integration maven -Dintegration.jvm.arguments="$testing" failsafe:integration-test@integration failsafe:verify@integration

# From here on the steps mostly wait.
start fuzz 19 fuzz
start programs 19 scripts/check/compile-programs.sh
start artifacts 19 scripts/check/client-artifacts.sh
export MILLRACE_JAVA_OPTS="$brief ${MILLRACE_JAVA_OPTS:-}"

step 'One group of four kinds of members'
run group scripts/compat/run.sh group

# Before the faults, whose times are held against goals.
step 'Simulations and properties'
await simulations

step 'Faults on a cluster of three nodes, and clients that others wrote'
start clients 0 scripts/compat/run.sh light
run faults faults
await clients

step 'Fuzzers, static analysis, Java programs in scripts/, and artifacts for applications'
await fuzz
await analysis
await programs
await artifacts

finish
