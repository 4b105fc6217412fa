#!/usr/bin/env bash
# Fills all memory budgets together on nodes with the default heap, beside readers and writers of large and compressed records. No node may
# exit, no acknowledged record may be lost, and a quiet client must be served throughout. After the load, every client must be served again.
#   scripts/full.d/92-all-budgets.sh [NODES...]   the sizes of the clusters; 1 and 3 by default
# FILL_SECONDS (600) limits the filling, and HOLD_SECONDS (300) is the time under load after it. MILLRACE_JAR runs the nodes of another jar.
#
# It needs the tests' classes: mvn package -DskipTests.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27600}
source scripts/lib/local-run.sh

if [[ ! -d target/test-classes/io/millrace/process ]]; then
  echo "92-all-budgets.sh: the tests' classes are missing; build them with: mvn package -DskipTests" >&2
  exit 1
fi
require_run

sizes=("$@")
[[ $# -gt 0 ]] || sizes=(1 3)
SETTINGS=(max.connections.per.ip=20000)

for size in "${sizes[@]}"; do
  mapfile -t nodes < <(seq "$size")
  NODES_ALONE=no
  [[ $size -gt 1 ]] || NODES_ALONE=yes
  start_nodes "$size" "${nodes[@]}"
  addresses=()
  for node in "${nodes[@]}"; do addresses+=("127.0.0.1:$(node_port "$node" http)"); done
  say "$size node(s) are ready"
  held=yes
  java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes io.millrace.process.MemoryRun \
    "${FILL_SECONDS:-600}" "${HOLD_SECONDS:-300}" "127.0.0.1:$(node_port 1 kafka)" "${addresses[@]}" 2>"$NODES_DIR/clients.log" || held=no
  for node in "${nodes[@]}"; do
    if [[ -z $(node_pid "$node") ]]; then
      say "node $node has exited: $(tail -1 "$NODES_DIR/$node.log")"
      held=no
    fi
  done
  [[ $held == yes ]]
  say "$size node(s) held"
  for node in "${nodes[@]}"; do
    kill_node "$node"
    rm -rf "$(node_data "$node")"
  done
done
run_held=yes
