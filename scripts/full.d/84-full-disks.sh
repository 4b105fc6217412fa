#!/usr/bin/env bash
# Three nodes on volumes of their own are 80 % full, and eight of 120 partitions hold nine tenths of the bytes. A fourth node joins under
# writes. Disk use must end within 10 points, at most 1.3 times the necessary bytes may be copied, and no acknowledged record may be lost.
# The figures come from the file systems, so MILLRACE_JAR can name an earlier release.
#
# Environment: LARGE, the numbers of the eight partitions; RATE (200) values a second; BASE_PORT (25000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [[ ${1:-} != --inside ]]; then
  unshare --mount true 2>/dev/null || { echo 'not run: growth with full disks (needs root on Linux)'; exit 0; }
  exec unshare --mount scripts/full.d/84-full-disks.sh --inside
fi
BASE_PORT=${BASE_PORT:-25000}
RATE=${RATE:-200}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

readonly TOPIC=live VOLUME_KB=$((512 * 1024))
read -ra large <<<"${LARGE:-3 17 22 41 58 76 90 113}"
SETTINGS=(replication.throttle.bytes.per.sec=15000000)

used_kb() {
  local trash_kb=0
  [[ ! -d $(node_data "$1")/trash ]] || trash_kb=$(du -sk "$(node_data "$1")/trash" | cut -f1)
  echo $(($(df -k --output=used "$(node_data "$1")" | tail -n 1) - trash_kb))
}

percents() {
  local node
  for node in 1 2 3 4; do echo $(($(used_kb "$node") * 100 / VOLUME_KB)); done
}

# fill PARTITION KB
fill() { head -c $(($2 * 1024)) /dev/zero | tr '\0' x | fold -w 16000 | kcat -P -b "$(addresses kafka 1)" -t archive -p "$1"; }

replica_folders() { printf '%s\n' "$NODES_DIR"/data-*/archive-*; }

# is_settled: whether nothing has moved for five seconds. It notes every replica that appears.
is_settled() {
  replica_folders >>"$NODES_DIR/seen"
  if ! { cluster_says 1 '.brokers[3].replicas > 0' && is_whole 1 && ask 1 /v1/cluster/moves | jq -e '.count == 0' >/dev/null; }; then
    moved_at=$SECONDS
  fi
  [[ $((SECONDS - moved_at)) -ge 5 ]]
}

has_copied_some() { [[ $(used_kb 4) -gt $((VOLUME_KB / 6)) ]] || is_settled; }

require_run
command -v kcat >/dev/null || install_or_fail kcat kcat
for i in 1 2 3 4; do
  mkdir "$(node_data "$i")"
  mount -t tmpfs -o "size=${VOLUME_KB}k" tmpfs "$(node_data "$i")"
done
start_nodes 3 1 2 3
scripts/millrace topic create archive --partitions 120 -b "$(bootstrap 1)"
TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap 1 2 3)"
records_kb=$((VOLUME_KB * 80 / 100 - $(used_kb 1)))
sizes_kb=()
for ((partition = 0; partition < 120; partition++)); do sizes_kb[partition]=$((records_kb / 10 / 112)); done
for partition in "${large[@]}"; do sizes_kb[partition]=$((records_kb * 9 / 10 / 8)); done
for partition in "${!sizes_kb[@]}"; do fill "$partition" "${sizes_kb[partition]}"; done
await_that 60 'all replicas in sync' is_whole 1
say "disk use before, in percent: $(percents | xargs)"
replica_folders | sort >"$NODES_DIR/before"

start_nodes 3 4
moved_at=$SECONDS
await_that 120 'node 4 is copying' has_copied_some
scripts/millrace cluster moves -b "$(bootstrap 1)"
await_that 300 'nothing moves' is_settled

copied_kb=0
while read -r folder; do
  copied_kb=$((copied_kb + sizes_kb[${folder##*-}]))
done < <(sort -u "$NODES_DIR/seen" | comm -13 "$NODES_DIR/before" -)
copied_percent=$((copied_kb * 100 / (records_kb * 3 / 4)))
mapfile -t after < <(percents | sort -n)
say "disk use after, in percent: $(percents | xargs); copied $((copied_kb / 1024)) MiB, $copied_percent % of the necessary bytes"
say "$(shares 1); archive $(topic_shares 1 archive)"
finish "$TOPIC" 1 2 3 4

written=0
for size_kb in "${sizes_kb[@]}"; do written=$((written + size_kb * 1024)); done
read_bytes=$(kcat -C -b "$(addresses kafka 1)" -t archive -e -q -f '%s' | wc -c)
say "archive: $written bytes written, $read_bytes read"
[[ $read_bytes -eq $written ]] || { say 'old records are missing'; exit 1; }
[[ $((after[3] - after[0])) -le 10 ]] || { say 'the disks differ by more than 10 points'; exit 1; }
[[ $copied_percent -le 130 ]] || { say 'too much was copied'; exit 1; }
for i in 1 2 3 4; do
  kill_node "$i"
  umount "$(node_data "$i")"
done
run_held=yes
