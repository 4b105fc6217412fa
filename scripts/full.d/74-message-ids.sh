#!/usr/bin/env bash
# Four instances retry 10,000 messages with ids through proxies that drop a tenth of the replies. Meanwhile a leader is killed, and the three
# nodes are restarted one by one. Each message must be stored once.
#
# It needs the jar and the tests' classes: mvn package -DskipTests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if [[ ! -f target/millrace.jar || ! -d target/test-classes/io/millrace/process ]]; then
  echo "74-message-ids.sh: the jar or the tests' classes are missing; build them with: mvn package -DskipTests" >&2
  exit 1
fi

run=target/message-ids
rm -rf "$run"
mkdir "$run"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes \
  io.millrace.process.MessageIdRun "$run"
