#!/usr/bin/env bash
# Nodes of a cluster of three are lost for good under load. One is replaced by an empty disk under its id. Then the controller dies and is
# forgotten: the other two go on with one voter and say what is missing, and a new node brings back replicas and voters.
# Nothing acknowledged is missing.
#
# Environment: RATE (500) values a second; BASE_PORT (25000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

readonly TOPIC=flights

# is_as I VOTERS REPLICAS: node I sees so many voters, and so many replicas of each partition of the topic, all in sync.
is_as() {
  cluster_says "$1" ".voters | length == $2" &&
    ask "$1" "/v1/topics/$TOPIC" | jq -e "all(.partitions[]; (.replicas | length) == $3 and .inSyncReplicas == .replicas)" >/dev/null
}

# lose I WITNESS: the node dies, and its disk with it.
lose() {
  kill_node "$1"
  rm -rf "$(node_data "$1")"
  await_that 30 "node $1 is away" cluster_says "$2" ".controller >= 0 and any(.brokers[]; .nodeId == $1 and .fenced)"
}

require_run
start_nodes 3 1 2 3
await_that 60 'three voters' cluster_says 1 '.voters | length == 3'
TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap 1 2 3 4)" --partitions 6

controller=$(ask 1 /v1/cluster | jq .controller)
replaced=$((controller % 3 + 1))
witness=$((replaced % 3 + 1))
lose "$replaced" "$witness"
start_nodes 3 "$replaced"
await_that 60 "node $replaced votes and is in sync with its new disk" is_as "$witness" 3 3
await_that 60 'whole' is_whole "$witness"

lose "$controller" "$witness"
answer=$(scripts/millrace cluster forget "$controller" -b "$(bootstrap "$witness")")
say "$answer"
[[ $answer == *"$TOPIC"* && $answer == *'1 of 3 voters'* ]] || { say 'the answer does not say what is lost'; exit 1; }
await_that 60 'two nodes go on' is_as "$witness" 1 2
await_that 10 'the factors follow the cluster' cluster_says "$witness" '.underReplicatedPartitionCount == 0 and (.brokers | length) == 2'

start_nodes 3 4
await_that 90 'three voters and replicas again' is_as "$witness" 3 3
await_that 60 'whole' is_whole "$witness"
say "$(shares "$witness")"
finish "$TOPIC" "$replaced" "$witness" 4
run_held=yes
