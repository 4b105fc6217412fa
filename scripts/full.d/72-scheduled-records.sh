#!/usr/bin/env bash
# A million records, each due at another time, wait in a queue of one broker with the memory that it is shipped with. The broker is killed
# before the first is due and after half of them. Each must come once and none early, and the estimate of their state must cover the heap.
# The broker's clock is advanced in steps. Environment: RECORDS (1000000), BASE_PORT (27450).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27450}
source scripts/lib/local-run.sh
source scripts/lib/queue-run.sh
require_run
command -v cc >/dev/null || install_or_fail gcc cc

# The heap that classes, pools and the coordinators of groups add to that of a new broker.
readonly NOISE_BYTES=15000000
RECORDS=${RECORDS:-1000000}
NODES_ALONE=yes
start_ms=$((($(date +%s) + 3600) * 1000))

node_command() { printf '%s\n' env "LD_PRELOAD=$NODES_DIR/wall-clock.so" "WALL_CLOCK_FILE=$NODES_DIR/clock"; }
step() { queue_program ScheduledRecords "$(addresses kafka 1)" "$NODES_DIR" "$RECORDS" "$start_ms" "$@"; }

# measure WHEN
measure() {
  local heap estimate
  heap=$(heap_bytes 1)
  estimate=$(ask 1 /metrics | awk '$1 == "millrace_state_memory_used_bytes" { printf "%d", $2 }')
  say "$1: estimate $((estimate / 1000000)) MB, real $(((heap - empty_heap) / 1000000)) MB, whole heap $((heap / 1000000)) MB"
  [[ $((heap - empty_heap)) -le $((estimate + NOISE_BYTES)) ]] || { say 'the estimate is too low' && return 1; }
}

compile_queue_programs
cc -shared -fPIC -O1 -o "$NODES_DIR/wall-clock.so" scripts/lib/wall-clock.c -ldl
echo 0 >"$NODES_DIR/clock"
start_nodes 1 1
empty_heap=$(heap_bytes 1)
step send
measure 'all are scheduled'
for count in $((RECORDS / 2)) "$RECORDS"; do
  kill_node 1
  start_nodes 1 1
  step take "$count"
  measure 'after a kill'
done
run_held=yes
