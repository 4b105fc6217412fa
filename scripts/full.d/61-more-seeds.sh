#!/usr/bin/env bash
# Runs the tests that take their number of seeds from Seeds.count (the controller, groups, compaction, tickets) with FULL_SEEDS_FACTOR times as many
# (default 20). A failure names its seed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

tests=$(grep -rlF --include='*Test.java' --include=TicketLimitsIT.java 'Seeds.count(' src/test/java | sed 's|.*/||; s|\.java$||' | paste -sd,)
read -ra flags <<<"${MAVEN_FLAGS:-}"
# The limits are only there to end a JVM that hangs.
mvn --batch-mode --no-transfer-progress "${flags[@]}" test -Dtest="$tests" -Dmillrace.seeds.factor="${FULL_SEEDS_FACTOR:-20}" \
  -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.default="8 h" -Djunit.jupiter.execution.timeout.test.method.default="8 h"
