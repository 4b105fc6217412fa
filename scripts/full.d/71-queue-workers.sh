#!/usr/bin/env bash
# Real Java and JavaScript workers on three nodes crash, hang, pause and are redeployed, while a node stops and one is killed. The verdict is
# by what the handlers saw. See "Queue worker tests" in docs/internals/testing.md.
#
# It needs Node, the jar and the tests' classes: mvn package -DskipTests.
# Environment: WORKERS_SEED (ten times the day of the year), the first seed; WORKERS_SEEDS (3), how many.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
can_run 'Real workers' node || exit 0

if [[ ! -f target/millrace.jar || ! -d target/test-classes/io/millrace/process ]]; then
  echo "71-queue-workers.sh: the jar or the tests' classes are missing; build them with: mvn package -DskipTests" >&2
  exit 1
fi

run=target/queue-workers
first=${WORKERS_SEED:-$((10 * $(date +%-j)))}
for ((seed = first; seed < first + ${WORKERS_SEEDS:-3}; seed++)); do
  rm -rf "$run"
  mkdir "$run"
  echo "workers: seed $seed; journals and logs are in $run"
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes \
    io.millrace.process.WorkersRun "$run" "$seed"
done
