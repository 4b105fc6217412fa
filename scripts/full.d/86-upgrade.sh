#!/usr/bin/env bash
# A cluster of each release is upgraded node by node under load: two nodes, back again while the third still is of that release,
# then all three. Nothing acknowledged may be missing or twice, and nothing is written by hand. From 0.10.0, a table must keep
# its row, and a stopped group its offset. Then each node gets a second Kafka listener.
#
# Environment: RELEASE, the commit of one release instead of all; RELEASED_JAR, its jar (built from the commit if this is not set);
# RATE (500) values a second; BASE_PORT (25000); UPGRADE_LIMIT_MS (10000), the longest time without an acknowledgement.
# With the argument "listeners", only that last part runs, on a new cluster.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [[ -z ${RELEASE:-} && ${1:-} != listeners ]]; then
  [[ -z ${RELEASED_JAR:-} ]] || { echo 'RELEASED_JAR needs RELEASE, the commit that it was built from' >&2; exit 2; }
  for release in src/test/resources/released/*; do RELEASE=${release##*/} bash scripts/full.d/86-upgrade.sh; done
  exit
fi
BASE_PORT=${BASE_PORT:-25000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
source scripts/lib/queue-run.sh
source scripts/lib/released.sh

readonly TOPIC=upgrade
# The name of the topic with the state of queues, which releases without queues let a user take.
readonly TAKEN=__share_group_state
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
post() { ask 1 "$1" -H 'Content-Type: application/json' --data "$2"; }

# answers_transactions WHAT: whether node 1 answers a transaction by this error, or "written".
answers_transactions() {
  local answer
  answer=$(post /v1/transactions '{"topics":[{"topic":"notices","records":[{"value":"x"}]}]}' | jq -r '.error.name // "written"')
  [[ $answer == "$1" ]]
}

# answers_change JSON WHAT: whether node 1 answers this change of a topic by this error, or "changed".
answers_change() {
  [[ $(ask 1 /v1/topics/notices -X PATCH -H 'Content-Type: application/json' --data "$1" | jq -r '.error.name // "changed"') == "$2" ]]
}

answers_factor() { answers_change '{"replicationFactor":2}' "$1"; }
answers_protection() { answers_change '{"settings":{"deletion.protection":"true"}}' "$1"; }

lacks_queues() { [[ $RELEASE == 190c16c || $RELEASE == 95cca10 ]]; }
lacks_protection() { lacks_queues || [[ $RELEASE == fc5fe88 ]]; }

# transfers TOPIC: transactions for some seconds, which must stay whole.
transfers() {
  scripts/millrace verify run -b "$(bootstrap 1 2 3)" --transactions "$(addresses kafka 1 2 3)" --topic "$1" --seconds 5 \
    --history "$NODES_DIR/$1.jsonl"
  say 'transactions are whole'
}

# offers_queues yes|no|blocked
offers_queues() { queue_program QueueOffer "$(addresses kafka 1 2 3)" "$1"; }

has_earlier_defaults() { [[ $RELEASE == e30b40a ]]; }

# bill: the next five records of a group that is stopped in between.
bill() { scripts/millrace consume -b "$(bootstrap 1 2 3)" bills --group billing --from earliest --max 5 --format raw | xargs; }

# pay: what node 1 answers to a write with an id.
pay() { ask 1 /v1/topics/payments/records -H 'Content-Type: application/json' -H 'Idempotency-Key: payment-17' --data '{"value":"paid"}'; }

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
  [[ $(ask 1 /v1/topics/names/keys/ann | jq -r '.record.value // .value') == first ]]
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
TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap 1 2 3)"
await_that 60 'everything whole' is_joined 1
if lacks_queues; then
  post /v1/topics/$TAKEN '{"partitions":1}' >/dev/null
  post /v1/topics/$TAKEN/records '[{"value":"before"}]' >/dev/null
fi
if has_earlier_defaults; then use_defaults; fi

for i in 1 2; do run_as "$current" "$i"; done
if has_earlier_defaults; then
  check_defaults '6 7 8 9 10'
  [[ $(pay | jq .idempotencyChecked) == false ]]
fi
post /v1/topics/notices '{"partitions":1}' >"$NODES_DIR/notices.json"
if lacks_queues; then
  await_that 10 'a change of the replication factor is refused' answers_factor UNSUPPORTED_VERSION
  offers_queues no
fi
if lacks_protection; then
  await_that 10 'protection is refused' answers_protection INVALID_CONFIG
else
  await_that 10 'a topic can be protected while releases are mixed' answers_protection changed
fi
if [[ $RELEASE == 190c16c ]]; then
  await_that 10 'transactions are refused' answers_transactions UNSUPPORTED_VERSION
else
  transfers mixed-transfers
fi
for i in 2 1; do run_as "$RELEASED_JAR" "$i"; done
if has_earlier_defaults; then check_defaults '11 12 13 14 15'; fi
for i in 1 2 3; do run_as "$current" "$i"; done
say "$(shares 1)"

# What the release does not know yet is offered now, while the load goes on.
await_that 60 'transactions are offered' answers_transactions written
await_that 10 'the replication factor can be changed' answers_factor changed
await_that 10 'a topic can be protected' answers_protection changed
transfers transfers
if has_earlier_defaults; then
  await_that 10 'the table has stored its retention' keeps_rows
  await_that 10 'message ids are checked' checks_ids
  check_defaults '16 17 18 19 20'
fi

if lacks_queues; then
  offers_queues blocked
  post /v1/topics/$TAKEN/records '[{"value":"after"}]' >/dev/null
  [[ $(scripts/millrace consume -b "$(bootstrap 1 2 3)" $TAKEN --max 2 --format raw | xargs) == 'before after' ]]
  say "a user's topic $TAKEN is kept, and queues are refused for it"
  ask 1 /v1/topics/$TAKEN -X DELETE --fail >/dev/null
fi
offers_queues yes
say 'queues are offered'

stop_load "$TOPIC"
add_listeners
for topic in "${TOPICS[@]}"; do finish "$topic" 1 2 3; done
require_gap "$TOPIC" "${UPGRADE_LIMIT_MS:-10000}"
run_held=yes
