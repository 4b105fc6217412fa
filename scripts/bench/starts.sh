#!/usr/bin/env bash
# Measures starts and idle nodes beside Apache Kafka 4.4.0, in about six minutes. Needs kcat.
#
#   scripts/bench/starts.sh [JAR]      target/millrace.jar by default
#
# A start lasts from running java until each of six partitions of a new topic has acknowledged a record, with acks=all and a replica on
# each node. Each round has new processes and empty directories, for one node and for three. Millrace runs as java -jar with the launcher's
# heap and collector, but without a class archive. Kafka's time leaves out the formatting of its directories.
# Each cluster then idles. One system runs at a time, so that both are equally old then, and neither slows the start of the other.
#
# Environment:  ROUNDS (3)   SETTLE_SECONDS (15, before the idle time counts)   IDLE_SECONDS (15)   RESULTS (target/starts/results.tsv)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
fail() { echo "starts.sh: $*" >&2; exit 1; }
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac
command -v kcat >/dev/null || fail "kcat is missing"
jar=${1:-$root/target/millrace.jar}
[[ -f $jar ]] || fail "$jar is missing; build it with: mvn -q -Pquick package"

work=$root/target/starts
results=${RESULTS:-$work/results.tsv}
idle_seconds=${IDLE_SECONDS:-15}
partitions=6
mkdir -p "$work"
MILLRACE_JAR=$work/millrace.jar
cp "$jar" "$MILLRACE_JAR"
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

node_program() { printf '%s\n' java -XX:+UseSerialGC -Xms64m -Xmx256m -jar "$MILLRACE_JAR"; }
node_settings() { printf '%s\n' "num.partitions=$partitions" "default.replication.factor=$nodes"; }

# kill_brokers: a clean stop of a whole cluster would wait for its time limits.
kill_brokers() {
  kill -KILL "${pids[@]}" 2>/dev/null || :
  stop_brokers
}
trap 'kill_brokers; finish' EXIT

# figures CASE SECONDS CPU_SECONDS IDLE_PERCENT: a line of the results.
figures() { printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$system" "$round" "$@" | tee -a "$results"; }

retry() {
  local deadline=$((SECONDS + 120))
  until "$@" 2>"$work/err"; do
    ((SECONDS < deadline)) || fail "$system: '$*' has failed for two minutes; see $work"
    sleep 0.05
  done
}
is_listening() { : <>"/dev/tcp/${1/://}"; }
lists_all_nodes() { [[ $(kcat -b "$1" -L -m 1) == *" $nodes brokers:"* ]]; }
acknowledges() { timeout 5 kcat -b "$1" -P -t first -p "$2" -X acks=all -X message.timeout.ms=1000 <<<record; }

measure_start() {
  local i begun address
  pids=()
  if [[ $system = kafka ]]; then
    kafka_settings=$(node_settings) format_kafka
    address=127.0.0.1:$((kafka_ports + 10))
    begun=$(date +%s%3N)
    for ((i = 1; i <= nodes; i++)); do run_kafka "$i"; done
  else
    rm -rf "$NODES_DIR"
    address=127.0.0.1:$(node_port 1 kafka)
    begun=$(date +%s%3N)
    for ((i = 1; i <= nodes; i++)); do
      begin_node "$i"
      pids[i]=$(<"$NODES_DIR/$i.pid")
    done
  fi
  retry is_listening "$address"
  retry lists_all_nodes "$address"
  for ((i = 0; i < partitions; i++)); do retry acknowledges "$address" "$i"; done
  figures "$nodes-node" "$(calculate "($(date +%s%3N) - $begun) / 1000")" "$(broker_cpu)" -
}

measure_idle() {
  sleep "${SETTLE_SECONDS:-15}"
  measured sleep "$idle_seconds"
  figures "$nodes-node" - - "$(calculate "100 * $cpu / $idle_seconds / $nodes")"
}

printf 'figures\tseconds to the first writes\tCPU seconds until then\tidle node, percent of a core\n' >"$results"
for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
  for nodes in 1 3; do
    for system in $(in_turn kafka millrace); do
      measure_start
      ((nodes == 1)) || measure_idle
      kill_brokers
    done
  done
done
echo
$load table "$results"
