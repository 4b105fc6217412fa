#!/usr/bin/env bash
# Measures what one application gets through Millrace's own clients, with default settings and as fast as it can.
#
#   scripts/bench/clients.sh tcp [CASE...]         the Java client, beside Apache Kafka 4.4.0 with its own; keyed records in 12 partitions
#       send-100, send-1000     one thread sends records of so many bytes
#       drain-100, drain-1000   one consumer reads a backlog of 300 MB again and again
#       many-16                 so many producers, each with a thread, send records of 1,000 bytes to 100 partitions; not run by default
#       apache-16               the same, with Kafka's producers for both servers
#   scripts/bench/clients.sh websocket [CASE...]   the JavaScript client, beside NATS JetStream with its own; JSON of 180 bytes in one partition
#       send-1, send-200        so many writers share a client, and each waits for its acknowledgement
#       echo                    one writer also waits until it has read its record
#       drain                   one consumer reads and parses a backlog of 300,000 records again and again
#
# The systems take turns, with the same servers and clients. Each warms up before its first round of a case, and for a second before the others.
#
# Environment:  ROUNDS (3)   WARM_UP_SECONDS (25; 10 over TCP)   MEASURED_SECONDS (5)   RESULTS (target/clients/results.tsv)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in
  tcp) other=kafka warm_up=10 cases=(send-100 send-1000 drain-100 drain-1000) ;;
  websocket) other=nats warm_up=25 cases=(send-1 send-200 echo drain) ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
esac
[[ $# -eq 1 ]] || cases=("${@:2}")

nodes=1
work=$root/target/clients
results=${RESULTS:-$work/results.tsv}
# shellcheck source=scripts/lib/prerequisites.sh
source "$root/scripts/lib/prerequisites.sh"
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
started=()
trap 'pids+=("${started[@]}"); kill -KILL "${pids[@]}" 2>/dev/null || :; finish' EXIT
declare -A orders=() answers=()

# start_client SYSTEM COMMAND...: the client of the server that was started last.
start_client() {
  local to from
  rm -f "$work/$1".{in,out}
  mkfifo "$work/$1".{in,out}
  "${@:2}" <"$work/$1.in" >"$work/$1.out" 2>"$work/$1-client.log" &
  started+=("${pids[1]}" $!)
  disown $!
  exec {to}>"$work/$1.in" {from}<"$work/$1.out"
  orders[$1]=$to answers[$1]=$from
}

# Deleted topics free the disk at once.
node_settings() { echo log.trash.ms=0; }
if [[ $other = kafka ]]; then
  classes=$work/classes:$kafka_libraries/kafka-clients-4.4.0.jar:$root/target/millrace.jar
  javac -proc:none -cp "$classes" -d "$work/classes" "$root/scripts/bench/programs/TcpClients.java"
  program=(java -Xms1g -Xmx1g -XX:+UseSerialGC -cp "$classes" TcpClients)
  kafka_settings=log.segment.delete.delay.ms=0 start_kafka
  start_client kafka "${program[@]}" "${pids[1]}" "$bootstrap"
  start_millrace
  start_client millrace "${program[@]}" "${pids[1]}" "$bootstrap" "127.0.0.1:$(node_port 1 tcp)"
else
  require_nats
  [[ -d $work/node_modules ]] || npm install --silent --no-audit --ignore-scripts --prefix "$work" @nats-io/{nats-core,jetstream}@3.4.0
  program=(node --no-warnings --experimental-websocket "$root/scripts/bench/browsers/clients.mjs")
  start_nats
  start_client nats "${program[@]}" nats "ws://127.0.0.1:$NATS_WEBSOCKET_PORT" "${pids[1]}" "$work"
  start_millrace
  start_client millrace "${program[@]}" millrace "http://127.0.0.1:$(node_port 1 http)" "${pids[1]}"
fi

printf 'figures\trecords/s\tµs of the client for a record\tµs of the server for a record\n' >"$results"
for name in "${cases[@]}"; do
  for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
    for system in $(in_turn "$other" millrace); do
      echo "$name $((round > 1 ? 1 : ${WARM_UP_SECONDS:-$warm_up})) ${MEASURED_SECONDS:-5}" >&"${orders[$system]}"
      figures=
      until [[ $figures = [0-9]*$'\t'* ]]; do
        read -r figures <&"${answers[$system]}" || fail "the client of $system has failed in $name; see $work/$system-client.log"
      done
      printf '%s\t%s\t%s\t%s\n' "$system" "$round" "$name" "$figures" | tee -a "$results"
    done
  done
done
echo
$load table "$results"
