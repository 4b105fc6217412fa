#!/usr/bin/env bash
# Takes a whole cluster (replication, in-sync replicas, elections, leases, the metadata log) through FULL_CLUSTER_SEEDS simulated courses
# (default 20000): nodes that are killed, lose their power, stand still or stop, links that are cut or stand still, lost, doubled and late messages;
# then through as many with transactions, and a quarter as many with conditional appends, and with an object store. A failure names its seed. Then each of the known
# mistakes is made in the program in turn, and must be found. FULL_MUTANTS=no leaves out all but two of them.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

tests=ClusterSimulationTest,TransactionalClusterSimulationTest,CountingClusterSimulationTest,TieredClusterSimulationTest
mistakes=1
[[ ${FULL_MUTANTS:-yes} == no ]] || { tests+=,ClusterMutationSimulationTest mistakes=100; }

# One JVM runs all of it: its limit is only there to end one that hangs.
# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} test -Dtest="$tests" \
  -Dmillrace.cluster.seeds="${FULL_CLUSTER_SEEDS:-20000}" -Dmillrace.cluster.transactional.seeds="${FULL_CLUSTER_SEEDS:-20000}" \
  -Dmillrace.cluster.counting.seeds=$((${FULL_CLUSTER_SEEDS:-20000} / 4 + 1)) -Dmillrace.cluster.counting.mistakes="$mistakes" \
  -Dmillrace.cluster.tiered.seeds=$((${FULL_CLUSTER_SEEDS:-20000} / 4 + 1)) -Dmillrace.cluster.tiered.mistakes="$mistakes" \
  -Dmillrace.cluster.mutant.search=true -Dmillrace.cluster.mutant.seeds=7000 \
  -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.test.method.default="8 h"
