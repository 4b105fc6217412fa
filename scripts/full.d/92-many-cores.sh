#!/usr/bin/env bash
# The limits of a node that sees 64 processors and has the memory of a clone.
#   scripts/full.d/92-many-cores.sh [PART...]   all by default
#     cost     the default number of loops fits the memory; prints what a loop keeps
#     writes   32 loops get 16 large HTTP writes at once, and large records are read on each of them
#     move     with 32 shards, one moved partition gets 0.8 to 1.2 of the throttle
#     state    92-state-budget.sh, with the kinds in STATE_KINDS or all
#     reader   40-stopped-reader.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27360}
export MILLRACE_EVENT_LOOPS=0
export MILLRACE_JAVA_OPTS="-XX:ActiveProcessorCount=64 ${MILLRACE_JAVA_OPTS:-}"
source scripts/lib/local-run.sh
require_run

# post PATH CURL_OPTION...
post() { ask 1 "$1" -m 60 -H Expect: -H 'Content-Type: application/json' "${@:2}"; }

# make_body RECORDS BYTES
make_body() { jq -nc "[range($1) | {value: (\"x\" * $2)}]" >"$NODES_DIR/body"; }

# write_body TOPIC: prints the status.
write_body() { post "/v1/topics/$1/records" --data-binary "@$NODES_DIR/body" -o /dev/null -w '%{http_code}\n'; }

# remove_nodes I...
remove_nodes() {
  local i
  for i in "$@"; do
    kill_node "$i"
    rm -rf "$(node_data "$i")"
  done
}

# use_each_loop TOPIC: each new connection goes to the next loop.
use_each_loop() {
  for _ in $(seq 32); do
    [[ $(write_body "$1") == 200 ]]
    ask 1 "/v1/topics/$1/records?partition=0&offset=0" -f -m 30 -o /dev/null
  done
}

direct_bytes() { ask 1 /metrics -m 30 | awk '/^jvm_buffer_memory_used_bytes.*direct/ { printf "%d", $2 }'; }

part_cost() {
  local NODES_ALONE=yes loops heap=() direct=()
  make_body 500 1000
  for loops in 0 32; do
    SETTINGS=("event.loops=$loops")
    start_nodes 1 1
    post /v1/topics/small -f -d '{"partitions":1}' >/dev/null
    use_each_loop small
    heap+=("$(heap_bytes 1)")
    direct+=("$(direct_bytes)")
    remove_nodes 1
  done
  grep -o 'event loops: 4 .*' "$NODES_DIR/1.log"
  say "a loop keeps $(((heap[1] - heap[0]) / 28000)) kB of heap and $(((direct[1] - direct[0]) / 28000)) kB of direct memory"
}

part_writes() {
  local NODES_ALONE=yes writers=()
  SETTINGS=(event.loops=32)
  start_nodes 1 1
  post /v1/topics/large -f -d '{"partitions":1,"settings":{"max.message.bytes":"8000000"}}' >/dev/null
  make_body 1 7000000
  use_each_loop large
  make_body 60000 100
  for _ in $(seq 16); do
    write_body large >>"$NODES_DIR/statuses" &
    writers+=($!)
  done
  wait "${writers[@]}"
  say "counts and statuses: $(sort "$NODES_DIR/statuses" | uniq -c | xargs); direct memory: $(($(direct_bytes) / 1000000)) MB"
  [[ $(sort -u "$NODES_DIR/statuses" | xargs) =~ ^200( 429)?$ ]]
  remove_nodes 1
}

copied_bytes() { find "$(node_data 2)" -path '*moved*' -name '*.log' -printf '%s\n' | awk '{ sum += $1 } END { printf "%d", sum }'; }
has_copied() { [[ $(copied_bytes) -ge $1 ]]; }

part_move() {
  local throttle=4000000 seconds=8 before percent
  SETTINGS=(log.shards=32 "replication.throttle.bytes.per.sec=$throttle" cluster.balance.enable=false)
  start_nodes 1 1
  post /v1/topics/moved -f -d '{"partitions":1,"replicationFactor":1}' >/dev/null
  make_body 500 10000
  for _ in $(seq 14); do [[ $(write_body moved) == 200 ]]; done
  start_nodes 1 2
  post /v1/cluster/brokers/1/drain -f -X POST >/dev/null
  await_that 30 'the move is past its first burst' has_copied $((2 * throttle))
  before=$(copied_bytes)
  sleep $seconds
  percent=$((($(copied_bytes) - before) * 100 / seconds / throttle))
  say "one partition is moved at $percent % of the throttle"
  [[ $percent -le 120 ]]
  scripts/lib/speed.sh "the move's share of the throttle" "$percent" at-least 80 %
  remove_nodes 1 2
}

part_state() {
  local kinds
  read -ra kinds <<<"${STATE_KINDS:-}"
  scripts/full.d/92-state-budget.sh "${kinds[@]}"
}

part_reader() { JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=64 scripts/full.d/40-stopped-reader.sh; }

[[ $# -gt 0 ]] || set -- cost writes move state reader
for part in "$@"; do
  "part_$part"
  say "$part held"
done
run_held=yes
