#!/usr/bin/env bash
# Opens 200 sockets of each kind, and compares what the budget for sockets counts with the real heap. An estimate must be 0.9 to 1.5 times
# the heap, and must be released when its socket closes.
#   scripts/full.d/92-socket-budget.sh [KIND...]   the kinds are in SocketHeapRun; all by default
#
# It needs the jar and the tests' classes: mvn package -DskipTests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if [[ ! -f target/millrace.jar || ! -d target/test-classes/io/millrace/process ]]; then
  echo "92-socket-budget.sh: the jar or the tests' classes are missing; build them with: mvn package -DskipTests" >&2
  exit 1
fi

run=target/socket-budget
rm -rf "$run"
mkdir "$run"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes \
  io.millrace.process.SocketHeapRun "$run" "$@"
rm -rf "$run"
