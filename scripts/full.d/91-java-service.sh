#!/usr/bin/env bash
# Three instances of src/it/spring-boot-worker, built from the installed client, consume through a rolling restart of three nodes, and through
# a rolling deployment during a batch of 75 s. None may exit, and each order is handled once. Then one is killed, and no order may be missing.
#
#   scripts/full.d/91-java-service.sh [PART]   only this one of: build run (which takes about 4 minutes)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-17900}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
require_run

service=$PWD/target/compat/spring-boot-worker
if [[ ${1:-build} == build ]]; then
  repository=$PWD/target/compat/spring-boot-repository
  scripts/check/client-artifacts.sh "$repository"
  rm -rf "$service"
  cp -r src/it/spring-boot-worker "$service"
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Dmaven.repo.local="$repository" -f "$service/pom.xml" \
    -Dmillrace.version="$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)" package
  [[ $# -eq 0 ]] || { run_held=yes; exit 0; }
fi

brokers=127.0.0.1:$(node_port 1 tcp),127.0.0.1:$(node_port 2 tcp),127.0.0.1:$(node_port 3 tcp)
pids=() # of the producer at 0, and of the instances by their numbers
trap 'touch "$NODES_DIR/stop"; kill -KILL "${pids[@]}" 2>/dev/null || :; end_run' EXIT

fail() { say "FAILED: $*"; exit 1; }
post() { ask 1 "$1" -m 30 -fS -H 'Content-Type: application/json' -d "$2" >/dev/null; }
register() { post "/registry/subjects/$1-value/versions" "$(jq -n --arg schemaType "$1" --arg schema "$2" '{$schemaType, $schema}')"; }
has_said() { grep -qs "$2" "$NODES_DIR/instance-$1.out"; }
slow_instance() { grep -l 'a slow batch begins' "$NODES_DIR"/instance-*.out | sed 's/.*-\([0-9]\)[.]out/\1/' >"$NODES_DIR/slow"; }
handled() { sed -n 's/^handled //p' "$NODES_DIR"/instance-*.out | sort; }
none_is_missing() { [[ -z $(comm -23 "$NODES_DIR/expected" <(handled)) ]]; }

# start_instance N OPTION...
start_instance() {
  java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$service/target/orders-1.jar" --brokers="$brokers" "${@:2}" &>"$NODES_DIR/instance-$1.out" &
  pids[$1]=$!
}

# end_instance N SIGNAL EXIT-CODE
end_instance() {
  local code=0
  kill "-$2" "${pids[$1]}" || fail "instance $1 has exited by itself"
  wait "${pids[$1]}" 2>/dev/null || code=$?
  unset "pids[$1]"
  [[ $code == "$3" ]] || fail "instance $1 has exited with $code"
}

# orders: a hundred a second, for ten minutes at most.
orders() {
  local id
  for ((id = 1; id <= 60000; id++)); do
    [[ -d $NODES_DIR && ! -e $NODES_DIR/stop ]] || break
    echo "{\"id\":$id}"
    echo "$id" >>"$NODES_DIR/sent"
    ((id % 20)) || sleep 0.2
  done
}

await_orders() {
  sort "$NODES_DIR/sent" >"$NODES_DIR/expected"
  await_that 90 "all $(wc -l <"$NODES_DIR/expected") orders so far are handled" none_is_missing
}

start_nodes 3 1 2 3
post /v1/topics/orders '{"partitions":6}'
register AVRO '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"workSeconds","type":"int"}]}'
register JSON '{"type":"object","properties":{"id":{"type":"integer"},"name":{"pattern":"^a"}}}'
register PROTOBUF 'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Order { int64 id = 1; int32 workSeconds = 2; google.protobuf.Timestamp at = 3; }'
start_instance 1 --registry="http://127.0.0.1:$(node_port 1 http)/registry"
start_instance 2
start_instance 3
orders | scripts/millrace produce orders --key-field id -b "$brokers" &
pids[0]=$!
for n in 1 2 3; do await_that 60 "instance $n handles orders" has_said "$n" '^handled'; done
await_that 30 'the serdes of the shaded client have run' has_said 1 'serdes are done'

for node in 1 2 3; do
  stop_node "$node"
  start_nodes 3 "$node"
  await_that 60 "node $node is back and in sync" is_whole "$node"
done

post /v1/topics/orders/records '{"value":"{\"id\":0,\"workSeconds\":75}"}'
echo 0 >>"$NODES_DIR/sent"
await_that 30 'a batch of 75 s has begun' slow_instance
slow=$(<"$NODES_DIR/slow")
# All new instances join first, so that the group wants a partition of the slow one, which is replaced last.
for n in 4 5 6; do
  start_instance "$n"
  await_that 60 "instance $n has joined" has_said "$n" 'Started OrderService'
done
for n in $((slow % 3 + 1)) $(((slow + 1) % 3 + 1)) "$slow"; do
  end_instance "$n" TERM 143
  say "instance $n has stopped"
done
has_said "$slow" '^handled 0$' || fail 'the slow batch was not finished by its instance'
await_orders
for n in 4 5 6; do await_that 30 "instance $n handles orders" has_said "$n" '^handled'; done
[[ -z $(handled | uniq -d) ]] || fail "$(handled | uniq -d | wc -l) orders were handled twice"
say 'each order was handled once'

end_instance 4 KILL 137
before=$(wc -l <"$NODES_DIR/sent")
await_that 30 'more orders are sent after the kill' grep -qx "$((before + 200))" "$NODES_DIR/sent"
touch "$NODES_DIR/stop"
wait "${pids[0]}"
unset 'pids[0]'
await_orders
say "the kill has repeated $(handled | uniq -d | wc -l) orders"
for n in 5 6; do end_instance "$n" TERM 143; done

[[ $(grep -cF 'decoded Order[id=7, workSeconds=1]' "$NODES_DIR/instance-1.out") == 3 ]] || fail 'a schema format does not work in the shaded client'
has_said 1 '^refused: .*object expected' || fail 'JSON Schema does not say why it refuses a value'
has_said 1 '^refused: .*@JsonIgnore' || fail "the application's annotations are ignored"
run_held=yes
