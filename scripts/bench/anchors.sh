#!/usr/bin/env bash
# Measures Apache Kafka 4.4.0, this build, RabbitMQ's streams (Debian's rabbitmq-server, which is installed if it is not there) and the least that
# any log server needs on this machine, in turn. Nothing else should run meanwhile; about six minutes a round.
#
#   scripts/bench/anchors.sh
#
# Cases:        P1, C1 and P5 of versus-kafka.sh, after a million records that do not count. A RabbitMQ client writes and reads at its defaults; it has no P5.
# least:        a program in C whose server has one thread: it appends what it gets to a file and sends files, and does nothing else
# Figures:      as in versus-kafka.sh
# Environment:  SYSTEMS (kafka millrace rabbitmq least)   ROUNDS (5)   SCALE (1: of the record counts)   RESULTS (target/anchors/results.tsv)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

nodes=1
rounds=${ROUNDS:-5}
scale=${SCALE:-1}
systems=${SYSTEMS:-kafka millrace rabbitmq least}
work=$root/target/anchors
results=${RESULTS:-$work/results.tsv}
# shellcheck source=scripts/lib/prerequisites.sh
source "$root/scripts/lib/prerequisites.sh"
command -v gcc >/dev/null || install_or_fail gcc gcc
[[ $systems != *rabbitmq* ]] || [[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ]] || install_or_fail rabbitmq-server rabbitmq-server
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
# shellcheck source=scripts/bench/cases.sh
source "$root/scripts/bench/cases.sh"

LEAST_PORT=30011
RABBITMQ_PORT=30012 # And the next three.
gcc -O2 -o "$work/least-server" "$root/scripts/bench/anchors/least-server.c"
if [[ $systems == *rabbitmq* ]]; then
  rabbit_libraries=$root/target/compat/rabbitmq-stream-1.13.2
  maven_libraries "$rabbit_libraries" com.rabbitmq:stream-client:1.13.2 org.slf4j:slf4j-nop:1.7.36
  javac -cp "$rabbit_libraries/*" -d "$work/classes" "$root/scripts/bench/anchors/RabbitStream.java"
fi

# simple CASE RECORDS COMMAND...: of a client that prints "RESULT records/s".
simple() {
  local name=$1 count=$2 rate
  shift 2
  heat 2.4
  measured "$@"
  cool
  rate=$(result)
  row "$name" "$(calculate "$cpu / ($count * 1024 / 1e9)")" "$rate" "$(calculate "$rate * 1024 / 1e6")" - - - -
}

start_rabbitmq() {
  local home=$work/rabbitmq
  rm -rf "$home"
  mkdir -p "$home"
  echo '[rabbitmq_stream].' >"$home/plugins"
  cat >"$home/rabbitmq.conf" <<END
listeners.tcp.1 = 127.0.0.1:$((RABBITMQ_PORT + 1))
stream.listeners.tcp.1 = 127.0.0.1:$RABBITMQ_PORT
END
  # Else the node starts one, which stays.
  epmd -address 127.0.0.1 -port "$((RABBITMQ_PORT + 3))" >"$home/epmd" 2>&1 </dev/null &
  pids[2]=$!
  disown "$!"
  HOME=$home RABBITMQ_NODENAME=anchor@localhost RABBITMQ_MNESIA_BASE=$home/data RABBITMQ_LOG_BASE=$home RABBITMQ_ENABLED_PLUGINS_FILE=$home/plugins \
    RABBITMQ_CONFIG_FILE=$home/rabbitmq.conf RABBITMQ_PID_FILE=$home/pid RABBITMQ_DIST_PORT=$((RABBITMQ_PORT + 2)) ERL_EPMD_PORT=$((RABBITMQ_PORT + 3)) \
    ERL_EPMD_ADDRESS=127.0.0.1 /usr/lib/rabbitmq/bin/rabbitmq-server >"$home/out" 2>&1 </dev/null &
  disown "$!"
  await_line 'completed with' "$home/out" 60
  pids[1]=$(cat "$home/pid")
}
run_rabbitmq() {
  local records stream=(java -XX:+UseG1GC -Xmx512m -cp "$work/classes:$rabbit_libraries/*" RabbitStream)
  records=$(records 1500000)
  "${stream[@]}" write "$RABBITMQ_PORT" warm-up "$(records 1000000)" 1024 >/dev/null
  simple P1 "$records" "${stream[@]}" write "$RABBITMQ_PORT" p1 "$records" 1024
  simple C1 "$records" "${stream[@]}" read "$RABBITMQ_PORT" p1 "$records" 1024
}

start_least() {
  rm -f "$work/least.log"
  "$work/least-server" serve "$LEAST_PORT" "$work/least" >"$work/least.log" 2>&1 </dev/null &
  pids[1]=$!
  disown "$!"
  await_line READY "$work/least.log" 60
}
# timed RECORDS COMMAND...: prints the rate of a command that does not.
timed() {
  local count=$1 begun
  shift
  begun=$(date +%s%N)
  "$@"
  echo "RESULT $(calculate "$count / (($(date +%s%N) - $begun) / 1e9)")"
}
run_least() {
  local records batches
  records=$(records 1500000)
  batches=$((records / 15))
  simple P1 "$records" timed "$records" "$work/least-server" write "$LEAST_PORT" 15360 "$batches" 5
  simple C1 "$records" timed "$records" "$work/least-server" read "$LEAST_PORT" 1024000 "$((records / 1000))"
  records=$(records 80000)
  simple P5 "$records" timed "$records" "$work/least-server" write "$LEAST_PORT" 1024 "$records" 1
}

run_system() {
  "start_$system"
  sleep 4
  case $system in
    kafka | millrace) for each in W0 P1 C1 P5; do run_case "$each"; done ;;
    *) "run_$system" ;;
  esac
  stop_brokers
  rm -rf "$work/rabbitmq" "$work/least"
}

echo "# $(date -u +%F) scale=$scale" >>"$results"
for ((round = 1; round <= rounds; round++)); do
  # shellcheck disable=SC2086  # a list of words
  for system in $(in_turn $systems); do run_system; done
done
echo
# shellcheck disable=SC2086  # a list of words
$load table "$results"
