#!/usr/bin/env bash
# A cluster of the last release is upgraded node by node, with groups, transactions and a queue in use: two nodes, back again while the
# third still runs that release, then all three. Nothing acknowledged may be missing or twice, and nothing is written by hand. A table must
# keep its row, and a stopped group its offset. Then each node gets a second Kafka listener.
#
# Environment: RELEASED_JAR, the jar of the last release (built from its commit if this is not set); RATE (500) values a second;
# BASE_PORT (25000); UPGRADE_LIMIT_MS (10000), the longest time without an acknowledgement.
# With the argument "listeners", only that last part runs, on a new cluster.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25000}
# Seven JVMs share the machine, and no node runs for long.
export MILLRACE_EVENT_LOOPS=${MILLRACE_EVENT_LOOPS:-2} MILLRACE_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${MILLRACE_JAVA_OPTS:-}"
source scripts/lib/changes.sh
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
source scripts/lib/queue-run.sh
source scripts/lib/released.sh

readonly RELEASE=$LAST_RELEASE TOPIC=upgrade
readonly JOBS=40000 # QueueHistory needs several jobs for each of the 10,000 keys.
current=$PWD/target/millrace.jar

# run_as JAR I: starts node I, after a clean stop if it runs, and waits until everything is whole.
run_as() {
  local jar=$1 i=$2
  stop_node "$i"
  MILLRACE_JAR=$jar start_node "$i" 3
  await_node "$i" 90
  await_that 90 "node $i runs $([[ $jar == "$current" ]] && echo 'this build' || echo "$RELEASE"), everything whole" is_joined "$i"
}

is_joined() { is_whole "$1" && cluster_says "$1" '(.brokers | length) == 3 and ([.brokers[] | select(.fenced)] == [])'; }

# post PATH JSON: what node 1 answers.
post() { ask 1 "$1" -m 30 -H 'Content-Type: application/json' --data "$2"; }

# start_queue: workers, and a sender of jobs for two minutes.
start_queue() {
  local servers
  servers=$(addresses kafka 1 2 3)
  mkdir "$NODES_DIR/jobs"
  queue_program QueueLoad "$servers" jobs create none
  "${queue_java[@]}" QueueLoad "$servers" jobs work "$NODES_DIR/jobs" 2 >>"$NODES_DIR/jobs.log" 2>&1 &
  workers=$!
  "${queue_java[@]}" QueueLoad "$servers" jobs send $JOBS $((JOBS / 120)) >>"$NODES_DIR/jobs.log" 2>&1 &
  sender=$!
}

# finish_queue: every job is done, and none was with two workers at once.
finish_queue() {
  wait "$sender"
  sender=
  touch "$NODES_DIR/jobs/calm"
  queue_program QueueLoad "$(addresses kafka 1 2 3)" jobs drain
  kill "$workers"
  wait "$workers" || [[ $? -eq 143 ]]
  workers=
  queue_program QueueHistory "$NODES_DIR/jobs" $JOBS none
}

end_all() {
  local pid
  for pid in ${workers:-} ${sender:-}; do kill -KILL "$pid" 2>/dev/null || :; done
  end_run
}

# bill: the next five records of a group that is stopped in between.
bill() { scripts/millrace consume -b "$(bootstrap 1 2 3)" bills --group billing --from earliest --max 5 --format raw | xargs; }

# pay: what node 1 answers to a write with an id.
pay() { ask 1 /v1/topics/payments/records -m 30 -H 'Content-Type: application/json' -H 'Idempotency-Key: payment-17' --data '{"value":"paid"}'; }

checks_ids() { [[ $(pay | jq .duplicate) == true ]]; }
keeps_rows() { [[ $(scripts/millrace topic describe -b "$(bootstrap 1 2 3)" names) == *retention.ms=-1* ]]; }

# use_defaults: a table, a stopped group and a topic for ids, all with default settings.
use_defaults() {
  post /v1/topics/names '{"settings":{"key.index.enable":"true"}}' >/dev/null
  post /v1/topics/names/records '{"key":"ann","value":"first"}' >/dev/null
  post /v1/topics/payments '{"partitions":1}' >/dev/null
  post /v1/topics/bills '{"partitions":1}' >/dev/null
  post /v1/topics/bills/records "$(seq 20 | jq -cs 'map({value: tostring})')" >/dev/null
  check_defaults '1 2 3 4 5'
}

# check_defaults VALUES: the row is there, and the group continues with these values.
check_defaults() {
  [[ $(ask 1 /v1/topics/names/keys/ann -m 30 | jq -r '.record.value // .value') == first ]]
  [[ $(bill) == "$1" ]]
  say "the table has its row, and the group continues with $1"
}

outside() { echo "127.0.0.1:$(($(node_port "$1" bus) + 1))"; }

# tells ADDRESSES: whether each of these Kafka listeners names just these brokers.
tells() {
  local address
  for address in ${1//,/ }; do
    [[ $(kcat -b "$address" -L -J | jq -r '[.brokers[].name] | sort | join(",")') == "$1" ]] || return 1
  done
}

run_with_listeners() {
  SETTINGS=("listeners=INSIDE://$(addresses kafka "$1"),OUTSIDE://$(outside "$1")" 'listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT')
  run_as "$current" "$1"
}

# add_listeners: node by node, while Kafka's producers write on the first listener. Then a node restarts with producers on both.
add_listeners() {
  local i inside added='' RATE=100
  inside=$(addresses kafka 1 2 3)
  TOPICS+=(inside)
  start_load inside "$(bootstrap 1 2 3)" --transactions "$inside"
  for i in 1 2 3; do
    run_with_listeners "$i"
    added+=${added:+,}$(outside "$i")
    await_that 30 'the first listener names all nodes' tells "$inside"
    await_that 30 "the second listener names $added" tells "$added"
  done
  TOPICS+=(outside)
  start_load outside "$(bootstrap 1 2 3)" --transactions "$added"
  run_with_listeners 1
  stop_load outside
  stop_load inside
}

require_run
trap end_all EXIT
command -v kcat >/dev/null || install_or_fail kcat kcat
if [[ ${1:-} == listeners ]]; then
  start_nodes 3 1 2 3
  add_listeners
  for topic in "${TOPICS[@]}"; do finish "$topic" 1 2 3; done
  run_held=yes
  exit
fi
compile_queue_programs
require_release "the upgrade from $RELEASE"
for i in 1 2 3; do MILLRACE_JAR=$RELEASED_JAR start_node "$i" 3; done
for i in 1 2 3; do await_node "$i" 90; done
TOPICS=("$TOPIC" transfers)
start_load "$TOPIC" "$(bootstrap 1 2 3)"
RATE=100 start_load transfers "$(bootstrap 1 2 3)" --transactions "$(addresses kafka 1 2 3)"
await_that 60 'everything whole' is_joined 1
use_defaults
start_queue

for i in 1 2; do run_as "$current" "$i"; done
check_defaults '6 7 8 9 10'
[[ $(pay | jq .idempotencyChecked) == true ]]
for i in 2 1; do run_as "$RELEASED_JAR" "$i"; done
check_defaults '11 12 13 14 15'
for i in 1 2 3; do run_as "$current" "$i"; done
say "$(shares 1)"

await_that 60 'the table has stored its retention' keeps_rows
await_that 60 'message ids are checked' checks_ids
check_defaults '16 17 18 19 20'

finish_queue
stop_load transfers
stop_load "$TOPIC"
add_listeners
for topic in "${TOPICS[@]}"; do finish "$topic" 1 2 3; done
require_gap "$TOPIC" "${UPGRADE_LIMIT_MS:-10000}"
run_held=yes
