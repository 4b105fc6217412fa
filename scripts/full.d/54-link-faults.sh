#!/usr/bin/env bash
# A link from three brokers of Apache Kafka to three nodes, under load. It meets killed leaders on both sides, a network that is cut for
# a minute, and replies that make no sense; after its promotion each record must be here once. A second link meets expired records,
# a topic that is created again, and an unclean election; it must say so, and keep what it has.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28900}
source scripts/lib/link-run.sh
require_link_run
kafka=$(kafka_address 1),$(kafka_address 2),$(kafka_address 3)
here=$(addresses kafka 1 2 3)

# The listener RELAYED tells its clients the relay's port.
kafka_settings() {
  cat <<END
listeners=PLAINTEXT://$(kafka_address "$1"),CONTROLLER://$(kafka_address "$1" 1),RELAYED://$(kafka_address "$1" 2)
advertised.listeners=PLAINTEXT://$(kafka_address "$1"),RELAYED://$(kafka_address "$1" 3)
END
}

# write TOPIC VALUE...: at the source, by way of the broker that is never killed.
write() { printf '%s\n' "${@:2}" | timeout 60 kcat -b "$(kafka_address 3)" -P -t "$1"; }

# switch pause|resume TOPIC: a mirror of the second link.
switch() { ask 1 "/v1/links/side/$1" --fail -m 30 -H 'Content-Type: application/json' -d "{\"topics\": [\"$2\"]}" >/dev/null; }

# await_copy TOPIC VALUE...: until the mirror has these values from offset 0 on, and no others.
await_copy() {
  await_that 60 "$1 has ${*:2} here" has_records "$here" "$1" "$(printf '%s\n' "${@:2}" | awk '{ print 0, NR - 1, $0 }')"
}

# await_copying I WHEN: until each partition has all that the source had at this moment, as node I tells.
await_copying() {
  await_that 120 "the link copies $2" link_says "$1" load \
    "(.mirrors | length) == 3 and all(.mirrors[].partitions[]; .cause == \"none\" and .behindMs >= 0 and .heardMs - .behindMs > $(date +%s%3N))"
}

# await_cause CAUSE WHEN: until a partition of the loaded link has this cause; says its sentence.
await_cause() {
  await_that 60 "$2, the cause is $1" has_cause "$1"
  say "  $(<"$NODES_DIR/reason")"
}
has_cause() { ask 1 /v1/links/load | jq -er "first(.mirrors[].partitions[] | select(.cause == \"$1\")).reason" >"$NODES_DIR/reason"; }

# await_stop TOPIC PATTERN: until this mirror has stopped for that reason; says it.
await_stop() {
  local mirror=".mirrors[] | select(.topic == \"$1\")"
  await_that 90 "$1 has stopped" link_says 1 side "$mirror | .state == \"stopped\" and (.cause | test(\"$2\"))"
  say "  $(ask 1 /v1/links/side | jq -r "$mirror | .cause")"
}

# kill_here I: a node that leads mirrors, until the others copy without it.
kill_here() {
  local other=$(($1 % 3 + 1))
  await_that 120 "node $1 leads orders" leads_orders "$1"
  kill_node "$1"
  await_copying "$other" "without node $1"
  start_nodes 3 "$1"
  await_that 120 'all replicas here are in sync' is_whole "$other"
}
leads_orders() { ask "$1" /v1/topics/orders | jq -e "any(.partitions[]; .leader == $1)" >/dev/null; }

# await_source_replicas REPLICAS: until the topics of the unclean election have these in sync, and the first of them as their leader.
await_source_replicas() {
  await_that 120 "the source has $1 in sync" kafka_says 3 \
    "[.topics[] | select(.topic == \"shorter\" or .topic == \"rewritten\").partitions[] | .leader == $1[0] and [.isrs[].id] == $1] == [true, true]"
}

# Broker 2 misses d and e, and then leads. One mirror sees its shorter log; the other is paused until that has outgrown the copy.
kill_leaders_at_the_source() {
  local topic
  for topic in shorter rewritten; do write $topic a b c; done
  await_source_replicas '[1,2]'
  kafka_says 3 'any(.topics[] | select(.topic == "orders").partitions[]; .leader == 2)' || fail 'broker 2 leads no orders'
  kill_process kafka-2
  await_source_replicas '[1]'
  await_copying 1 'without broker 2'
  for topic in shorter rewritten; do
    write $topic d e
    await_copy $topic a b c d e
  done
  switch pause rewritten
  kill_process kafka-1
  run_kafka 2
  await_source_replicas '[2]'
  await_copying 1 'without broker 1'
  run_kafka 1
  await_stop shorter 'only this cluster may have'
  write rewritten x y z
  switch resume rewritten
  await_stop rewritten 'offsets 3 to 4 here are not in the source'
  for topic in shorter rewritten; do await_copy $topic a b c d e; done
  await_that 120 'broker 1 is back' kafka_says 1 '.brokers | length == 3'
}

retain_for() { kafka_tool ConfigCommand --alter --topic expiring --add-config "retention.ms=$1"; }
begins_at() { [[ $(kcat -b "$kafka" -Q -t expiring:0:-2) == *"offset $1" ]]; }

expire_records() {
  write expiring a b
  await_copy expiring a b
  switch pause expiring
  write expiring c d
  retain_for 1
  await_that 60 'the source has deleted four records' begins_at 4
  retain_for -1
  write expiring e
  switch resume expiring
  await_that 60 'expiring has a b e here' has_records "$here" expiring $'0 0 a\n0 1 b\n0 4 e'
  await_that 60 'the gap is known' link_says 1 side '.mirrors[] | select(.topic == "expiring").gaps | map([.fromOffset, .endOffset]) == [["2", "4"]]'
  run_and_say grep 'had deleted' <(millrace_at 1 link describe side)
}

create_again() {
  write again old
  await_copy again old
  kafka_tool TopicCommand --delete --topic again
  kafka_tool TopicCommand --create --topic again
  write again new newer newest
  await_stop again 'it was created again'
  await_copy again old
}

start_kafka 3
start_nodes 3 1 2 3
start_clients 10
: >"$NODES_DIR/nonsense"
mapfile -t ports < <(for i in 1 2 3; do kafka_port $i 3 && kafka_port $i 2; done)
start_process relay "${small_java[@]}" -cp "$NODES_DIR/classes" links.Relay "$NODES_DIR/nonsense" "${ports[@]}"
await_that 120 "Kafka $KAFKA serves" kafka_says 1 '.brokers | length == 3'
for topic in expiring again; do kafka_tool TopicCommand --create --topic $topic; done
for topic in shorter rewritten; do
  kafka_tool TopicCommand --create --topic $topic --replica-assignment 1:2 --config unclean.leader.election.enable=true
done
clients create "$kafka"
clients keep-tombstones "$kafka"
clients start "$kafka"
clients await-groups
run_and_say millrace_at 1 link create load --from "$(kafka_address 1 3)" --topics 'orders|payments|accounts' --set replication.factor=3
run_and_say millrace_at 1 link create side --from "$kafka" --topics 'expiring|again|shorter|rewritten' --config retention.ms=-1
await_copying 1 'at first'

controller=$(ask 1 /v1/cluster | jq .controller)
kill_here "$controller"
kill_here $((controller % 3 + 1))
kill_leaders_at_the_source

kill -STOP "${process_ids[relay]}"
cut_until=$((SECONDS + 60))
await_cause unreachable 'with the network cut'
expire_records
create_again
while [[ $SECONDS -lt $cut_until ]]; do sleep 1; done
await_that 10 'the link is a minute behind' link_says 1 load '.behindMs >= 60000'
kill -CONT "${process_ids[relay]}"
await_copying 1 'after the cut'

for kind in noise cut-short huge-length other-request flipped-bit far-offset future-epoch unknown-magic; do
  echo $kind >"$NODES_DIR/nonsense"
  await_cause invalid_reply "with $kind in the replies"
  : >"$NODES_DIR/nonsense"
  await_copying 1 again
done

promote 1 load "$kafka" "$here"
for i in 1 2 3; do require_same_bytes "$NODES_DIR/kafka-3/orders-0" "$(node_data $i)/orders-0"; done
clients start "$here"
clients await-writes 10
clients stop
clients check "$here"
clients finish "$here"
run_held=yes
