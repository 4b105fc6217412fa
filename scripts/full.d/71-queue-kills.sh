#!/usr/bin/env bash
# Twenty of Kafka's share consumers work on a queue of three partitions on three nodes, while workers and leaders are killed in turn.
# Each record must be accepted, and no two workers may hold one lock; with key order no two may hold one key, and keys stay in order.
#   scripts/full.d/71-queue-kills.sh [ORDER...]   none, key; both by default
# Environment: RECORDS (1000000); SEND_SECONDS (120), for which records are sent and processes are killed; BASE_PORT (27400).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27400}
source scripts/lib/local-run.sh
source scripts/lib/queue-run.sh
require_run

readonly PROCESSES=4 WORKERS_EACH=5
RECORDS=${RECORDS:-1000000}
orders=("$@")
[[ $# -gt 0 ]] || orders=(none key)
servers=$(addresses kafka 1 2 3)
workers=()
sender=
trap 'kill -KILL "${workers[@]}" $sender 2>/dev/null || :; end_run' EXIT

# start_workers QUEUE I
start_workers() {
  "${queue_java[@]}" QueueLoad "$servers" "$1" work "$NODES_DIR/$1" $WORKERS_EACH >>"$NODES_DIR/$1.log" 2>&1 &
  workers[$2]=$!
}

# kill_workers I: fails if they had ended by themselves.
kill_workers() {
  local code=0
  kill -KILL "${workers[$1]}" || :
  wait "${workers[$1]}" 2>/dev/null || code=$?
  unset "workers[$1]"
  [[ $code -eq 137 ]] || { say "a worker has failed with exit code $code" && return 1; }
}

all_work() { [[ $(find "$NODES_DIR/$1" -name '*.history' | wc -l) -eq $((PROCESSES * WORKERS_EACH)) ]]; }

# run QUEUE ORDER
run() {
  local queue=$1 order=$2 round=0 i leader
  mkdir "$NODES_DIR/$queue"
  queue_program QueueLoad "$servers" "$queue" create "$order"
  for ((i = 0; i < PROCESSES; i++)); do start_workers "$queue" "$i"; done
  await_that 60 "$queue: the workers run" all_work "$queue"
  "${queue_java[@]}" QueueLoad "$servers" "$queue" send "$RECORDS" $((RECORDS / ${SEND_SECONDS:-120})) >>"$NODES_DIR/$queue.log" 2>&1 &
  sender=$!
  while sleep 4 && kill -0 "$sender" 2>/dev/null; do
    kill_workers $((round % PROCESSES))
    start_workers "$queue" $((round % PROCESSES))
    leader=$(ask 1 "/v1/topics/$queue" | jq -e ".partitions[$((round % 3))].leader")
    kill_node "$leader"
    start_nodes 3 "$leader"
    await_that 90 "$queue: workers and node $leader were killed, everything is whole" is_whole "$leader"
    round=$((round + 1))
  done
  wait "$sender"
  sender=
  touch "$NODES_DIR/$queue/calm"
  queue_program QueueLoad "$servers" "$queue" drain
  for i in "${!workers[@]}"; do kill_workers "$i"; done
  say "$queue: empty, after $round kills each of workers and of leaders"
  [[ $round -gt 0 ]]
  queue_program QueueHistory "$NODES_DIR/$queue" "$RECORDS" "$order"
}

compile_queue_programs
start_nodes 3 1 2 3
for order in "${orders[@]}"; do run "order-$order" "$order"; done
if grep ' ERROR ' "$NODES_DIR"/[123].log; then say 'a node has said something that somebody should look at'; fi
run_held=yes
