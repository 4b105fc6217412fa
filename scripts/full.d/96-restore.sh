#!/usr/bin/env bash
# Three nodes under transactional load are killed, and their disks deleted. Three empty ones are restored from the object store, a
# directory, and one of them is killed while it restores. Every record that was committed before the last backup began must be at its
# offset, no aborted one may be read, and a group that copies one topic into another must skip no record.
#
# Environment: BASE_PORT (25000), LOAD_SECONDS (15).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

bucket=$NODES_DIR/bucket
journal=$NODES_DIR/load.jsonl
SETTINGS=("remote.storage.url=$bucket" remote.upload.interval.ms=2000 offsets.topic.num.partitions=3 transaction.state.log.num.partitions=3)

millrace() { scripts/millrace "$@" -b "$(bootstrap 1)"; }

# catalogs OWNER: the times of its backups, oldest first.
catalogs() { find "$bucket/catalogs" -name "$(printf '%09d' "$1")-*" 2>/dev/null | sed 's/.*-0*//' | sort -n; }

has_catalogs() { [[ $(catalogs "$1" | wc -l) -ge $2 ]]; }

require_load() { load_runs load || fail "the load has ended: $(tail -n 30 "$NODES_DIR/load.clients.log")"; }

has_copied() { grep -qs '^output ' "$journal" || { require_load && false; }; }

is_formed() { cluster_says 1 '(.voters | length) == 3 and all(.brokers[]; .fenced | not)'; }

require_run
mkdir "$bucket"
javac -proc:none -d "$NODES_DIR/classes" -cp target/millrace.jar scripts/full.d/programs/RestoredLoad.java
program=(java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$NODES_DIR/classes:target/millrace.jar" RestoredLoad
  "$(addresses kafka 1 2 3)" "$journal")

start_nodes 3 1 2 3
await_that 60 'three voters' is_formed
TOPICS=(load)
"${program[@]}" load >"$NODES_DIR/load.clients.log" 2>&1 </dev/null &
echo $! >"$NODES_DIR/load.clients.pid"
disown $!
sleep 1
await_that 60 'the group has copied records' has_copied
sleep "${LOAD_SECONDS:-15}"
await_that 60 'two more backups' has_catalogs 1 $(($(catalogs 1 | wc -l) + 2))
require_load
for i in 1 2 3; do signal_node "$i" KILL; done
kill_load load
for i in 1 2 3; do
  await_end "$i" 10
  rm -r "$(node_data "$i")"
done
# A backup begins after the one before it is written.
complete_before=$(catalogs 1 | tail -n 2 | head -n 1)
say "all disks are deleted; the bucket has $(du -sm "$bucket" | cut -f1) MB"

start_nodes 3 1 2 3
await_that 60 'three empty voters' is_formed
millrace cluster restore &
restore=$!
until [[ -e $bucket/owners/2 ]] || ! kill -0 "$restore" 2>/dev/null; do sleep 0.01; done
kill_node 1
if wait "$restore"; then fail 'the restore ended before its node was killed'; fi
start_nodes 3 1
await_that 60 'the killed node is back' is_formed
millrace cluster restore
await_that 60 'whole' is_whole 1

"${program[@]}" check "$complete_before"
await_that 60 'the restored cluster writes backups' has_catalogs 2 1
run_held=yes
