#!/usr/bin/env bash
# Damages every kind of file in every way, on a single node and in a cluster of four (DamageSweepIT). The seed draws the file, the
# victim, its place in the start and the way the nodes stopped. Prints a line for each case.
#
# Environment: SWEEP_SEED (the day of the year), the first seed; SWEEP_SINGLE_SEEDS (10) and SWEEP_CLUSTER_SEEDS (2), how many;
# SWEEP_CASES (all), a pattern of the cases' names, such as 'cluster RAFT_JOURNAL CUT'; SWEEP_LANES (3), the clusters side by side;
# SWEEP_FILES (all), a pattern of the paths to damage, such as 'mirror-0|promoted-0'.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} test -Dtest=DamageSweepIT \
  -Dmillrace.sweep.cases="${SWEEP_CASES:-.}" -Dmillrace.sweep.seed="${SWEEP_SEED:-$(date +%-j)}" -Dmillrace.sweep.lanes="${SWEEP_LANES:-3}" \
  -Dmillrace.sweep.files="${SWEEP_FILES:-.}" -Dmillrace.sweep.single.seeds="${SWEEP_SINGLE_SEEDS:-10}" -Dmillrace.sweep.cluster.seeds="${SWEEP_CLUSTER_SEEDS:-2}" \
  -Dtest.timeout.seconds=7200 -Djunit.jupiter.execution.timeout.test.method.default="2 h" || result=$?
grep -ah '^sweep:' target/surefire-reports/*DamageSweepIT-output.txt
exit "${result:-0}"
