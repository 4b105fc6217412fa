#!/usr/bin/env bash
# Node 1 of three is the last in-sync replica, and comes back with less than it had: as a copy that was taken while it ran, without its
# partition folders, and with an empty disk. It never leads with what it lacks. Another replica leads if one has all records, and else the
# partition waits for 'topic accept-loss'.
#
# Environment: BASE_PORT (25000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

SETTINGS=(cluster.balance.enable=false)

millrace() { scripts/millrace "$@" -b "$(bootstrap 3)"; }

# topic_says TOPIC FILTER: whether a jq filter holds of the topic as node 3 sees it.
topic_says() { ask 3 "/v1/topics/$1" | jq -e "$2" >/dev/null 2>&1; }

# partition_on TOPIC REPLICAS: the first partition with these replicas.
partition_on() { ask 3 "/v1/topics/$1" | jq -e "first(.partitions[] | select((.replicas | sort) == $2)).partition"; }

# ends_at TOPIC PARTITION OFFSET
ends_at() { topic_says "$1" ".partitions[$2] | .leader != null and (.endOffset | tonumber) == $3"; }

# waits TOPIC PARTITION TEXT: the partition has no leader, 'why' names the command, and its dry run says this.
waits() {
  local answer
  topic_says "$1" ".partitions[$2].leader == null" || return 1
  answer=$(millrace why partition "$1" "$2") || return 1
  [[ $answer == *"topic accept-loss $1"* ]] || return 1
  answer=$(millrace topic accept-loss "$1" --dry-run) || return 1
  [[ $answer == *"partition $2: loss would be accepted"*"$3"* ]] && say "$answer"
}

write() { seq "$3" | millrace produce "$1" --partition "$2"; }

stop_in_order() {
  local i
  for i in "$@"; do stop_node "$i"; done
}

require_run
start_nodes 3 1 2 3
await_that 60 'three voters' cluster_says 3 '(.voters | length) == 3 and all(.brokers[]; .fenced | not)'
millrace topic create triple --partitions 1 --replication-factor 3
millrace topic create pair --partitions 6 --replication-factor 2 --config min.insync.replicas=1
millrace topic create single --partitions 3 --replication-factor 1
pair=$(partition_on pair '[1, 2]')
single=$(partition_on single '[1]')
write triple 0 100
write pair "$pair" 100
write single "$single" 100

signal_node 1 STOP
cp -a "$(node_data 1)" "$NODES_DIR/copy"
signal_node 1 CONT
write triple 0 200
await_that 60 'whole' is_whole 3
stop_in_order 3 2 1
rm -r "$(node_data 1)"
mv "$NODES_DIR/copy" "$(node_data 1)"
start_nodes 3 1 2 3
await_that 60 'all records are served in spite of the copy' ends_at triple 0 300
await_that 60 'whole' is_whole 3

stop_in_order 3 2 1
rm -r "$(node_data 1)/triple-0" "$(node_data 1)/single-$single"
start_nodes 3 1 2 3
await_that 60 'all records are served in spite of the missing folder' ends_at triple 0 300
await_that 30 'the only replica waits' waits single "$single" 'from offset 0 to 99 is lost'
millrace topic accept-loss single
write single "$single" 1
await_that 10 'no offset is given twice' ends_at single "$single" 101
await_that 60 'whole' is_whole 3

stop_in_order 2 1
rm -r "$(node_data 1)"
start_nodes 3 2 1
await_that 30 'neither the empty disk nor the replica that stopped earlier leads' waits pair "$pair" 'Node 2 leads, and continues at offset 100'
millrace topic accept-loss pair
millrace topic accept-loss single
await_that 30 'the longest log leads' ends_at pair "$pair" 100
await_that 60 'whole' is_whole 3
run_held=yes
