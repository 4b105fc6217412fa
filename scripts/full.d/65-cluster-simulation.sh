#!/usr/bin/env bash
# Takes a whole cluster (replication, in-sync replicas, elections, leases, the metadata log) through FULL_CLUSTER_SEEDS simulated courses
# (default 20000): nodes that are killed, lose their power, stand still or stop, links that are cut or stand still, lost, doubled and late messages;
# then through as many with transactions, and a quarter as many with conditional appends, and with an object store. A failure names its seed. Then each of the known
# mistakes is made in the program in turn, and must be found.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

# One JVM runs all of it: its limit is only there to end one that hangs.
# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} test \
  -Dtest='ClusterSimulationTest,TransactionalClusterSimulationTest,CountingClusterSimulationTest,TieredClusterSimulationTest,ClusterMutationSimulationTest' \
  -Dmillrace.cluster.seeds="${FULL_CLUSTER_SEEDS:-20000}" -Dmillrace.cluster.transactional.seeds="${FULL_CLUSTER_SEEDS:-20000}" \
  -Dmillrace.cluster.counting.seeds=$((${FULL_CLUSTER_SEEDS:-20000} / 4 + 1)) -Dmillrace.cluster.counting.mistakes=100 \
  -Dmillrace.cluster.tiered.seeds=$((${FULL_CLUSTER_SEEDS:-20000} / 4 + 1)) -Dmillrace.cluster.tiered.mistakes=100 \
  -Dmillrace.cluster.mutant.search=true -Dmillrace.cluster.mutant.seeds=7000 \
  -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.test.method.default="8 h"
