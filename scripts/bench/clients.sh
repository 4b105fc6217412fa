#!/usr/bin/env bash
# Measures what one application gets through Millrace's own clients, with default settings.
#
#   scripts/bench/clients.sh tcp [CASE...]         the Java client, beside Apache Kafka 4.4.0 with its own; keyed records in 12 partitions
#       send-100, send-1000     one thread sends records of so many bytes
#       drain-100, drain-1000   one consumer reads a backlog of 300 MB again and again
#       many-16                 so many producers, each with a thread, send records of 1,000 bytes to 100 partitions; not run by default
#       apache-16               the same, with Kafka's producers for both servers
#       through-1000            a producer sends records of 100 bytes to so many partitions, and a consumer checks each; not run by default
#                               from 1,000 partitions on, Kafka's producer has linger.ms=100, batch.size=32768 and buffer.memory=134217728
#       mixed-1000              the same, with Kafka's clients for both servers
#       paced-10000             as through-1000, at so many records a second; on several nodes with 300 partitions; not run by default
#       pacedmixed-10000        the same, with Kafka's clients for both servers
#   scripts/bench/clients.sh websocket [CASE...]   the JavaScript client, beside NATS JetStream with its own; JSON of 180 bytes in one partition
#       send-1, send-200        so many writers share a client, and each waits for its acknowledgement
#       echo                    one writer also waits until it has read its record
#       drain                   one consumer reads and parses a backlog of 300,000 records again and again
#
# The systems take turns, with the same servers and clients. Each warms up before its first round of a case, and briefly before the others.
#
# Environment:  ROUNDS (3)   WARM_UP_SECONDS (25; 10 over TCP)   MEASURED_SECONDS (5)   RESULTS (target/clients/results.tsv)
#               NODES (1; over TCP, up to three of them keep replicas)   FSYNC_MS (0: whole milliseconds that each fsync takes longer)
#               CLIENT_HEAP (1g; each producer may take 32 MiB of it)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in
  tcp) other=kafka warm_up=10 cases=(send-100 send-1000 drain-100 drain-1000) ;;
  websocket) other=nats warm_up=25 cases=(send-1 send-200 echo drain) ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
esac
[[ $# -eq 1 ]] || cases=("${@:2}")

nodes=${NODES:-1}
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
  started+=("${pids[@]}" $!)
  disown $!
  exec {to}>"$work/$1.in" {from}<"$work/$1.out"
  orders[$1]=$to answers[$1]=$from
}

# Deleted topics free the disk at once.
node_settings() { echo log.trash.ms=0; }
if ((${FSYNC_MS:-0} > 0)); then
  gcc -O2 -shared -fPIC -DFSYNC_MS="$FSYNC_MS" -o "$work/slow-fsync.so" "$root/scripts/bench/load/slow-fsync.c"
  export LD_PRELOAD=$work/slow-fsync.so
fi
if [[ $other = kafka ]]; then
  classes=$work/classes:$kafka_libraries/kafka-clients-4.4.0.jar:$root/target/millrace.jar
  javac -proc:none -cp "$classes" -d "$work/classes" "$root/scripts/bench/programs/TcpClients.java"
  program=(java "-Xms${CLIENT_HEAP:-1g}" "-Xmx${CLIENT_HEAP:-1g}" -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError -cp "$classes" TcpClients)
  kafka_settings=log.segment.delete.delay.ms=0 start_kafka
  start_client kafka "${program[@]}" "$(IFS=, && echo "${pids[*]}")" "$bootstrap"
  start_millrace
  start_client millrace "${program[@]}" "$(IFS=, && echo "${pids[*]}")" "$bootstrap" "127.0.0.1:$(node_port 1 tcp)"
else
  require_nats
  [[ -d $work/node_modules ]] || npm install --silent --no-audit --ignore-scripts --prefix "$work" @nats-io/{nats-core,jetstream}@3.5.0
  program=(node --no-warnings "$root/scripts/bench/browsers/clients.mjs")
  start_nats
  start_client nats "${program[@]}" nats "ws://127.0.0.1:$NATS_WEBSOCKET_PORT" "${pids[1]}" "$work"
  start_millrace
  start_client millrace "${program[@]}" millrace "http://127.0.0.1:$(node_port 1 http)" "${pids[1]}"
fi

columns=$'records/s\tµs of the client for a record\tµs of the server for a record'
[[ $other != kafka ]] || columns+=$'\tp99 ms'
printf 'figures\t%s\n' "$columns" >"$results"
for name in "${cases[@]}"; do
  # The clients of many partitions take longer to reach their rate.
  again=1
  [[ $name != through-* && $name != mixed-* && $name != paced* ]] || again=4
  for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
    for system in $(in_turn "$other" millrace); do
      echo "$name $((round > 1 ? again : ${WARM_UP_SECONDS:-$warm_up})) ${MEASURED_SECONDS:-5}" >&"${orders[$system]}"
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
