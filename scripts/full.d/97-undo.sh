#!/usr/bin/env bash
# Three mistakes are undone from the trash, on a single node and on three: a deleted topic, deleted records, and retention.ms=7. A node is
# killed during each restore, which is then repeated. Every committed record must be back at its offset, no aborted one may be read, and no
# copy may be left over. In the cluster this must still hold when a node has stopped.
#
# Usage: 97-undo.sh [NODES]. Environment: BASE_PORT (25000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [[ $# -eq 0 ]]; then
  scripts/full.d/97-undo.sh 1
  exec scripts/full.d/97-undo.sh 3
fi
BASE_PORT=${BASE_PORT:-25000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

count=$1
mapfile -t all < <(seq "$count")
if [[ $count -eq 1 ]]; then export NODES_ALONE=yes; fi
SETTINGS=(log.retention.check.interval.ms=200 log.trash.min.free.percent=0 transaction.state.log.num.partitions=1)

millrace() { scripts/millrace "$@" -b "$(bootstrap 1)"; }

clients() {
  java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$NODES_DIR/classes:target/millrace.jar" UndoneLoad \
    "$(addresses kafka "${all[@]}")" "$NODES_DIR" "$@"
}

is_formed() {
  cluster_says 1 "([.brokers[] | select(.fenced | not)] | length) == $count and ($count == 1 or (.voters | length) == $count)" && is_whole 1
}

# partitions_have TOPIC FILTER: whether a jq filter holds of each partition.
partitions_have() { ask 1 "/v1/topics/$1" | jq -e "all(.partitions[]; $2)" >/dev/null; }

# undo TOPIC NAME NODE FILES: kills the node as soon as it has files of this pattern, and repeats the restore.
undo() {
  local topic=$1 name=$2 node=$3 files pid restore said
  files=$(node_data "$node")/$4
  pid=$(node_pid "$node")
  millrace topic restore "$topic" --as "$name" &
  restore=$!
  until compgen -G "$files" >/dev/null; do
    kill -0 "$restore" 2>/dev/null || fail "the restore of $topic ended before node $node was killed"
    sleep 0.005
  done
  kill -KILL "$pid"
  await_end "$node" 10
  start_nodes "$count" "$node"
  if wait "$restore"; then fail "the restore of $topic was not interrupted"; fi
  await_that 60 "node $node is back" is_formed
  said=$(millrace topic restore "$topic" --as "$name" 2>&1) || [[ $said == *'an earlier restore'* ]] || fail "$said"
  say "$said"
  await_that 60 "$name has all replicas" partitions_have "$name" "(.replicas | length) == $count"
  await_that 60 'all are in sync' is_formed
}

require_run
javac -proc:none -d "$NODES_DIR/classes" -cp target/millrace.jar scripts/full.d/programs/UndoneLoad.java
start_nodes "$count" "${all[@]}"
await_that 60 'formed' is_formed
for topic in deleted cut expired; do
  millrace topic create "$topic" --partitions 3 --replication-factor "$count" --config segment.bytes=400000
done
clients write deleted cut expired

millrace topic delete deleted --yes
undo deleted deleted "$count" '*.restore.creating/*/*.log'

millrace topic delete-records cut --before 777 --yes
undo cut cut-saved 1 '../data-*/stray/*.0.unknown'

millrace topic alter expired --config retention.ms=7 --yes
await_that 60 'retention has deleted records' partitions_have expired '(.startOffset | tonumber) > 800'
undo expired expired-saved 1 '../data-*/*.restore.creating/*/*.log'

clients check deleted:deleted cut:cut-saved expired:expired-saved
left=$(find "$NODES_DIR" -name '*.restore.creating' -o -name '*.0.unknown')
[[ -z $left ]] || fail "copies are left over: $left"
if [[ $count -gt 1 ]]; then
  signal_node 2 TERM
  await_end 2 60
  clients check deleted:deleted cut:cut-saved expired:expired-saved
fi
run_held=yes
