#!/usr/bin/env bash
# Splits a topic in FULL_SPLIT_SEEDS simulated courses (default 1000), from the seed FULL_SPLIT_FIRST on (default: a new one each time).
# A failure names its seed. Then each of the mistakes in SplitMutationSimulationTest is made in the program in turn, and must be found.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

read -ra flags <<<"${MAVEN_FLAGS:-}"
# The limits are only there to end a JVM that hangs.
mvn --batch-mode --no-transfer-progress "${flags[@]}" test -Dtest='SplitSimulationTest,SplitMutationSimulationTest' \
  -Dmillrace.split.first="${FULL_SPLIT_FIRST:-$(date +%s)000}" -Dmillrace.split.seeds="${FULL_SPLIT_SEEDS:-1000}" \
  -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.test.method.default="8 h"
