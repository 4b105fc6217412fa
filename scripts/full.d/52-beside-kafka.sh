#!/usr/bin/env bash
# Sends the same seeded sequences of requests, right and wrong, to Apache Kafka and to this build, and compares the answers. Each
# difference must be a row of docs/reference/kafka-protocol.md (programs/beside/KnownDifferences.java), and each such row must show.
# Then both run scenarios of time and size (TimeAndSize.java), whose outcomes must be equal.
#   scripts/full.d/52-beside-kafka.sh [FIRST_SEED [SEEDS]]   seeds 1 to 500 by default; a first seed alone replays that one
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
readonly KAFKA=4.4.0
BASE_PORT=${BASE_PORT:-27700}
first=${1:-1}
seeds=${2:-$(($# == 0 ? 500 : 1))}

jars=$PWD/target/compat/kafka-tools-$KAFKA
(
  CLIENT=beside-kafka
  source scripts/compat/lib.sh
  maven_libraries "$jars" org.apache.kafka:kafka-tools:$KAFKA org.apache.kafka:kafka_2.13:$KAFKA org.slf4j:slf4j-nop:1.7.36
)
source scripts/lib/local-run.sh
require_run
java=(java -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$NODES_DIR/classes:$jars/*")
javac -nowarn -proc:none -cp "$jars/*" -d "$NODES_DIR/classes" scripts/full.d/programs/beside/*.java

kafka_port=$(node_port 2 kafka)
controller=127.0.0.1:$(node_port 2 cluster)
kafka_listens() { (: <>"/dev/tcp/127.0.0.1/$kafka_port") 2>/dev/null; }
NODES_ALONE=yes

# start_brokers SETTING...: starts both without data, and with these settings.
start_brokers() {
  SETTINGS=(offsets.topic.num.partitions=1 transaction.state.log.num.partitions=1 share.coordinator.state.topic.num.partitions=1
    group.initial.rebalance.delay.ms=0 log.retention.check.interval.ms=86400000 security.mode=report super.users=User:ANONYMOUS "$@")
  rm -rf "$NODES_DIR/kafka" "$(node_data 1)"
  cat >"$NODES_DIR/kafka.properties" <<END
$(node_settings)
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:$kafka_port,CONTROLLER://$controller
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$controller
log.dirs=$NODES_DIR/kafka
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
# Kafka acts at once, and a busy machine does not fence its broker.
controller.quorum.append.linger.ms=0
group.coordinator.append.linger.ms=0
group.consumer.assignment.interval.ms=0
group.consumer.assignor.offload.enable=false
broker.session.timeout.ms=600000
END
  "${java[@]}" kafka.tools.StorageTool format -t AAAAAAAAQACAAAAAAAAAAQ -c "$NODES_DIR/kafka.properties" >"$NODES_DIR/kafka.log"
  "${java[@]}" kafka.Kafka "$NODES_DIR/kafka.properties" >>"$NODES_DIR/kafka.log" 2>&1 &
  kafka=$!
  disown
  trap 'kill -KILL "$kafka" || :; end_run' EXIT
  start_nodes 1 1
  scripts/millrace user delete admin -b "127.0.0.1:$(node_port 1 tcp)" >/dev/null # Kafka has no such user.
  await_that 120 "Kafka $KAFKA listens" kafka_listens
}

result=0
if [[ $seeds -gt 0 ]]; then
  start_brokers # Nothing expires during the sequences.
  "${java[@]}" beside.BesideKafka "$kafka_port" "$(node_port 1 kafka)" "$first" "$seeds" || result=1
  kill -KILL "$kafka"
  kill_node 1
fi
if [[ $seeds -ne 1 ]]; then
  start_brokers producer.id.expiration.ms=5000 producer.id.expiration.check.interval.ms=500 log.cleaner.backoff.ms=200
  "${java[@]}" beside.TimeAndSize "$kafka_port" "$(node_port 1 kafka)" || result=1
fi
[[ $result -eq 0 ]] || fail 'the brokers differ, see above'
say 'every difference is a known one'
run_held=yes
