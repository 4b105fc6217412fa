#!/usr/bin/env bash
# Moves an application under load from Apache Kafka to this build, on to a second node of its own, and back with --reuse. Its clients
# (programs/links) get another address and nothing else. Each record must keep its offset, and each of 200 groups must read it once.
#   scripts/full.d/53-link-move.sh              from Kafka 4.4.0, then from 3.9.1
#   KAFKA=3.9.1 scripts/full.d/53-link-move.sh  from that release only
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [[ -z ${KAFKA:-} ]]; then
  for release in 4.4.0 3.9.1; do KAFKA=$release bash scripts/full.d/53-link-move.sh; done
  exit
fi
BASE_PORT=${BASE_PORT:-28700}
source scripts/lib/link-run.sh
require_link_run
with_compat kafkajs_modules

# move I LINK SOURCE OPTION...: links node I to the cluster where the clients run, and starts them at that node.
move() {
  local node=$1 link=$2 source=$3 copy
  copy=$(addresses kafka "$node")
  run_and_say millrace_at "$node" link create "$link" --from "$source" "${@:4}"
  clients await-writes 20
  promote "$node" "$link" "$source" "$copy"
  clients start "$copy"
  clients await-writes 10
}

# require_listed TOPIC CLIENT COMMAND...: the command must print the topic's committed records.
require_listed() {
  "${@:3}" | sort -k1,1n -k2,2n | cmp - "$NODES_DIR/$1.txt"
  say "$2 reads them across the promotions"
}

start_kafka 1
NODES_ALONE=yes
start_nodes 1 1 2
start_clients 200
await_that 120 "Kafka $KAFKA serves" kafka_says 1 '.brokers | length == 1'
kafka=$(kafka_address 1)
first=$(addresses kafka 1)
clients create "$kafka"
clients start "$kafka"
clients await-groups
clients await-compaction "$kafka"
clients await-empty-marker "$NODES_DIR/kafka-1/accounts-0"
clients keep-tombstones "$kafka"

move 1 old "$kafka"
require_same_bytes "$NODES_DIR/kafka-1/orders-0" "$(node_data 1)/orders-0"
kill_process kafka-1
run_and_say millrace_at 1 link delete old
move 2 onward "$first"
move 1 back "$(addresses kafka 2)" --reuse
require_same_bytes "$(node_data 2)/orders-0" "$(node_data 1)/orders-0"

clients await-compaction "$first"
clients stop
clients check "$first"
clients finish "$first"
clients list orders "$NODES_DIR/orders.txt"
require_listed orders kcat records "$first" orders
clients list payments "$NODES_DIR/payments.txt"
require_listed payments KafkaJS env NODE_PATH=target/compat/kafkajs/node_modules \
  timeout 60 node scripts/full.d/programs/links/read-topic.cjs "$first" payments "$(wc -l <"$NODES_DIR/payments.txt")"
stop_node 1
run_and_say scripts/millrace log verify "$(node_data 1)"
run_held=yes
