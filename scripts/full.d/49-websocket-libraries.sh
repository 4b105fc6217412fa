#!/usr/bin/env bash
# Eight WebSocket libraries with their default options read a backlog by URL, lose their node, and resume through another. Then the examples
# of docs/build/websocket.md run, with those for Python and OkHttp.
#
# It needs the jar and the tests' classes: mvn package -DskipTests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

for tool in micromamba npm; do
  if ! command -v "$tool" >/dev/null; then
    echo "not run: WebSocket libraries (needs $tool)"
    exit 0
  fi
done

maven() {
  # shellcheck disable=SC2086  # MAVEN_FLAGS is a list of words
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} "$@"
}

work=$PWD/target/websocket-libraries
mkdir -p "$work"
cp -R src/it/websocket-libraries/. "$work"
maven --quiet -f "$work/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/lib"
"${JAVA_HOME:+$JAVA_HOME/bin/}javac" -cp "$work/lib/*" -d "$work" "$work/src/main/java/LibraryReader.java"
npm install --prefix "$work" --silent --no-fund --no-audit ws@8
[[ -x $work/python/bin/python ]] ||
  micromamba create --yes --quiet --prefix "$work/python" --override-channels --channel conda-forge websockets=17 aiohttp=3

rm -f target/failsafe-reports/failsafe-summary.xml
maven failsafe:integration-test@process failsafe:verify@process -Dit.test=WebSocketLibrariesIT,WebSocketGuideIT \
  -Dmillrace.websocket.libraries="$work"
