#!/usr/bin/env bash
# Installs millrace-test as docs/build/testing.md says, in a Maven repository of its own, and runs the tests of the projects in src/it
# outside the clone, with the dependency of that page. Then, with nothing but the artifact: measures starts, starts four at once, starts without
# a cache, and kills a test's JVM.
#
#   scripts/full.d/91-test-broker.sh [PART...]   only these of: install projects starts failures
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export CLIENT=test-broker
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

readonly FIRST_LIMIT_MS=3000 LATER_LIMIT_MS=1500 ROUNDS=5
# Set by lib.sh.
# shellcheck disable=SC2154
work=$scratch
# Kept from run to run, but for Millrace's own artifacts.
repository=$PWD/target/compat/test-broker-repository
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
export XDG_CACHE_HOME=$work/cache
mkdir "$work/tmp"
command -v pgrep >/dev/null || install_or_fail pgrep procps

maven() {
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} -Dmaven.repo.local="$repository" "$@"
}

artifact() { find "$repository/io/millrace/millrace-test" -name '*.jar' ! -name '*-sources.jar' ! -name '*-javadoc.jar'; }

# The process ids of this run's brokers.
brokers() { pgrep -f -- "--test-broker $work/tmp/" || :; }
nothing_is_left() { [[ -z $(brokers) && -z $(find "$work/tmp" -maxdepth 1 -name 'millrace-test-*') ]]; }

# await COMMAND...   for at most ten seconds
await() {
  local deadline=$((SECONDS + 10))
  until "$@"; do
    [[ $SECONDS -lt $deadline ]] || { echo "not within 10 s: $*"; return 1; }
    sleep 0.01
  done
}

# project NAME TESTS ARGUMENT...   so many tests of a copy of src/it/NAME pass, and Millrace is one jar of its class path
project() {
  local copy
  copy=$(mktemp -d -p "$work")
  cp -r "src/it/$1/." "$copy"
  # shellcheck disable=SC2016  # the fence of a block
  sed -n '/^```xml$/,/^```$/{/^```/!p}' docs/build/testing.md | sed -i '/<!-- millrace-test -->/r /dev/stdin' "$copy/pom.xml"
  maven -f "$copy/pom.xml" -DargLine="-Djava.io.tmpdir=$work/tmp" "${@:3}" test org.apache.maven.plugins:maven-dependency-plugin:3.11.0:tree |
    tee "$copy/log"
  has "Tests run: $2, Failures: 0, Errors: 0, Skipped: 0\$" "$copy/log"
  grep -A1 -- '- io.millrace:millrace-test:' "$copy/log" | tail -n 1 | grep -q '^\[INFO\] [+\\]- '
  if grep -E 'could not be established|Surefire is going to kill|start slower' "$copy/log"; then return 1; fi
  nothing_is_left
}

# first_answer CACHE ARGUMENT...   becomes the program that starts a broker
first_answer() {
  exec "$java" -Djava.io.tmpdir="$work/tmp" -Dmillrace.test.cache.dir="$1" -cp "$work/classes:$(artifact)" old.FirstAnswer "${@:2}"
}

compile_first_answer() { "${java}c" -d "$work/classes" -cp "$(artifact)" src/it/old-libraries/src/test/java/old/FirstAnswer.java; }

# figures FILE COLUMN   prints the median, the least and the most
figures() { cut -d' ' -f"$2" "$1" | sort -n | awk '{ ms[NR] = $1 } END { print ms[int((NR + 1) / 2)], ms[1], ms[NR] }'; }

# timed USE LIMIT
timed() {
  local median least most closing code=0
  read -r median least most < <(figures "$work/$1.ms" 1)
  read -r closing _ < <(figures "$work/$1.ms" 2)
  echo "$1 use: the first answer after $median ms ($least to $most), closed in $closing ms; load $(cut -d' ' -f1 /proc/loadavg)"
  scripts/lib/speed.sh "the first answer at $1 use" "$median" at-most "$2" ms || code=$?
  tell "the broker starts at $1 use" "$code" /dev/null
}

four_at_once() {
  local pid pids=()
  for _ in 1 2 3 4; do
    first_answer "$work/four" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid"; done
  [[ $(cd "$work"/four/* && echo *) == 'archive.log classes.txt lock millrace.jar millrace.jsa used-by' ]]
  nothing_is_left
}

without_cache() {
  touch "$work/file"
  (first_answer "$work/file/cache") 2>&1 | tee "$work/said"
  has 'Brokers start slower' "$work/said"
  nothing_is_left
}

foreign_variables() {
  (JAVA_TOOL_OPTIONS=-XX:+UseG1GC MILLRACE_KAFKA_PORT=none first_answer "$work/four")
}

# killed CACHE WHEN...   kills the test's JVM once this command succeeds. Without an archive, the start takes long enough to be hit.
killed() {
  local test
  rm -f "$work/said" "$work/input"
  mkfifo "$work/input"
  first_answer "$1" wait <>"$work/input" >"$work/said" &
  test=$!
  await "${@:2}" || { kill -9 "$test"; return 1; }
  kill -9 "$test"
  await nothing_is_left
}
is_launched() { [[ -n $(brokers) ]]; }
has_data() { compgen -G "$work/tmp/millrace-test-*/data/*" >/dev/null; }
runs_with_archive() { grep -qs ready "$work/said" && grep -q millrace.jsa "/proc/$(brokers)/maps"; }

part_install() {
  rm -rf "$repository/io/millrace"
  maven --quiet -Pquick,test-broker install
  find "$repository/io/millrace" -name '*.jar' -printf '%f, %s bytes\n' | sort
}

part_projects() {
  check 'Spring Boot 3 with JUnit 5' project spring-boot 5 -Pboot-3
  check 'Spring Boot 4 with JUnit 6' project spring-boot 5 -Pboot-4
  check 'kafka-clients 2.8, Vert.x 4 and Netty 4.1 with JUnit 5.9' project old-libraries 3
}

part_starts() {
  compile_first_answer
  for _ in $(seq "$ROUNDS"); do
    rm -rf "$work/timed"
    (first_answer "$work/timed") >>"$work/first.ms"
    (first_answer "$work/timed") >>"$work/later.ms"
  done
  timed first "$FIRST_LIMIT_MS"
  timed later "$LATER_LIMIT_MS"
}

part_failures() {
  compile_first_answer
  check 'four JVMs start at once with an empty cache' four_at_once
  check 'a broker starts where the cache cannot be written' without_cache
  check "variables for the test's JVM or another broker do not reach it" foreign_variables
  check 'a test that is killed as its broker is launched leaves nothing' killed '' is_launched
  check 'a test that is killed while its broker starts leaves nothing' killed '' has_data
  check 'a later broker uses the archive, and leaves nothing when its test is killed' killed "$work/four" runs_with_archive
}

[[ $# -gt 0 ]] || set -- install projects starts failures
for part in "$@"; do "part_$part"; done
[[ $* == install ]] || compat_end
