#!/usr/bin/env bash
# Checks a change quickly: compiles what it affects, checks the format and the analysis of the changed files, and runs the nearest tests.
# It names the related tests that it leaves to scripts/check.sh. The first run in a clone compiles everything, which takes minutes more.
#
#   scripts/check-change.sh [--list] [COMMIT]
#
# The change is all that differs from COMMIT, committed or not. By default that is where this branch left main.
# --list only names the tests. MAVEN_FLAGS has more arguments for Maven, for instance "--offline".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

# Test classes of one run. A unit test takes about a second; an integration test or a simulation takes ten, and a few a minute.
readonly UNIT_TESTS_MAX=30 SLOW_TESTS_MAX=2
# Beyond so many files to compile, those that are not changed are compiled first, without the analysis.
readonly ANALYSED_FILES_MAX=60
readonly TESTS=src/test/java/io/millrace

maven() {
  # shellcheck disable=SC2086  # MAVEN_FLAGS is a list of words
  MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${MAVEN_OPTS:-}" mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} \
    -Dmaven.compiler.useIncrementalCompilation=false "$@" # "Incremental" would compile all files if one has changed.
}

# matching ARGUMENT...: grep, for which no match is no failure.
matching() { grep "$@" || [[ $? -eq 1 ]]; }

is_changed() { grep -qE "$1" <<<"$changed"; }

# names: for each path, the word by which sources refer to the file.
names() { sed -E 's|.*/||; s/\.(java|class|avsc)$//'; }

# changed_records: the records of the changed IDL files, before and after the change, each as the name of a Java file.
changed_records() {
  local file
  matching '\.avdl$' <<<"$changed" | while IFS= read -r file; do
    git show "$base:$file" 2>/dev/null || :
    [[ ! -f $file ]] || cat "$file"
  done | sed -n 's/^record \([A-Za-z0-9]*\) .*/\1.java/p' | sort -u
}

# related_tests: the tests of the change, the nearest first. A fuzzer needs a JVM of its own, and is left out.
related_tests() {
  local name folder
  {
    echo "$changed"
    if is_changed '^src/main/java/'; then printf '%s\n' "$TESTS"/architecture/{Architecture,SourceSize,PackageInfo,MutantSources}Test.java; fi
    if is_changed '^src/test/java/'; then printf '%s\n' "$TESTS"/architecture/{TestRules,SourceSize}Test.java; fi
    if is_changed '^src/main/avro/'; then find "$TESTS" -name '*Baseline*Test.java' -o -name StreamMessagesPageTest.java; fi
    if is_changed '^docs/|\.md$'; then printf '%s\n' "$TESTS"/architecture/Manual{,Site}Test.java; fi
    if is_changed '^scripts/'; then echo "$TESTS/architecture/ScriptsTest.java"; fi
    names <<<"$changed" | while IFS= read -r name; do find "$TESTS" -name "$name*" | sort; done
    matching -rlwF "$({ echo "$changed" && changed_records; } | names)" "$TESTS" | sort
    sed -n 's|^src/main/java/\(.*\)/.*|src/test/java/\1|p' <<<"$changed" | while IFS= read -r folder; do printf '%s\n' "$folder"/*; done
  } | matching -E "^$TESTS/.*(Test|IT)\.java$" | awk '!/FuzzTest|\/violation\// && !seen[$0]++' |
    while IFS= read -r name; do [[ ! -f $name ]] || echo "$name"; done
}

# choose: puts "run" or "leave" before each test. A slow test runs only if it is changed, or named after a changed class. The integration
# tests of two packages need the jar, which is not built here.
choose() {
  local classes
  classes=$(matching '\.java$' <<<"$changed" | names | paste -sd'|' -)
  awk -v own="/(${classes:-none})[A-Za-z]*[.]java$" -v unit="$UNIT_TESTS_MAX" -v slow="$SLOW_TESTS_MAX" '
    /\/millrace\/(process|test)\/.*IT\.java$/ { print "leave", $0; next }
    /(IT|SimulationTest)\.java$/ { print ($0 ~ own && slow-- > 0 ? "run" : "leave"), $0; next }
    { print (unit-- > 0 ? "run" : "leave"), $0 }'
}

# outdated_classes CLASSES SOURCES: those whose source is newer or gone, as after a pull.
outdated_classes() {
  local class file
  find "$1" -name '*.class' ! -name '*$*' | while IFS= read -r class; do
    file=${class#"$1"}
    file=${file%.class}.java
    if [[ $2$file -nt $class || (! -f $2$file && ! -f target/generated-sources/avro$file) ]]; then echo "$class"; fi
  done
}

# forget: deletes the classes of these sources or class files, with their nested ones, so that Maven compiles them again.
forget() {
  local class
  sed -E 's|^src/main/java/|target/classes/|; s|^src/test/java/|target/test-classes/|' | sed -nE '/^target\//s/(\$.*)?\.(java|class)$//p' |
    sort -u | while IFS= read -r class; do rm -f "$class.class" "$class"\$*.class; done
}

# forget_affected: the edited classes and their users. Only a source shows an inlined constant, and only a class file an inferred type.
forget_affected() {
  local edited words
  mkdir -p target/classes target/test-classes
  edited=$(
    matching -E '^src/.*\.java$' <<<"$changed"
    changed_records
    outdated_classes target/classes src/main/java
    outdated_classes target/test-classes src/test/java
  )
  forget <<<"$edited"
  words=$(names <<<"$edited" | matching -vx package-info)
  [[ -z $words ]] || LC_ALL=C matching -rlwF "$words" src/main/java src/test/java target/classes target/test-classes | forget
}

count_uncompiled() {
  local file
  find src/main/java -name '*.java' | sed 's|^src/main/java/|target/classes/|; s/java$/class/' |
    while IFS= read -r file; do [[ -f $file ]] || echo; done | wc -l
}

list=no
case ${1:-} in
  --list) list=yes && shift ;;
  -h | --help) exec sed -n '2,8s/^# \{0,1\}//p' scripts/check-change.sh ;;
esac
[[ $# -le 1 && ${1:-} != -* ]] || fail 'usage: scripts/check-change.sh [--list] [COMMIT]'
base=$(git merge-base "${1:-main}" HEAD) || fail "git cannot compare with '${1:-main}'; name the commit that the change began at"
changed=$(git diff --name-only --no-renames "$base" && git ls-files --others --exclude-standard)
[[ -n $changed ]] || fail "nothing differs from ${1:-main}; to check the last commit: scripts/check-change.sh HEAD~"

chosen=$(related_tests | choose)
tests=$(sed -n 's/^run //p' <<<"$chosen" | names | paste -sd, -)
left=$(sed -n 's/^leave //p' <<<"$chosen" | names | paste -sd, -)
echo "tests: ${tests:-none}"
[[ -z $left ]] || trap 'echo "not run: $left"' EXIT
[[ $list == no ]] || exit 0

require_java
if is_changed '\.(sh|[cm]?js|ts)$|^scripts/millrace$'; then scripts/lint.sh; fi

forget_affected
if [[ $(count_uncompiled) -gt $ANALYSED_FILES_MAX ]]; then
  maven --quiet -Pquick compile
  forget <<<"$changed"
fi

goals=()
if is_changed '\.java$'; then goals+=(spotless:check "-DspotlessFiles=$(sed -n '/\.java$/s|^|.*/|p' <<<"$changed" | paste -sd, -)"); fi
if [[ $tests, == *IT,* && ! -f target/s3proxy.jar ]]; then goals+=(dependency:copy@s3proxy); fi
if [[ -n $tests ]]; then goals+=(test "-Dtest=$tests"); else goals+=(test-compile); fi
# No test may ask the machine for AWS credentials.
AWS_EC2_METADATA_DISABLED=true maven -Panalysis -DexcludedGroups=long -Dunit.jvm.arguments=-XX:TieredStopAtLevel=1 "${goals[@]}"
echo "ok      after $SECONDS s"
