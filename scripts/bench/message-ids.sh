#!/usr/bin/env bash
# Measures message ids at 1,000 writes a second, on one node with the launcher's defaults and its heap of 256 MB.
#
# Usage: scripts/bench/message-ids.sh cpu      the CPU time of a write with and without an id, beside NATS JetStream (needs nats-server)
#        scripts/bench/message-ids.sh window   writes for longer than the window, and checks its edge
#
# It needs the jar and the tests' classes: mvn package -DskipTests.
# Environment: ROUND_SECONDS (7), WINDOW_SECONDS (300), BASE_PORT (27650).
set -euo pipefail
[[ ${1:-} == cpu || ${1:-} == window ]] || { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 2; }
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

port=${BASE_PORT:-27650}
work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT

# start TEXT COMMAND...: a server in the background; waits until it prints the text.
start() {
  local log=$work/${#pids[@]}.log
  "${@:2}" >"$log" 2>&1 &
  pids+=($!)
  until grep -qs "$1" "$log"; do
    kill -0 $! 2>/dev/null || { cat "$log" >&2; exit 1; }
    sleep 0.2
  done
}

start 'is ready' scripts/millrace serve --data "$work/millrace" --set "http.port=$port" --set tcp.port=0 --set kafka.port=0
if [[ $1 == cpu ]]; then
  nats-server --version
  start 'Server is ready' nats-server --addr 127.0.0.1 --port $((port + 1)) --jetstream --store_dir "$work/nats"
fi
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dseconds=${ROUND_SECONDS:-7}" "-Dwindow=${WINDOW_SECONDS:-300}" \
  -cp target/millrace.jar:target/test-classes io.millrace.process.MessageIdBenchmark "$1" "${pids[0]}" "$port" "${pids[1]:-0}" $((port + 1))
