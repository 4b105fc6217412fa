# shellcheck shell=bash
# The steps of scripts/check.sh and .ci/run. To be sourced, in the repository's root.

source scripts/lib/prerequisites.sh
source scripts/lib/test-jvms.sh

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
  # Maven would write into the old file, which a running broker may have open.
  rm -f target/millrace.jar
  maven jar:jar shade:shade@default dependency:copy@s3proxy && scripts/class-archive.sh && echo 'ok      target/millrace.jar'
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
  find target -maxdepth 2 -path 'target/*-reports/*.txt' ! -name '*-output.txt' \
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

# delete_earlier_results: the classes and reports that this check makes again, so that none of an earlier build counts. Other files in
# target/ stay. The tools that are downloaded there are cached by their versions.
delete_earlier_results() {
  rm -rf target/{avro-schemas,build-classes,generated-sources,classes,test-classes,maven-status,client-repository} \
    target/{surefire,failsafe,fuzz}-reports target/{built,jqwik-database,s3proxy.jar}
}

# begin_check [ARGUMENT...]: reads the arguments, and installs the tools. With --short, --release or --full, it does not return.
begin_check() {
  local scope=usual steps tool
  case "${1:-}" in
    '') ;;
    --short | --release | --full) scope=${1#--} ;;
    -h | --help)
      sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' scripts/check.sh
      exit 0
      ;;
    *)
      echo "check.sh: unknown argument '$1'; it takes --short, --release, --full or nothing" >&2
      exit 2
      ;;
  esac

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
  mkdir -p target
  delete_earlier_results
  offer_browser >target/steps.log
}

# start_tests COMMAND...: starts the README's test command, which also compiles for all other steps.
start_tests() {
  MAVEN_ARGS="--batch-mode --no-transfer-progress $MAVEN_FLAGS ${MAVEN_ARGS:-}" start tests 0 "$@"
}

# await_folder FOLDER: waits until the test command has created it. If that ends first, the build has failed, and the check ends.
await_folder() {
  # shellcheck disable=SC2154  # start sets the variable.
  while [[ ! -d $1 ]] && kill -0 "$pid_of_tests" 2>/dev/null; do sleep 1; done
  [[ ! -d $1 ]] || return 0
  await tests
  result=1
  finish
}

# check_the_rest: all that the test command leaves out. Each step begins as soon as that command has compiled what it needs.
check_the_rest() {
  step 'Compiling, format and linters'
  start sources 0 check_sources
  await_folder target/test-classes

  step 'The jar, and compiling the tests'
  start jar 0 build_jar
  start analysis 19 scripts/check/java-sources.sh analysis
  await_folder target/surefire-reports
  await sources
  await jar
  [[ $result -eq 0 ]] || finish
  touch target/built
  start simulations 19 in_spare_time surefire:test@simulations -DtempDir=computing -Dunit.jvm.arguments="$testing"

  step 'The quick tests, and the jar as a process'
  # The tests of processes need a core. At this niceness the two JVMs of the quick tests, unless they have ended, share the other.
  renice -n 3 -g "$pid_of_tests" &>/dev/null || :
  run process maven -DtempDir=process -Dintegration.jvm.arguments="$testing" failsafe:integration-test@process failsafe:verify@process
  await tests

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
}
