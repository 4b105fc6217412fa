#!/usr/bin/env bash
# Measures starts and idle nodes beside Apache Kafka 4.4.0, in about twelve minutes. Needs kcat.
#
#   scripts/bench/starts.sh [JAR]      target/millrace.jar by default
#
# A start lasts from running java until each of six partitions of a new topic has acknowledged a record, with acks=all and a replica on
# each node. Each round has new processes and empty directories, for one node and for three. Millrace runs as java -jar with the launcher's
# heap and collector, but without a class archive. Kafka's time leaves out the formatting of its directories.
# Each cluster then idles. One system runs at a time, so that both are equally old then, and neither slows the start of the other.
# Finally, one cluster of each idles for some minutes, until its JIT compilers have less to do. Both are then measured at the same time.
#
# Environment:  ROUNDS (3)   SETTLE_SECONDS (15, before the idle time counts)   IDLE_SECONDS (15)   RESULTS (target/starts/results.tsv)
#               LONG_SETTLE_SECONDS (300, the same for the final clusters; 0 leaves them out)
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
long_settle_seconds=${LONG_SETTLE_SECONDS:-300}
partitions=6
mkdir -p "$work"
MILLRACE_JAR=$work/millrace.jar
cp "$jar" "$MILLRACE_JAR"
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

node_program() { printf '%s\n' java -XX:+UseSerialGC -Xms64m -Xmx256m -jar "$MILLRACE_JAR"; }
node_settings() { printf '%s\n' "num.partitions=$partitions" "default.replication.factor=$nodes"; }

kafka_pids=()
# kill_brokers: a clean stop of a whole cluster would wait for its time limits.
kill_brokers() {
  pids+=("${kafka_pids[@]}")
  kafka_pids=()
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

# start_brokers: returns after the first writes; sets pids and begun.
start_brokers() {
  local i address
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
}

measure_start() {
  local begun
  start_brokers
  figures "$nodes-node" "$(calculate "($(date +%s%3N) - $begun) / 1000")" "$(broker_cpu)" -
}

# idle_figure CASE CPU_SECONDS: the line of a cluster that took so much during the idle time.
idle_figure() { figures "$1" - - "$(calculate "100 * ($2) / $idle_seconds / $nodes")"; }

measure_idle() {
  sleep "${SETTLE_SECONDS:-15}"
  measured sleep "$idle_seconds"
  idle_figure "$nodes-node" "$cpu"
}

cpu_of() {
  local pids=("$@")
  broker_cpu
}

measure_long_idle() {
  local nodes=3 begun kafka_before millrace_before
  system=kafka start_brokers
  kafka_pids=("${pids[@]}")
  system=millrace start_brokers
  sleep "$long_settle_seconds"
  for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
    kafka_before=$(cpu_of "${kafka_pids[@]}") millrace_before=$(broker_cpu)
    sleep "$idle_seconds"
    system=kafka idle_figure settled "$(cpu_of "${kafka_pids[@]}") - $kafka_before"
    system=millrace idle_figure settled "$(broker_cpu) - $millrace_before"
  done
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
((long_settle_seconds == 0)) || measure_long_idle
echo
$load table "$results"
