#!/usr/bin/env bash
# Checks the Java files that have changed since the last release, or with CHECK_ALL_FILES=yes all of them.
#
#   scripts/check/java-sources.sh format     google-java-format
#   scripts/check/java-sources.sh analysis   Error Prone and NullAway; needs target/classes
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
source scripts/lib/changes.sh

# shellcheck disable=SC2086  # MAVEN_FLAGS is a list of words.
maven() { mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} "$@"; }

class_names() { sed -n 's|.*/||; s/\.java$//p'; }

format() {
  local names='.*'
  checks_all_files || names=$(unreleased_files | class_names | paste -sd'|' -)
  maven spotless:check "-DspotlessFiles=.*/($names)[.]java"
  echo 'ok      google-java-format'
}

# null_users: the sources that name a class in which a line with @Nullable has changed. They can be wrong without a change of their own.
null_users() {
  local names
  names=$(changed_files -GNullable -- src/main/java | class_names)
  [[ -z $names ]] || grep -rlwF "$names" src/main/java
}

# analysis: compiles into a directory of its own. Maven compiles only the sources whose classes are missing there.
analysis() {
  local options=(-Panalysis "-Dtarget.directory=$PWD/target/analysis")
  rm -rf target/analysis
  mkdir target/analysis
  if checks_all_files; then
    maven "${options[@]}" compile
  else
    cp -R target/classes target/analysis
    { unreleased_files && null_users; } | sed -n 's|^src/main/java/\(.*\)\.java$|target/analysis/classes/\1.class|p' | xargs rm -f
    maven "${options[@]}" -Dmaven.compiler.useIncrementalCompilation=false compiler:compile@default-compile
  fi
  echo 'ok      Error Prone and NullAway'
}

case ${1:-} in
  format) format ;;
  analysis) analysis ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' scripts/check/java-sources.sh && exit 2 ;;
esac
