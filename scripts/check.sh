#!/usr/bin/env bash
# Checks everything: format, linters, static analysis, unit, property, simulation and architecture tests, the jar, integration tests against
# it, clients that others wrote, three faults on a real cluster (as root on Linux, where network namespaces are allowed; else it says why
# not), and the seeds of each fuzzer. Ends with what could not run, the number of tests, and the exit code that goes with it.
# It needs a JDK. As root on Debian, it installs the other tools.
#
# Format, linters, size and architecture come first, and a failure there ends the check.
#
#   scripts/check.sh             about 20 minutes on two cores
#   scripts/check.sh --release   then upgrades, more clients, kills, packages, the manual and the production rehearsal: about an hour in all
#   scripts/check.sh --full      then every long run in scripts/full.d, with searches for new seeds and soak tests: half a day
#
# These two end with a table of their steps, and keep results and logs in .check. Add --resume to run only the steps that have not passed,
# or name the steps to run.
#
# Settings, as environment variables:
#   CHECK_SEED     the seed of the tests that otherwise choose a random one; --release sets it
#   FUZZ_SECONDS   how long each fuzzer also searches (default 0)
#   MAVEN_FLAGS    more arguments for Maven, for instance "--offline"
#   REQUIRE_TOOLS  with "yes", a missing tool is a failure, as in CI
#   RELEASED_JAR   the absolute path of the last release's jar, which is otherwise built from its commit
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
source scripts/lib/prerequisites.sh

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

maven() {
  # Unquoted on purpose: MAVEN_FLAGS is a list of words.
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} "$@"
}

# step TITLE: says what comes now, and after how long.
step() {
  printf '\n== %s (after %d:%02d)\n' "$1" $((SECONDS / 60)) $((SECONDS % 60))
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

# await NAME: waits for such a command, and has its exit code.
await() {
  local code=0 pid=pid_of_$1
  wait "${!pid}" || code=$?
  unset "running[${!pid}]"
  return "$code"
}

# show NAME: the same, and prints its output.
show() {
  await "$1" || result=1
  tee -a target/steps.log <"target/$1.log"
}

# noted COMMAND...: runs a command, and keeps its output for the list of what was not run. A pipe would wait for processes that it leaves.
noted() {
  "$@" > >(tee -a target/steps.log) 2>&1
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
  maven --quiet spotless:check || code=1
  scripts/lint.sh || code=1
  return "$code"
}

# analyse: compiles with Error Prone and NullAway, which takes five times as long, into a directory of its own.
analyse() {
  maven --quiet -Panalysis compile -Dtarget.directory="$PWD/target/analysis" && echo 'ok      Error Prone and NullAway'
}

readonly ARCHITECTURE='**/architecture/*Test.java'

# compute: runs the simulations and property tests, with limits that let them wait for the CPU time that tests on real ports leave.
compute() {
  maven surefire:test@simulations -DtempDir=computing -Dunit.jvm.arguments="$brief" -Dtest.timeout.seconds=3600 \
    -Djunit.jupiter.execution.timeout.{test,lifecycle}.method.default=30m
}

# fuzz: runs the fuzzers, without sharing a file with the tests that run meanwhile.
fuzz() {
  local search=()
  [[ ${FUZZ_SECONDS:-0} -eq 0 ]] || search=(-Pfuzz "-Dfuzz.seconds=$FUZZ_SECONDS")
  maven failsafe:integration-test@fuzz failsafe:verify@fuzz ${search[@]+"${search[@]}"} \
    -DtempDir=fuzz -Dfuzz.summary=target/fuzz-reports/failsafe-summary.xml
}

# show_fuzzers: waits for them, and prints their output if one found something.
show_fuzzers() {
  await fuzz || { grep -v '^#[0-9]' target/fuzz.log | tail -n 200; return 1; }
  echo 'ok      the fuzzers found nothing; see target/fuzz.log'
}

# slowest_classes: the twenty test classes that took longest. For simulations that includes their wait for CPU time.
slowest_classes() {
  find target -path 'target/*-reports/*.txt' ! -name '*-output.txt' \
    -exec sed -nE 's/^Tests run.*Time elapsed: ([0-9.]+) s.* in (io[.]millrace[.])?(.*)/\1 \3/p' {} + |
    sort -rn | awk 'NR <= 20 { printf "%5d s  %s\n", $1, $2 }'
}

# finish: prints the summary, and exits.
finish() {
  step 'The slowest test classes'
  slowest_classes
  step 'Result'
  sed -n '/^not run: /p' target/steps.log
  [[ $result -eq 0 ]] || echo 'check.sh: failed, see above' >&2
  # The reports decide as well as the exit codes: a run in which no test passed is a failure.
  scripts/lib/count-tests.sh target/surefire-reports target/failsafe-reports target/fuzz-reports || result=1
  exit "$result"
}

require_java
# Now, because apt runs only once at a time. Each step that lacks one of them says so.
for tool in shellcheck flake8 mypy npm kcat curl openssl python3 ps:procps; do has_tool "${tool%:*}" "${tool#*:}" || :; done
# Several Mavens fill one local repository: each download gets a temporary file of its own.
export MAVEN_FLAGS="-Daether.connector.resumeDownloads=false ${MAVEN_FLAGS:-}"
[[ -z ${CHECK_SEED:-} ]] || MAVEN_FLAGS+=" -Dmillrace.seed=$CHECK_SEED"

# No test may ask the machine for AWS credentials.
export AWS_EC2_METADATA_DISABLED=true

result=0
# Maven and the tests of the check end before the second compiler has paid for itself: without it they take half of the CPU time.
brief=-XX:TieredStopAtLevel=1
# Large pages spare a JVM most of its page faults, which are costly in a virtual machine.
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then brief+=' -XX:+UseTransparentHugePages'; fi
# The default collector costs the compilers more CPU time. Java refuses two collectors, so the user's choice stands.
collector=-XX:+UseSerialGC
[[ ${MAVEN_OPTS:-}${JAVA_TOOL_OPTIONS:-} != *+Use*GC* ]] || collector=
export MAVEN_OPTS="$brief $collector -XX:ReservedCodeCacheSize=240m ${MAVEN_OPTS:-}"

if [[ $scope != usual ]]; then
  steps=$(scripts/check/steps.sh "$scope")
  exec scripts/check/run-steps.sh ".check/$scope" "${@:2}" <<<"$steps"
fi

maven --quiet clean
mkdir target
offer_browser >target/steps.log
start sources 0 check_sources

step 'Format, linters, size and architecture'
maven -Pquick -Dmaven.test.skip=false -Dunit.jvm.arguments="$brief" -Dtest="$ARCHITECTURE" test || result=1
show sources
[[ $result -eq 0 ]] || finish

start analysis 19 analyse

step 'Unit tests, and the jar'
maven -Dunit.jvm.arguments="$brief" -Dunit.excludes="**/*FuzzTest.java,$ARCHITECTURE" surefire:test@default-test || result=1
maven jar:jar shade:shade@default dependency:copy@s3proxy && touch target/built || result=1

if [[ -f target/millrace.jar ]]; then
  start computing 19 compute

  step 'Tests on real ports'
  maven -Dintegration.jvm.arguments="$brief" failsafe:integration-test@integration failsafe:verify@integration || result=1

  # From here on the steps mostly wait.
  start fuzz 19 fuzz
  start programs 19 scripts/check/compile-programs.sh
  start artifacts 19 scripts/check/client-artifacts.sh

  step 'The jar as a process'
  maven failsafe:integration-test@process failsafe:verify@process || result=1

  # Nodes start with less CPU by it, and about ten are started from here on.
  scripts/class-archive.sh --if-needed || result=1
  brief_nodes="$brief ${MILLRACE_JAVA_OPTS:-}"

  step 'One group of four kinds of members'
  MILLRACE_JAVA_OPTS=$brief_nodes noted scripts/compat/run.sh group || result=1

  # Before the faults, whose times are held against goals.
  step 'Simulations and properties'
  show computing

  MILLRACE_JAVA_OPTS=$brief_nodes start clients 0 scripts/compat/run.sh light
  step 'Faults on a cluster of three nodes'
  MILLRACE_JAVA_OPTS=$brief_nodes noted faults || result=1

  step 'Clients that others wrote'
  show clients

  step 'Java programs in scripts/'
  show programs

  step 'Artifacts for applications'
  show artifacts

  step 'Fuzzers'
  show_fuzzers || result=1
fi

step 'Static analysis'
show analysis

finish
