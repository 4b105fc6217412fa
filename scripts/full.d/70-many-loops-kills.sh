#!/usr/bin/env bash
# Three nodes with eight event loops each are killed in turn under load, and started again four seconds later. No partition may wait
# longer than 6 s for an acknowledgement: neither after a kill, nor when the node returns and leads again. Nothing may be lost.
#
# Environment: KILLS (6), RATE (1000) values a second, BASE_PORT (25000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25000}
RATE=${RATE:-1000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

readonly TOPIC=loops LIMIT_MS=6000
SETTINGS=(event.loops=8)

is_formed() { cluster_says 1 '(.voters | length) == 3 and all(.brokers[]; .fenced | not)'; }

leads_again() { is_whole "$1" && ask "$1" "/v1/topics/$TOPIC" | jq -e 'all(.partitions[]; .leader == .replicas[0])' >/dev/null; }

require_run
start_nodes 3 1 2 3
await_that 60 'three voters' is_formed
TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap 1 2 3)" --partitions 12

for ((turn = 0; turn < ${KILLS:-6}; turn++)); do
  node=$((turn % 3 + 1))
  say "node $node is killed; $(shares "$node")"
  kill_node "$node"
  sleep 4
  start_nodes 3 "$node"
  await_that 90 "node $node leads again" leads_again "$node"
  sleep 3
done

finish "$TOPIC" 1 2 3
require_gap "$TOPIC" $LIMIT_MS
run_held=yes
