#!/usr/bin/env bash
# Measures starts beside Apache Kafka 4.4.0, in two to three minutes. Needs kcat.
#
#   scripts/bench/starts.sh [JAR]      target/millrace.jar by default
#
# A start lasts from running the command until each of six partitions of a new topic has acknowledged a record, with acks=all and a replica
# on each node. Each round has new processes and empty directories, for one node and for three. Millrace starts through its launcher.
# Kafka's time leaves out the formatting of its directories. Each system first has one start that is not measured, during which
# the launcher makes its class archive.
#
# Environment:  ROUNDS (3)   RESULTS (target/starts/results.tsv)   MILLRACE_CLASS_ARCHIVE (auto; off for a jar before 0.10.0)
#               ARCHIVE_SECONDS (60, the longest wait for the launcher's archive)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
fail() { echo "starts.sh: $*" >&2; exit 1; }
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac
command -v kcat >/dev/null || fail "kcat is missing"
jar=${1:-$root/target/millrace.jar}
[[ -f $jar ]] || fail "$jar is missing; build it with: mvn -q -Pquick package"

work=$root/target/starts
results=${RESULTS:-$work/results.tsv}
partitions=6
export MILLRACE_JAR=$jar MILLRACE_CLASS_ARCHIVE=${MILLRACE_CLASS_ARCHIVE:-auto}
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

node_settings() { printf '%s\n' "num.partitions=$partitions" "default.replication.factor=$nodes"; }

# kill_brokers: a clean stop of a whole cluster would wait for its time limits.
kill_brokers() {
  kill -KILL "${pids[@]}" 2>/dev/null || :
  stop_brokers
}
trap 'kill_brokers; finish' EXIT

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

# await_archive: the launcher makes it at the lowest priority, so on a busy machine that can take very long.
await_archive() {
  local script=$root/scripts/class-archive.sh deadline=$((SECONDS + ${ARCHIVE_SECONDS:-60}))
  while [[ -z $("$script" --find) ]] && ((SECONDS < deadline)); do sleep 1; done
  kill_brokers
  [[ -z $("$script" --find) ]] || return 0
  echo 'starts.sh: the launcher has not made its class archive yet, so class-archive.sh makes it now' >&2
  "$script"
}

# first_start: brings the system's files into the page cache.
first_start() {
  local nodes=1 begun
  start_brokers
  [[ $system = kafka || $MILLRACE_CLASS_ARCHIVE != auto ]] || await_archive
  kill_brokers
}

measure_start() {
  local begun
  start_brokers
  printf '%s\t%s\t%s\t%s\t%s\n' "$system" "$round" "$nodes-node" "$(calculate "($(date +%s%3N) - $begun) / 1000")" "$(broker_cpu)" |
    tee -a "$results"
  kill_brokers
}

printf 'figures\tseconds to the first writes\tCPU seconds until then\n' >"$results"
for system in kafka millrace; do first_start; done
for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
  for nodes in 1 3; do
    for system in $(in_turn kafka millrace); do measure_start; done
  done
done
echo
$load table "$results"
