#!/usr/bin/env bash
# Compiles every Java program in scripts/ and docs/examples against target/millrace.jar. Most of them run only in benchmarks and long
# runs, so a change that breaks one would show late. pom.xml beside this file names the other libraries that they import.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

[[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: mvn -q -Pquick package'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
read -ra flags <<<"${MAVEN_FLAGS:-}"
mvn --batch-mode --quiet ${flags[@]+"${flags[@]}"} -f scripts/check/pom.xml generate-sources -Dgenerated="$work/generated" \
  dependency:build-classpath -Dmdep.outputFile="$work/libraries"

programs=()
while IFS= read -r program; do programs+=("$program"); done < <(find scripts docs/examples "$work/generated" -name '*.java' ! -path 'docs/*/target/*' ! -path 'docs/*/src/test/*')
# Two classes of the tests drive the browser, and judge speeds.
"${JAVA_HOME:+$JAVA_HOME/bin/}javac" -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -encoding UTF-8 -d "$work" \
  -cp "target/millrace.jar:$(<"$work/libraries")" "${programs[@]}" src/test/java/io/millrace/testing/{BrowserPage,Speed}.java
echo "ok      ${#programs[@]} files compile"
