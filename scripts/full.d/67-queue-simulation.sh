#!/usr/bin/env bash
# Takes a queue through FULL_QUEUE_SEEDS simulated courses (default 10000). A failure names its seed. Then each of the mistakes in
# QueueMutationSimulationTest is made in the program in turn, and must be found.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

read -ra flags <<<"${MAVEN_FLAGS:-}"
# The limits are only there to end a JVM that hangs.
mvn --batch-mode --no-transfer-progress "${flags[@]}" test -Dtest='QueueSimulationTest,QueueMutationSimulationTest' \
  -Dmillrace.queue.seeds="${FULL_QUEUE_SEEDS:-10000}" -Dmillrace.queue.mutants=100 \
  -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.test.method.default="8 h"
