#!/usr/bin/env bash
# Moves running applications from Apache Kafka to three nodes, whose controller is killed meanwhile: consumers of four libraries and a
# share group, which all lag, a Streams application with state, and records with a schema. It judges by what the applications handled.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28400}
source scripts/lib/link-run.sh
require_link_run
readonly PROGRAMS=scripts/full.d/programs/links READERS=(java librdkafka kafkajs kafka-python queue)
streams_jars=$PWD/target/compat/kafka-streams-$KAFKA
notes=$NODES_DIR/notes
kafka=$(kafka_address 1)
here=$(addresses kafka 1 2 3)
with_compat kafkajs_modules
with_compat maven_libraries "$streams_jars" "org.apache.kafka:kafka-streams:$KAFKA"
/usr/bin/python3 -c 'import confluent_kafka' 2>/dev/null || install_or_fail python3-confluent-kafka 'librdkafka for Python'
/usr/bin/python3 -c 'import kafka' 2>/dev/null || install_or_fail python3-kafka kafka-python

kafka_settings() { printf 'share.coordinator.state.topic.%s=1\n' replication.factor min.isr num.partitions; }

count() { wc -l <"$notes/$1"; }
has_handled() { [[ $(count "$1") -ge $2 ]]; }
has_all() { [[ -z $(comm -23 <(sort "$notes/written") <(sort -u "$notes/$1")) ]]; }
has_ended() { ! kill -0 "${process_ids[$1]}" 2>/dev/null; }

# start_applications ADDRESS: the address is all that differs between the clusters.
start_applications() {
  local name
  rm -f "$notes/stop"
  start_process java "${small_java[@]}" -cp "$NODES_DIR/classes:$streams_jars/*" links.Applications "$1" "$notes" "$(count written)"
  start_process kafkajs env NODE_PATH=target/compat/kafkajs/node_modules node "$PROGRAMS/applications/consume.cjs" "$1" "$notes"
  for name in librdkafka kafka-python; do start_process $name /usr/bin/python3 "$PROGRAMS/applications/consume.py" "$1" "$notes" $name; done
}

stop_applications() {
  local name
  touch "$notes/stop"
  for name in java kafkajs librdkafka kafka-python; do
    await_that 90 "$name has ended" has_ended $name
    unset "process_ids[$name]"
  done
}

await_progress() {
  local name
  for name in written "${READERS[@]}"; do await_that 90 "$name goes on" has_handled "$name" $(($(count "$name") + 5)); done
}

require_lag() {
  local name
  for name in "${READERS[@]}"; do
    ! has_all "$name" || fail "$name does not lag"
    say "$name has handled $(count "$name") of $(count written)"
  done
}

# counts ADDRESS: the last committed count of each digit.
counts() { timeout 60 kcat -b "$1" -C -t counts -e -q -f '%k %s\n' | awk '{ last[$1] = $2 } END { for (key in last) print key, last[key] }' | sort; }
has_counts() { [[ -n $(counts "$1") ]]; }
has_exact_counts() { [[ $(counts "$here") == "$(awk '{ n[$1 % 10]++ } END { for (key in n) print key, n[key] }' "$notes/written" | sort)" ]]; }
decodes_payment() { ask 1 '/v1/topics/payments/records?partition=0&offset=0&decode=schema' | jq -e '.records[0].valueJson | tostring | test("payer.*ann")' >/dev/null; }

mkdir "$notes"
for name in written "${READERS[@]}"; do touch "$notes/$name"; done
start_kafka 1
javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp "$streams_jars/*:target/millrace.jar" -d "$NODES_DIR/classes" "$PROGRAMS"/*.java "$PROGRAMS"/applications/*.java
start_nodes 3 1 2 3
await_that 120 "Kafka $KAFKA serves" kafka_says 1 '.brokers | length == 1'
for topic in events counts payments; do kafka_tool TopicCommand --create --topic $topic --partitions 3; done
kafka_tool TopicCommand --create --topic _schemas --config cleanup.policy=compact
kafka_tool ConfigCommand --alter --group queue --add-config share.auto.offset.reset=earliest,share.delivery.count.limit=7
kcat -b "$kafka" -P -t _schemas -K '|' <<'END'
{"keytype":"SCHEMA","subject":"payments-value","version":1,"magic":1}|{"subject":"payments-value","version":1,"id":41,"schema":"{\"type\":\"record\",\"name\":\"Payment\",\"fields\":[{\"name\":\"payer\",\"type\":\"string\"}]}","deleted":false}
END
printf '\0\0\0\0\51\6ann' | kcat -b "$kafka" -P -t payments -p 0

start_applications "$kafka"
await_progress
await_that 90 'Streams has state' has_counts "$kafka"
run_and_say millrace_at 1 link create old --from "$kafka" --set replication.factor=3
await_that 60 'groups are copied' link_says 1 old '.groups >= 4'
controller=$(ask 1 /v1/cluster | jq .controller)
kill_node "$controller"
await_that 60 "another node has taken over from node $controller" cluster_says $((controller % 3 + 1)) ".controller >= 0 and .controller != $controller"
await_progress
start_nodes 3 "$controller"
await_that 90 'the cluster is whole' is_whole 1

stop_applications
require_lag
millrace_at 1 link promote old --records --timeout 90
kill_process kafka-1

# A consumer that stops before it has reached the promotion's offset must not commit past it.
start_applications "$here"
await_progress
stop_applications
require_lag
touch "$notes/hurry"
start_applications "$here"
for name in "${READERS[@]}"; do await_that 90 "$name has skipped nothing" has_all "$name"; done
await_that 90 'the counts of Streams are exact' has_exact_counts
stop_applications
has_exact_counts || fail 'Streams has counted too much'
for name in "${READERS[@]}"; do
  cmp <(sort "$notes/written") <(sort -u "$notes/$name") || fail "$name has handled what nobody wrote"
  again=$(($(count "$name") - $(count written)))
  say "$name has handled all $(count written), $again of them again, and no other"
  # A queue goes on at its first unfinished offset, and Kafka stores that one acknowledgement late: up to 5 records in each partition.
  [[ $again -eq 0 || ($name == queue && $again -le 15) ]] || fail "$name did not go on where it was"
done
await_that 30 "the payment is read by the source's schema" decodes_payment
run_held=yes
