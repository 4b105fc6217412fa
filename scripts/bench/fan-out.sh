#!/usr/bin/env bash
# Measures how the same events reach many WebSocket consumers through NATS (the nats-server on the PATH; without one, Debian's is installed)
# and through this build. Nothing else should run meanwhile; about two minutes a round of everything.
#
#   scripts/bench/fan-out.sh [CONSUMERS...]      by default 1000 and 5000
#   KEYED=yes scripts/bench/fan-out.sh 5000      each consumer has a key of its own, in NATS a subject; 10,000 events/s take the keys in turn
#   TLS=yes scripts/bench/fan-out.sh 5000        the consumers use TLS, as browsers do; 3 events/s leave the servers idle time
#   RESTART=yes TLS=yes scripts/bench/fan-out.sh 5000    also as many instances of the JavaScript client, whose broker restarts (needs Node)
#
# Systems:      nats           subscribers of a subject that a JetStream stream stores in files and acknowledges
#               nats-core      the same without a stream: nothing is stored or acknowledged
#               jetstream      push consumers of that stream, which can be told to begin at any of its messages
#               millrace       binary frames of whole batches (millrace.avro.v1), from the topic's end on
#               millrace-json  text frames (millrace.json.v1)
#               millrace-async the same with flush.mode=async, which waits for no disk
# The load:     "millrace bench fanout" writes one event after the other, each when it is due, and reads by all consumers in one thread, for all systems
# Figures:      CPU seconds (user and system) of the server per GB of values delivered, deliveries/s, MB/s delivered, latency in ms from when an event was
#               due until a consumer had read it (p50, p99, p99.9), resident MB of the server at the end
#               With RESTART, seconds from when the broker is ready until every client has caught up, at its first start and at its second
# Environment:  SYSTEMS (all but nats-core and millrace-async; with keys, nats-core in place of jetstream; with TLS, nats and millrace-json)
#               ROUNDS (3)   RATE (50 events/s)   SIZE (256 bytes)   PARTITIONS (1)
#               SECONDS_EACH (20)   WARM_UP_SECONDS (5; with keys, 30; with TLS, 15)   RESULTS (target/fan-out/results.tsv)
#               STEADY_SECONDS (5: the clients read so long before the restart; the second half gives the CPU time)
#
# A server starts with empty data for each number of consumers; the warm-up does not count. What was lost, repeated or stray is said, and ends nothing.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

counts=${*:-1000 5000}
nodes=1
work=$root/target/fan-out
results=${RESULTS:-$work/results.tsv}
rounds=${ROUNDS:-3}
if [ "${KEYED:-no}" = yes ]; then
  keyed=--keyed systems=${SYSTEMS:-nats nats-core millrace millrace-json} rate=${RATE:-10000} warm_up=${WARM_UP_SECONDS:-30}
elif [ "${TLS:-no}" = yes ]; then
  keyed='' systems=${SYSTEMS-nats millrace-json} rate=${RATE:-3} warm_up=${WARM_UP_SECONDS:-15}
else
  keyed='' systems=${SYSTEMS:-nats jetstream millrace millrace-json} rate=${RATE:-50} warm_up=${WARM_UP_SECONDS:-5}
fi
size=${SIZE:-256}
# shellcheck source=scripts/lib/prerequisites.sh
source "$root/scripts/lib/prerequisites.sh"
command -v jq >/dev/null || install_or_fail jq jq
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
[[ $systems != *nats* && $systems != *jetstream* ]] || require_nats

trust=''
if [ "${TLS:-no}" = yes ]; then
  trust=$work/certificate.pem nats_tls="tls { cert_file: \"$work/certificate.pem\", key_file: \"$work/key.pem\" }"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key.pem" -out "$trust" 2>"$work/err" || compat_fail "openssl made no certificate: $(<"$work/err")"
  node_settings() { printf '%s\n' ${flush:+"topic.defaults.flush.mode=$flush"} http.tls.enable=true "tls.certificate.file=$trust" "tls.key.file=$work/key.pem"; }
fi
[[ ${RESTART:-no} != yes || (-n $trust && -z $keyed) ]] || compat_fail 'RESTART=yes needs TLS=yes, and no keys'
restarts=${results%.tsv}-restarts.tsv

# fan_out CONSUMERS: one run and its row.
fan_out() {
  local options json status=0
  case $system in
    nats* | jetstream) options=(--system "$system" -b "127.0.0.1:$NATS_PORT" --http "127.0.0.1:$NATS_WEBSOCKET_PORT") ;;
    *) options=(-b "127.0.0.1:$(node_port 1 tcp)" --http "127.0.0.1:$(node_port 1 http)" --partitions "${PARTITIONS:-1}" --format avro) ;;
  esac
  [[ $system != millrace-* ]] || options[-1]=json
  [ -z "$trust" ] || options+=(--http-trust "$trust")
  # MILLRACE_JAR names the broker alone, so that two builds get the same load.
  MILLRACE_JAR=$root/target/millrace.jar "$root/scripts/millrace" bench fanout "${options[@]}" ${keyed:+"$keyed"} --consumers "$1" --rate "$rate" --size "$size" --seconds "${SECONDS_EACH:-20}" \
    --warm-up "$warm_up" --patience 30 --broker-pid "${pids[1]}" --output json >"$work/out" 2>"$work/err" || status=$?
  json=$(grep '^{' "$work/out") || { echo "fan-out.sh: $system, $1 consumers: nothing was measured: $(tail -n 2 "$work/err")" >&2; return 0; }
  [ "$status" = 0 ] || echo "fan-out.sh: $system, $1 consumers: $(jq -r '"\(.lost) lost, \(.repeated) repeated, \(.stray) stray of \(.deliveries)"' <<<"$json")" >&2
  # shellcheck disable=SC2046  # words
  row "$1 ${keyed:+keyed }consumers${trust:+ with TLS}" $(jq -r --argjson size "$size" '[.brokerCpuSeconds / (.deliveries * $size / 1e9), .deliveriesPerSecond, .deliveriesPerSecond * $size / 1e6,
    .latencyMs.p50, .latencyMs.p99, .latencyMs.p999, .brokerResidentBytes / 1e6] | map(. * 100 | round / 100) | join(" ")' <<<"$json")
}

# run_system CONSUMERS
run_system() {
  case $system in nats* | jetstream) start_nats ;; millrace-async) flush=async start_millrace ;; *) start_millrace ;; esac
  sleep 2
  fan_out "$1"
  stop_brokers
}

# restart_clients CONSUMERS: one run of restart.mjs, which says when to restart the broker, and its row.
restart_clients() {
  local word figures clients from to
  start_millrace
  "$root/scripts/millrace" topic create events --partitions "${PARTITIONS:-1}" -b "127.0.0.1:$(node_port 1 tcp)" >/dev/null
  coproc CLIENTS { exec node --max-semi-space-size=64 "$root/scripts/bench/browsers/restart.mjs" "$(node_port 1 http)" "${pids[1]}" "$1" "$rate" "$size" "${STEADY_SECONDS:-5}"; }
  clients=$CLIENTS_PID
  exec {from}<&"${CLIENTS[0]}" {to}>&"${CLIENTS[1]}"
  while read -r word figures <&"$from"; do
    case $word in
      restart) stop_node 1; restart_broker millrace 1; echo ready >&"$to" ;;
      figures) printf 'figures\t%s\n' "$figures" | tee -a "$restarts" ;;
      result) printf 'millrace.js\t%s\t%s clients\t%s\n' "$round" "$1" "$figures" | tee -a "$restarts" ;;
    esac
  done
  exec {from}<&- {to}>&-
  wait "$clients" || compat_fail "the clients failed in round $round"
  stop_brokers
}

echo "# $(date -u +%F) consumers: $counts rate=$rate size=$size partitions=${PARTITIONS:-1} $keyed" >>"$results"
for ((round = 1; round <= rounds; round++)); do
  for count in $counts; do
    # shellcheck disable=SC2086  # a list of words
    for system in $(in_turn $systems); do run_system "$count"; done
    [ "${RESTART:-no}" != yes ] || restart_clients "$count"
  done
done
echo
# shellcheck disable=SC2086  # a list of words
$load table "$results"
[ "${RESTART:-no}" != yes ] || $load table "$restarts"
