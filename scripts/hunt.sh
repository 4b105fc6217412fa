#!/usr/bin/env bash
# Looks for races. It repeats the test classes that use sockets, threads or processes, in random order and beside a busy core, and lists
# what failed. It runs whole rounds until the time is over, and at least one. target/hunt keeps each round's log and reports.
#
#   scripts/hunt.sh [--minutes N] [CLASS...]   default: 60 minutes, and all such classes
#
# Settings, as environment variables:
#   HUNT_SEED     the seed of the first round's order; each later round adds one
#   MAVEN_FLAGS   more arguments for Maven; "-DexcludedGroups=" adds the tests with @LongRun
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source scripts/lib/prerequisites.sh
source scripts/lib/test-jvms.sh

readonly TESTS=src/test/java/io/millrace
readonly CONCURRENT='new Thread\(|Executors\.|(run|supply)Async\(|Vertx\.vertx\(|Socket\(|ProcessBuilder|Await\.until|Programs\.'

# sources [CLASS...]: the files of these classes, or of all that can have a race.
sources() {
  local name
  for name in "$@"; do find "$TESTS" -name "$name.java" | grep . || fail "there is no test class $name"; done
  [[ $# -eq 0 ]] || return 0
  find "$TESTS" -name '*IT.java'
  grep -rlE --include='*Test.java' --exclude='*FuzzTest.java' --exclude-dir=violation "$CONCURRENT" "$TESTS"
}

# run_classes FORKS: those whose files are on standard input.
run_classes() {
  local classes
  classes=$(sed 's|^src/test/java/||' | paste -sd, -)
  [[ -z $classes ]] || maven surefire:test@default-test -Dtest="$classes" -Dtest.forks="$1" -Dunit.jvm.arguments="$testing" \
    -Dsurefire.runOrder=random -Dsurefire.runOrder.random.seed="$seed"
}

# round: with as many JVMs as the check has.
round() {
  local code=0
  sed '/\/process\//d' <<<"$files" | run_classes 3 || code=1
  sed '/\/process\//!d' <<<"$files" | run_classes 1 || code=1
  return "$code"
}

minutes=60
case ${1:-} in
  --minutes)
    [[ ${2:-} =~ ^(0|[1-9][0-9]*)$ ]] || fail '--minutes takes a whole number'
    minutes=$2
    shift 2
    ;;
  -h | --help) exec sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' scripts/hunt.sh ;;
esac
files=$(sources "$@")
export MAVEN_FLAGS="-DexcludedGroups=long ${MAVEN_FLAGS:-}"
require_java
scripts/check/maven.sh build
rm -rf target/hunt target/surefire-reports
mkdir target/hunt

# The busy core. The loop ends with this script, however that ends.
while kill -0 $$; do :; done &>/dev/null &

result=0
SECONDS=0
for ((seed = ${HUNT_SEED:-$RANDOM}; ; seed++)); do
  echo "== The round with seed $seed (after $((SECONDS / 60)) of $minutes minutes; log: target/hunt/$seed.log)"
  mkdir target/surefire-reports
  round &>"target/hunt/$seed.log" || { result=1 && echo "FAILED  see target/hunt/$seed.log"; }
  mv target/surefire-reports "target/hunt/$seed"
  scripts/lib/count-tests.sh "target/hunt/$seed" || result=1
  ((SECONDS < minutes * 60)) || break
done

echo '== All rounds'
scripts/lib/count-tests.sh target/hunt/*/ || result=1
exit "$result"
