#!/usr/bin/env bash
# Large Kafka requests on nodes with the memory that they are shipped with. Ten producers send requests of 50 MiB at once, while an
# eleventh writes small ones. Then records of 15 MiB pass recovery, compaction, tiered storage, other protocols, replication and a link.
# In "crowd", 300 filtered HTTP readers ask each node of a cluster for records of 1 MB.
# Environment: PARTS ("node crowd cluster", in this order), BASE_PORT (27900).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27900}
source scripts/lib/local-run.sh
source scripts/lib/key-run.sh
if [[ ! -d target/test-classes/io/millrace/endpoint ]]; then
  echo "41-large-requests.sh: the tests' classes are missing; build them with: mvn package -DskipTests" >&2
  exit 1
fi
require_run

RECORD_BYTES=$((15 << 20))
SETTINGS=(log.cleaner.backoff.ms=500 log.retention.check.interval.ms=500 log.checkpoint.interval.ms=500 remote.upload.interval.ms=500)
ALONE=4
FILTER="where=key%3D'k'"
CROWD=300

# kafka STEP I TOPIC COUNT
kafka() {
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx600m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/test-classes:target/millrace.jar \
    io.millrace.endpoint.kafka.LargeRequestsRun "$1" "$(node_port "$2" kafka)" "$3" "$4"
}

# create I TOPIC PARTITIONS [MORE SETTINGS]
create() {
  ask "$1" "/v1/topics/$2" -fS -m 30 -H 'Content-Type: application/json' -o /dev/null \
    -d '{"partitions":'"$3"',"settings":{"max.message.bytes":"104857600","segment.bytes":"20000000"'"${4:+,$4}"'}}'
}

# prints_record COMMAND...
prints_record() { [[ $("$@" | wc -c) -ge $RECORD_BYTES ]]; }

# read_at_once I TOPIC [MORE PARAMETERS]: eight readers over HTTP, who retry while the memory for responses is used up.
read_at_once() {
  local readers=() reader
  for reader in 1 2 3 4 5 6 7 8; do
    prints_record ask "$1" "/v1/topics/$2/records?partition=$((reader % 3))&offset=0${3:+&$3}" -f -m 60 --retry 8 &
    readers+=($!)
  done
  for reader in "${readers[@]}"; do wait "$reader" || fail "a reader got no record of $2 over HTTP"; done
  say "eight readers got a record of $2 over HTTP${3:+ with $3}"
}

has_compacted() { [[ $(metric $ALONE millrace_log_cleaner_removed_records_total) -ge 1 ]]; }
is_only_remote() { [[ ! -e $first_segment ]]; }
has_copied() { ask $ALONE /v1/topics/replicated | jq -e '[.partitions[].endOffset | tonumber] | add == 24' >/dev/null 2>&1; }

run_node() {
  local topic via
  create $ALONE burst 50
  create $ALONE small 1
  kafka burst $ALONE burst 1

  create $ALONE synced 3 '"flush.mode":"ack"'
  create $ALONE compacted 1 '"cleanup.policy":"compact","min.cleanable.dirty.ratio":"0","key.index.enable":"true"'
  create $ALONE tiered 1 '"remote.storage.enable":"true","local.retention.bytes":"1"'
  first_segment=$(find "$(node_data $ALONE)" -path '*tiered*' -name '*00.log' | grep .)
  for topic in compacted tiered synced; do kafka write $ALONE $topic 3; done
  await_that 60 'compaction has removed a record' has_compacted
  await_that 60 'a record is only in the object store' is_only_remote
  prints_record ask $ALONE /v1/topics/compacted/keys/k -f -m 60
  kill_node $ALONE
  NODES_ALONE=yes start_nodes 1 $ALONE
  kafka read $ALONE compacted 2
  for topic in tiered synced; do kafka read $ALONE $topic 3; done
  read_at_once $ALONE synced
  read_at_once $ALONE synced "$FILTER"
  for via in tcp:tcp websocket:http; do
    prints_record scripts/millrace consume synced --max 1 --via "${via%:*}" -b "$(addresses "${via#*:}" $ALONE)"
    say "read a record over ${via%:*}"
  done
}

start_cluster() {
  start_nodes 3 1 2 3
  await_that 60 'the cluster has three nodes' cluster_says 1 '[.brokers[] | select(.fenced | not)] | length == 3'
}

run_crowd() {
  local node served
  # With one loop, the most reads wait for their scan.
  MILLRACE_EVENT_LOOPS=1 start_cluster
  create 1 pages 1
  for _ in 1 2 3; do
    printf '{"key":"k","value":"%01000000d"}' 0 |
      ask 1 /v1/topics/pages/records -fS -m 30 -H 'Content-Type: application/json' -o /dev/null --data-binary @-
  done
  for node in 1 2 3; do
    # The fragment makes curl repeat the request.
    served=$(ask $node "/v1/topics/pages/records?partition=0&offset=0&$FILTER#[1-$CROWD]" -f -m 60 --retry 8 --no-progress-meter \
      --parallel --parallel-immediate --parallel-max $CROWD -o /dev/null -w '%{size_download}\n' | awk '$1 > 1000000' | wc -l) || :
    [[ $served -eq $CROWD ]] || fail "only $served of $CROWD filtered readers got a record from node $node"
    say "$CROWD filtered readers got a record from node $node"
  done
  for node in 1 2 3; do
    kill_node $node
    rm -r "$(node_data $node)"
  done
}

run_cluster() {
  start_cluster
  create 1 replicated 12
  kafka write 1 replicated 12
  await_that 60 'all replicas are in sync' is_whole 1
  read_at_once 1 replicated
  read_at_once 1 replicated "$FILTER"
  stop_node 3
  kafka write 1 replicated 12
  start_nodes 3 3
  await_that 90 'node 3 has caught up' is_whole 1
  scripts/millrace link create source --from "$(addresses kafka 1)" --topics replicated -b "$(bootstrap $ALONE)"
  await_that 90 'the link has copied the topic' has_copied
  kafka read $ALONE replicated 24
}

NODES_ALONE=yes start_nodes 1 $ALONE
for part in ${PARTS:-node crowd cluster}; do "run_$part"; done
if grep -E 'OutOf(Direct)?MemoryError' "$NODES_DIR"/*.log; then exit 1; fi
run_held=yes
