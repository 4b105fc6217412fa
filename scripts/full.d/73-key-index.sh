#!/usr/bin/env bash
# A million keys in a compacted topic on three nodes with the memory that they are shipped with. The index must take at most 64 bytes of
# heap a key, and 99 % of the lookups less than 5 ms. They must be right after a change of leader, a restart of all nodes, and compaction.
# Environment: KEYS (1000000, a multiple of 10), PARTITIONS (3), BASE_PORT (27500).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27500}
source scripts/lib/local-run.sh
source scripts/lib/key-run.sh
require_run

KEYS=${KEYS:-1000000}
SETTINGS=(log.cleaner.backoff.ms=500)
left=$((KEYS - KEYS / 10))

# step ROUND WORD...
step() { key_program ManyKeys "$(bootstrap 1 2 3)" "$KEYS" "$@"; }
has_compacted() { [[ $(metric "$1" millrace_log_cleaner_removed_records_total) -ge $((KEYS / 3)) ]]; }

compile_key_programs
start_nodes 3 1 2 3
send_topic POST prices '{"partitions":'"${PARTITIONS:-3}"',"replicationFactor":3,
  "settings":{"cleanup.policy":"compact","segment.bytes":"2097152","min.compaction.lag.ms":"86400000","min.cleanable.dirty.ratio":"0"}}'
step 0 write
await_that 60 'every node has the records' is_whole 1
without=$(heap_bytes 1)
send_topic PATCH prices '{"settings":{"key.index.enable":"true"}}'
for node in 1 2 3; do await_that 60 "node $node has indexed $KEYS keys" index_has $node "$KEYS"; done
real=$(($(heap_bytes 1) - without))
say "a key takes $((real / KEYS)) bytes of heap, and $(($(metric 1 'millrace_state_memory_bytes{kind="keys"}') / KEYS)) by the estimate"
[[ $real -le $((64 * KEYS)) ]]
step 0 check

step 1 write
leader=$(leader_of 1 prices)
kill_node "$leader"
step 1 check
say "right after node $leader, a leader, was killed"

for node in 1 2 3; do stop_node $node; done
start_nodes 3 1 2 3
step 1 check
for node in 1 2 3; do await_that 60 "node $node has its index again" index_has $node $left; done
say 'right after a restart of all nodes, whose last builds were:'
for node in 1 2 3; do grep -o 'built key index.*' "$NODES_DIR/$node.log" | tail -n "${PARTITIONS:-3}" | sed "s/^/  node $node /"; done

send_topic PATCH prices '{"settings":{"min.compaction.lag.ms":"0"}}'
step 2 write
step 2 check
for node in 1 2 3; do await_that 120 "node $node has compacted" has_compacted $node; done
step 2 time "$(addresses http 1)"
say 'right during and after compaction'
run_held=yes
