#!/usr/bin/env bash
# Compose files in real containers. Each file for one broker is used from the host and from another container, and keeps its records
# through "down" and "up". Three nodes lose no record through a kill, with clients on both listeners.
#
#   scripts/full.d/89-compose.sh [PART...]   apache, confluent, bitnami, logins, init-container, kafkas-volume, refusal, one-node, three-nodes
#
# Needs podman with a base image (see lib/containers.sh), and the ports of the files.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
# shellcheck source=scripts/lib/containers.sh
source scripts/lib/containers.sh

compose() { podman-compose --project-name "$PROJECT" --file "$file" "$@" >>"$NODES_DIR/compose.log" 2>&1; }
kcat_outside() { timeout 300 kcat -X broker.address.family=v4 "$@"; }

# up SERVICE...
up() {
  local service
  compose up --detach
  for service in "$@"; do await_that 180 "$part: $service is healthy" is_healthy "${PROJECT}_${service}_1"; done
}

# has_all INSIDE OUTSIDE OPTION...: both sides read each record of the files sent-* once.
has_all() {
  sort "$NODES_DIR"/sent-* >"$NODES_DIR/expected"
  kcat_inside -b "$1" "${@:3}" -C -t orders -e -q </dev/null | sort | cmp - "$NODES_DIR/expected"
  kcat_outside -b "$2" "${@:3}" -C -t orders -e -q | sort | cmp - "$NODES_DIR/expected"
  say "$part: the host and another container read all $(wc -l <"$NODES_DIR/expected") records, each once"
}

# one_broker SERVICE OUTSIDE OPTION...
one_broker() {
  up "$1"
  seq 100 | tee "$NODES_DIR/sent-inside" | kcat_inside -b "$1:19092" "${@:3}" -P -t orders -z zstd -X message.timeout.ms=30000
  seq 101 200 | tee "$NODES_DIR/sent-outside" | kcat_outside -b "$2" "${@:3}" -P -t orders -X message.timeout.ms=30000
  # "down" removes the container, and leaves its unnamed volume behind.
  podman stop "${PROJECT}_$1_1" >/dev/null
  [[ $(podman inspect --format '{{.State.ExitCode}}' "${PROJECT}_$1_1") == 0 ]] || fail 'the broker did not stop cleanly'
  local unnamed
  unnamed=$(podman inspect "${PROJECT}_$1_1" | jq -r '.[0].Mounts[].Name // empty | select(length == 64)')
  compose down
  [[ -z $unnamed ]] || podman volume rm --force "$unnamed" >/dev/null
  up "$1"
  has_all "$1:19092" "${@:2}"
}

# http_status HOST: of the topics, asked at the published port under this name.
http_status() { curl -s -m 10 -o /dev/null -w '%{http_code}' -H "Host: $1" http://127.0.0.1:8080/v1/topics; }

# connects PORT: whether another container reaches this port of the broker.
connects() { podman run --rm --no-healthcheck --timeout 20 --network "$NETWORK" "$MILLRACE_IMAGE" bash -c ": </dev/tcp/kafka/$1" 2>/dev/null; }

only_kafka_is_open() {
  connects 19092 || fail "$part: Kafka's listener is closed"
  if connects 7070 || connects 8080; then fail "$part: a port is open that the file does not name"; fi
  say "$part: HTTP and TCP are closed to other containers"
}

refusal() {
  local output
  if output=$(podman run --rm --timeout 60 --network none "$MILLRACE_IMAGE" 2>&1); then fail 'the image starts without settings'; fi
  [[ $output == *'docker run '*security.mode=enforce*'docker run '*MILLRACE_INSECURE_ALLOW=true* ]] || fail "the refusal lacks a command: $output"
  say 'without settings, the image prints the commands for a secure and an open start'
}

logins() {
  local broker=${PROJECT}_kafka_1
  one_broker kafka localhost:29092 -X security.protocol=sasl_plaintext -X sasl.mechanisms=PLAIN -X sasl.username=ann -X sasl.password=of-ann
  [[ $(http_status kafka:8080) == 401 ]] || fail 'HTTP demands no log-in'
  [[ $(podman exec "$broker" millrace topic list 2>&1) == *'must log in'* ]] || fail 'the TCP port demands no log-in'
  [[ $(podman exec "$broker" kafka-topics --list --command-config /var/lib/kafka/data/admin.properties) == orders ]] || fail 'admin cannot log in'
  say 'logins: HTTP and TCP demand a log-in too'
}

init_container() {
  local code output
  up kafka
  code=$(timeout 120 podman wait "${PROJECT}_init_1") || fail 'the init container does not end'
  output=$(podman logs "${PROJECT}_init_1" 2>&1)
  [[ $code == 0 && $output == *$'\norders\n'*'PartitionCount: 3'* ]] || fail "the init container ends with $code: $output"
  [[ $(podman exec "${PROJECT}_kafka_1" id -u) == 1000650000 ]] || fail 'the broker has another user'
  seq 100 | kcat_inside -b kafka:19092 -P -t orders -p 2 -z zstd -X message.timeout.ms=30000
  kcat_inside -b kafka:19092 -C -t orders -e -q </dev/null | cmp - <(seq 100)
  say 'an init container creates, lists and describes a topic, and a random user runs both containers'
}

kafkas_volume() {
  local volume=$NODES_DIR/kafka
  install -d -m 777 "$volume"
  touch "$volume/bootstrap.checkpoint"
  [[ $(podman run --rm --timeout 60 --network none --volume "$volume:/var/lib/kafka/data" "$MILLRACE_IMAGE" 2>&1) == *"has Kafka's files"* &&
    $(ls -A "$volume") == bootstrap.checkpoint ]] || fail "Kafka's volume is used"
  say "Kafka's volume is refused, and not touched"
}

# values SIDE: new values, until there are enough.
values() {
  local first=0
  until [[ -e $NODES_DIR/enough ]]; do
    seq -f "$1-%.0f" "$first" $((first + 99))
    first=$((first + 100))
    sleep 0.5
  done | tee "$NODES_DIR/sent-$1"
}

node_port() { echo $((8079 + $1)); }

# sent_by_now_arrives I: waits until node I counts 1,000 records more than were sent by now.
sent_by_now_arrives() { await_that 120 'records arrive' counts "$1" $(($(cat "$NODES_DIR"/sent-* | wc -l) + 1000)); }
counts() { [[ $(ask "$1" /v1/topics/orders | jq '[.partitions[].endOffset | tonumber] | add' 2>/dev/null) -ge $2 ]]; }

three_nodes() {
  local inside=millrace-1:19092,millrace-2:19092,millrace-3:19092 outside=localhost:9092,localhost:9093,localhost:9094 victim other
  local produce=(-P -E -t orders -X enable.idempotence=true -X sticky.partitioning.linger.ms=0) producers=() producer
  up millrace-1 millrace-2 millrace-3
  await_that 90 'three nodes vote' cluster_says 1 '(.voters | length) == 3'
  podman exec "${PROJECT}_millrace-1_1" millrace topic create orders --partitions 6
  : | tee "$NODES_DIR"/sent-{inside,outside}
  values inside | kcat_inside -b "$inside" "${produce[@]}" 2>"$NODES_DIR/inside.log" &
  producers+=($!)
  values outside | kcat_outside -b "$outside" "${produce[@]}" 2>"$NODES_DIR/outside.log" &
  producers+=($!)
  sent_by_now_arrives 1
  victim=$(ask 1 /v1/cluster | jq .controller)
  other=$((victim % 3 + 1))
  podman kill "${PROJECT}_millrace-${victim}_1" >/dev/null
  say "node $victim, the controller, is killed"
  sent_by_now_arrives "$other"
  podman start "${PROJECT}_millrace-${victim}_1" >/dev/null
  await_that 180 "node $victim is healthy" is_healthy "${PROJECT}_millrace-${victim}_1"
  await_that 120 'all replicas are in sync' is_whole "$other"
  touch "$NODES_DIR/enough"
  for producer in "${producers[@]}"; do wait "$producer" || fail 'a producer has failed'; done
  has_all "$inside" "$outside"
}

require_image 'the Compose files'
[[ $# -gt 0 ]] || set -- apache confluent bitnami logins init-container kafkas-volume refusal one-node three-nodes
for part in "$@"; do
  file=$PWD/scripts/full.d/programs/containers/$part.yaml
  [[ -f $file ]] || file=$PWD/packaging/compose/$part.yaml
  case $part in
    apache | confluent | bitnami)
      one_broker kafka localhost:29092
      only_kafka_is_open
      ;;
    refusal) refusal ;;
    logins) logins ;;
    init-container) init_container ;;
    kafkas-volume) kafkas_volume ;;
    one-node)
      one_broker millrace localhost:9092
      [[ $(http_status other-name:8080) == 200 && $(http_status rebound.example) == 421 ]] || fail 'HTTP answers to the wrong names'
      ;;
    three-nodes) three_nodes ;;
    *) fail "there is no part '$part'" ;;
  esac
  remove_containers
done
run_held=yes
