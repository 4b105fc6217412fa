#!/usr/bin/env bash
# Grows each kind of state to its refusal on a broker with the memory that it is shipped with, restarts the broker, deletes the state and
# grows it again. The estimates must cover the real heap, and ten times the state must take at most ten times the time and memory.
#   scripts/full.d/92-state-budget.sh [KIND...]   offsets, groups, classic-groups, queues, transactions, schemas, topics, partitions, keys, cluster; all by default
# STATE_BYTES sets a smaller budget, for a short run.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27300}
# Else a full collection leaves up to 5 % of the old generation as filler, which the histogram counts.
export MILLRACE_JAVA_OPTS="-XX:MarkSweepDeadRatio=0 ${MILLRACE_JAVA_OPTS:-}"
source scripts/lib/local-run.sh
source scripts/lib/key-run.sh
require_run

kinds=("$@")
[[ $# -gt 0 ]] || kinds=(offsets groups classic-groups queues transactions schemas topics partitions keys cluster)
NODES_ALONE=yes
mkdir "$NODES_DIR/classes"
javac -nowarn -cp target/millrace.jar -d "$NODES_DIR/classes" scripts/full.d/programs/StateGrowth.java \
  src/test/java/io/millrace/testing/Speed.java

# restart SETTING...: kills the broker if it runs, and starts it. Members stay without heartbeats.
restart() {
  kill_node 1
  SETTINGS=("state.memory.bytes=${STATE_BYTES:-0}" group.initial.rebalance.delay.ms=0
    group.consumer.session.timeout.ms=1800000 "$@")
  start_nodes 1 1
}

# step KIND STEP
step() {
  java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$NODES_DIR/classes:target/millrace.jar" StateGrowth \
    "$(node_port 1 kafka)" "$(node_port 1 http)" "$(node_pid 1)" "$NODES_DIR/$1.properties" "$1" "$2"
}

# gauge_is I NAME LEAST MOST: whether millrace_state_memory_NAME of node I is within these bounds.
gauge_is() {
  ask "$1" /metrics | awk -v name="millrace_state_memory_$2" -v least="$3" -v most="$4" \
    '$1 == name && $2 >= least && $2 <= most { found = 1 } END { exit !found }'
}

post() { ask 1 "$1" -m 30 -H 'Content-Type: application/json' -d "$2"; }

# Two nodes: the budget of the smaller one holds for the groups of both.
cluster() {
  local NODES_ALONE=no limit=4000000 answer groups=0
  SETTINGS=()
  start_nodes 1 1
  SETTINGS=("state.memory.bytes=$limit")
  start_nodes 1 2
  await_that 30 'node 1 knows the limit of node 2' gauge_is 1 limit_bytes $limit $limit
  post /v1/topics/orders '{"partitions":100}' >/dev/null
  until answer=$(post "/v1/groups/g$groups/positions" '{"topic":"orders","to":"earliest"}') && [[ $answer == *state.memory.bytes* ]]; do
    [[ $((++groups)) -lt 100 ]] || { say "no refusal: $answer" && return 1; }
    sleep 0.2 # Others learn of it by heartbeats.
  done
  say "refused after $groups groups: $answer"
  for node in 1 2; do
    await_that 30 "node $node counts the state of both" gauge_is $node used_bytes $((limit * 98 / 100)) $((limit * 115 / 100))
  done
  kill_node 1
  kill_node 2
  rm -rf "$(node_data 1)"
}

# A key index moves keys to disk at its limit.
keys() {
  local noise=4000000 limit budget empty real estimate
  compile_key_programs
  restart
  limit=$(metric 1 millrace_key_index_memory_limit_bytes)
  budget=$(metric 1 millrace_state_memory_limit_bytes)
  [[ $limit -le $budget ]] || limit=$budget
  send_topic POST prices '{"partitions":1}'
  key_program ManyKeys "$(bootstrap 1)" $((limit / 56)) 0 write
  empty=$(heap_bytes 1)
  send_topic PATCH prices '{"settings":{"key.index.enable":"true"}}'
  await_that 60 "$((limit / 56)) keys are indexed" index_has 1 $((limit / 56))
  real=$(($(heap_bytes 1) - empty))
  estimate=$(metric 1 'millrace_state_memory_bytes{kind="keys"}')
  say "keys: estimate $((estimate / 1000000)) MB, real $((real / 1000000)) MB"
  [[ $real -le $((estimate + noise)) ]]
  key_program ManyKeys "$(bootstrap 1)" $((limit / 16)) 0 write
  key_program ManyKeys "$(bootstrap 1)" $((limit / 16)) 0 check
  [[ $(heap_bytes 1) -le $((empty + limit + noise)) ]] || { say 'the index exceeds its memory' && return 1; }
  say 'keys held'
  kill_node 1
  rm -rf "$(node_data 1)"
}

for kind in "${kinds[@]}"; do
  if [[ $kind == cluster || $kind == keys ]]; then
    "$kind"
    continue
  fi
  restart
  step "$kind" grow
  restart
  step "$kind" load
  if [[ $kind == transactions ]]; then
    # Transactional ids cannot be deleted, but they expire.
    restart transactional.id.expiration.ms=1000 transaction.remove.expired.transaction.cleanup.interval.ms=1000
    step "$kind" delete
    restart
  else
    step "$kind" delete
  fi
  step "$kind" again
  say "$kind held"
  kill_node 1
  rm -rf "$(node_data 1)"
done
run_held=yes
