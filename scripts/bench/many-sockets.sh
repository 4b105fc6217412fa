#!/usr/bin/env bash
# Measures a cluster whose WebSockets each read a key of their own: memory and CPU time for a socket, and the bytes between nodes for a record.
# Fails if a record is lost, repeated or out of order. Needs Linux, Node, and 20,000 open files for each 15,000 sockets of a node.
#
#   scripts/bench/many-sockets.sh url 60000       plain sockets that subscribe by URL
#   scripts/bench/many-sockets.sh client 20000    instances of the JavaScript client; the last node of a cluster then stops
#
# Environment:  NODES (4)   PARTITIONS (4)   RATE (3000 records/s of 256 bytes)   WARM_UP_SECONDS (40)   MEASURED_SECONDS (20)
#               MILLRACE_JAVA_OPTS (-Xmx512m)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
[[ $# -eq 2 && ($1 = url || $1 = client) ]] || { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}" >&2; exit 2; }

nodes=${NODES:-4}
work=$root/target/many-sockets
results=$work/results.txt
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
trap 'cp "$NODES_DIR"/*.log "$work" || :; kill -KILL "${pids[@]}" 2>/dev/null || :; finish' EXIT

sockets=$2
node_settings() { echo "max.connections=$((sockets + 100))"; }
MILLRACE_JAVA_OPTS="-XX:NativeMemoryTracking=summary ${MILLRACE_JAVA_OPTS:--Xmx512m}" start_millrace
"$root/scripts/millrace" topic create events --partitions "${PARTITIONS:-4}" -b "127.0.0.1:$(node_port 1 tcp)"
described=()
for ((i = 1; i <= nodes; i++)); do described+=("$(node_port "$i" http):$(node_port "$i" bus):${pids[i]}"); done
node --no-warnings "$root/scripts/bench/browsers/many-sockets.mjs" "$1" "$sockets" "${RATE:-3000}" \
  "${WARM_UP_SECONDS:-40}" "${MEASURED_SECONDS:-20}" "${described[@]}" | tee "$results"
