#!/usr/bin/env bash
# Takes one to five nodes through simulated courses with an operator and accidents for FULL_OPERATOR_MINUTES (default 60), from the seed
# FULL_OPERATOR_FIRST on (default: a new one each time), and as long with a link. A failure names its seed. Then each of the mistakes in OperatorMutationSimulationTest
# is made in the program in turn, and must be found. FULL_MUTANTS=no leaves that out.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

first="${FULL_OPERATOR_FIRST:-$(date +%s)000}"
echo "operators in the simulation, from seed $first on"

tests=OperatorSimulationTest
[[ ${FULL_MUTANTS:-yes} == no ]] || tests+=,OperatorMutationSimulationTest

# One JVM runs all of it: its limit is only there to end one that hangs.
# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} test -Dtest="$tests" \
  -Dmillrace.operator.first="$first" -Dmillrace.operator.seeds=2000000000 -Dmillrace.operator.minutes="${FULL_OPERATOR_MINUTES:-60}" \
  -Dmillrace.operator.mutant.seeds=1000 \
  -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.test.method.default="8 h"
