#!/usr/bin/env bash
# Measures the failover of a node: the time until every partition takes a write with acks=all again, and which nodes inherit its
# leaderships. Runs in a network namespace of its own, which needs root. Build first, with: mvn -DskipTests package
#
#   scripts/bench/failover.sh [CASE...]      by default: 1000 10000 seven
#
# Cases:        a number   three nodes with so many topics of one partition; one node is killed
#               seven      seven nodes that lead 12 partitions of one topic each; one node stops
# Environment:  HEAP (1g)   NODE_SETTINGS (name=value ...; by default the longer timeouts that two cores need; empty for none)
set -euo pipefail
self=$(readlink -f "${BASH_SOURCE[0]}")
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "$self"; exit 0 ;; esac
cd "$(dirname "$self")/../.."

if [[ ${1:-} != --inside ]]; then
  [[ $# -gt 0 ]] || set -- 1000 10000 seven
  for each in "$@"; do
    [[ $each =~ ^([1-9][0-9]*|seven)$ ]] || { echo "failover.sh: there is no case '$each'; --help lists them" >&2; exit 2; }
  done
  [[ -f target/millrace.jar && -d target/test-classes/io/millrace/process ]] ||
    { echo 'failover.sh: build first, with: mvn -DskipTests package' >&2; exit 2; }
  for each in "$@"; do unshare --net bash "$self" --inside "$each"; done
  exit
fi

ip link set lo up
BASE_PORT=33000
export MILLRACE_EVENT_LOOPS=${MILLRACE_EVENT_LOOPS:-1} MILLRACE_JAVA_OPTS="-Xmx${HEAP:-1g} ${MILLRACE_JAVA_OPTS:-}"
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
trap end_run EXIT
timeouts='broker.session.timeout.ms=30000 metadata.raft.leader.timeout.ms=30000'
timeouts+=' replica.fetch.wait.max.ms=5000 replica.fetch.timeout.ms=30000 replica.lag.time.max.ms=120000'
read -r -a SETTINGS <<<"${NODE_SETTINGS-$timeouts}"

nodes=(1 2 3)
scenario=("$2" 1 kill)
if [[ $2 == seven ]]; then
  nodes=(1 2 3 4 5 6 7)
  scenario=(1 84 stop)
fi
start_nodes 3 "${nodes[@]}"
await_that 120 'three nodes vote' cluster_says 1 '(.voters | length) >= 3'
pids=()
for i in "${nodes[@]}"; do pids+=("$(node_pid "$i")"); done
java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes io.millrace.process.FailoverBenchmark \
  "127.0.0.1:$(node_port 1 kafka),127.0.0.1:$(node_port 2 kafka)" "${scenario[@]}" "${pids[@]}" &>"$NODES_DIR/client.log" || { tail -n 20 "$NODES_DIR/client.log" >&2; exit 1; }
grep ' topics x ' "$NODES_DIR/client.log"
run_held=yes
