#!/usr/bin/env bash
# Compares a link of 200 partitions and 100 groups, then one of 2,000 and 1,000, between two single nodes.
# The larger comparison must take at most fifteen times as long.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28700}
source scripts/lib/local-run.sh
require_run

# send I METHOD PATH BODY: to node I, once for each number of a range such as [1-10] in the path.
send() { curl -sS --fail-with-body --fail-early -X "$2" -H 'Content-Type: application/json' -d "$4" "http://$(addresses http "$1")$3"; }

# grow FROM TO: topics with these numbers at the source, each with 20 partitions and with 10 groups that have an offset in all.
grow() {
  local topic
  for ((topic = $1; topic <= $2; topic++)); do
    send 1 POST "/v1/topics/t$topic" '{"partitions":20}'
    send 1 POST "/v1/groups/g$topic-[1-10]/positions" "{\"topic\":\"t$topic\",\"to\":\"latest\"}"
  done >"$NODES_DIR/grown.json"
}

# compare: leaves the result in NODES_DIR/compared.json, and the microseconds that the requests took in $micros.
compare() {
  local url id='' seconds body=(-H 'Content-Type: application/json' -d '{}')
  url=http://$(addresses http 2)/v1/links/old/comparisons
  micros=0
  while :; do
    seconds=$(curl -sSf -o "$NODES_DIR/compared.json" -w '%{time_total}' "${body[@]}" "$url$id") || return
    micros=$((micros + 10#${seconds/[.,]/}))
    id=$(jq -r 'select(.done | not) | "/" + .id' "$NODES_DIR/compared.json")
    [[ -n $id ]] || return 0
    body=()
  done
}

# is_same TOPICS: whether a comparison finds so many topics the same, with all their partitions and groups.
is_same() {
  compare && jq -e --argjson n "$1" '[.counts[] | select(.verdict == "same") | .count] == [$n, 20 * $n, 10 * $n]' "$NODES_DIR/compared.json" >/dev/null
}

# measure TOPICS WARM_UPS: leaves the median of nine comparisons in $median, in microseconds.
measure() {
  local i times=()
  await_that 180 "$((20 * $1)) partitions and $((10 * $1)) groups are the same" is_same "$1"
  for ((i = -$2; i < 9; i++)); do
    is_same "$1"
    ((i < 0)) || times+=("$micros")
  done
  median=$(printf '%s\n' "${times[@]}" | sort -n | sed -n 5p)
  say "comparing them takes $((median / 1000)) ms"
}

NODES_ALONE=yes
SETTINGS=(offsets.topic.num.partitions=3)
start_nodes 1 1 2
grow 1 10
send 2 PUT /v1/links/old "{\"settings\":{\"bootstrap.servers\":\"$(addresses kafka 1)\"}}" >/dev/null
measure 10 50
small=$median
grow 11 100
measure 100 5
scripts/lib/speed.sh 'the large comparison, against fifteen small ones' "${median}e-3" at-most "$((15 * small))e-3" ms
run_held=yes
