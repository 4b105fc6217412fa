#!/usr/bin/env bash
# The broker's CPU time for the same events over POST /records and over POST /events, in requests of 1,000.
# The cases take turns on one warm broker. Each prints its median and range, in microseconds for an event.
#
#   scripts/bench/events.sh [ROUNDS [REQUESTS]]     7 rounds of 500 requests for each case by default
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28500}
export MILLRACE_EVENT_LOOPS=1
source scripts/lib/local-run.sh
require_run
readonly ROUNDS=${1:-7} REQUESTS=${2:-500} WARMUP_ROUNDS=2 CASES=(records ndjson keyed-records keyed-ndjson ndjson-gzip)
NODES_ALONE=yes
SETTINGS=(log.retention.check.interval.ms=1000 log.trash.ms=0)
start_nodes 1 1
ask 1 /v1/topics/logs --fail -o /dev/null -H 'Content-Type: application/json' \
  -d '{"partitions":3,"settings":{"retention.bytes":"268435456","segment.bytes":"134217728"}}'

jq -nc 'range(1000) | {time: "2026-03-01T12:00:00.\(100 + . % 900)Z", host: "web-\(. % 20)", level: "info", status: 200,
  path: "/orders/\(. * 7919)", ms: (. % 97), message: "The order was read from the cache and sent to the customer"}' >"$NODES_DIR/ndjson"
cp "$NODES_DIR/ndjson" "$NODES_DIR/keyed-ndjson"
gzip <"$NODES_DIR/ndjson" >"$NODES_DIR/ndjson-gzip"
jq -sc 'map({valueJson: .})' "$NODES_DIR/ndjson" >"$NODES_DIR/records"
jq -sc 'map({key: .host, valueJson: .})' "$NODES_DIR/ndjson" >"$NODES_DIR/keyed-records"


# send CASE: all its requests, over one connection. The URL's range repeats the request.
send() {
  local path='events?' type=application/x-ndjson
  [[ $1 != keyed-ndjson ]] || path='events?keyField=host&'
  [[ $1 != *records ]] || { path='records?' type=application/json; }
  curl -fsS --fail-early -H "Content-Type: $type" --data-binary "@$NODES_DIR/$1" \
    "127.0.0.1:$(node_port 1 http)/v1/topics/logs/${path}_=[1-$REQUESTS]" >/dev/null
}

for ((round = -WARMUP_ROUNDS; round < ROUNDS; round++)); do
  for name in "${CASES[@]}"; do
    before=$(cpu_ticks "$(node_pid 1)")
    send "$name"
    ((round < 0)) || echo $(($(cpu_ticks "$(node_pid 1)") - before)) >>"$NODES_DIR/$name.ticks"
  done
done

stored=$(ask 1 /v1/topics/logs | jq '[.partitions[].endOffset | tonumber] | add')
[[ $stored -eq $(((ROUNDS + WARMUP_ROUNDS) * ${#CASES[@]} * REQUESTS * 1000)) ]] || fail "only $stored events are stored"
for name in "${CASES[@]}"; do
  sort -n "$NODES_DIR/$name.ticks" | awk -v name="$name" -v scale="$((REQUESTS * $(getconf CLK_TCK)))" \
    '{ us[NR] = $1 * 1000 / scale } END { printf "%-14s %.2f (%.2f to %.2f)\n", name, us[int((NR + 1) / 2)], us[1], us[NR] }'
done
run_held=yes
