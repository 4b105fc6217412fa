#!/usr/bin/env bash
# From nothing to a running stream: builds the jar if it is missing or old, starts a broker, sends 20,000 flights by TCP while a
# WebSocket consumer reads them as they arrive, and compares every byte. The broker keeps running.
#   scripts/quickstart.sh          start, or show what is running already
#   scripts/quickstart.sh --stop   stop that broker; its data stays in millrace-data
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."

readonly DATA=millrace-data TOPIC=quickstart
# The broker's log, and its own copy of the jar. They are outside target/, where a build may replace or delete them.
readonly LOG=millrace-quickstart/broker.log JAR=millrace-quickstart/millrace.jar

# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
# shellcheck source=scripts/lib/processes.sh
source scripts/lib/processes.sh

say() { printf '%s\n' "$*"; }

build_if_needed() {
  if [ -f target/millrace.jar ] && [ -z "$(find src/main pom.xml -newer target/millrace.jar -type f | head -1)" ]; then
    return
  fi
  say "Building target/millrace.jar (about a minute on two cores, and longer if Maven has to download dependencies) ..."
  # The build has one thread, so other cores can collect and compile for it. With less inlining, its code is compiled sooner.
  local options='-XX:InitialRAMPercentage=6 -XX:NewRatio=1 -XX:Tier4InvocationThreshold=30000 -XX:FreqInlineSize=100'
  # The compiler's trees live until its end, so they are copied only once, and loading classes causes no full collection.
  options+=' -XX:MaxTenuringThreshold=0 -XX:MetaspaceSize=128m'
  [[ ${MAVEN_OPTS:-}${JAVA_TOOL_OPTIONS:-} == *+Use*GC* ]] || options+=' -XX:+UseParallelGC'
  if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then options+=' -XX:+UseTransparentHugePages'; fi
  # shellcheck disable=SC2086  # MAVEN_FLAGS is a list of words
  MAVEN_OPTS="$options ${MAVEN_OPTS:-}" mvn -B -q ${MAVEN_FLAGS:-} -Pquick package ||
    fail "the build failed; its messages are above."
}

# broker_pid: the process of the broker that runs on $DATA, or nothing. The broker writes it into the file that it locks.
broker_pid() {
  local pid
  pid=$(cat "$DATA/.lock" 2>/dev/null) || return 0
  if [[ -n $pid && $(command_of "$pid") == *millrace*serve* ]]; then echo "$pid"; fi
}

stop_broker() {
  local pid
  pid=$(broker_pid)
  [ -n "$pid" ] || { say "No broker is running on $DATA."; return; }
  kill "$pid"
  while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
  say "Stopped. Its data is in $DATA: 'scripts/millrace serve' starts it again, and 'rm -r $DATA' deletes the data."
}

# port_or_any PORT: PORT if nobody listens there, else 0, which is any free one.
port_or_any() {
  if (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; then echo 0; else echo "$1"; fi
}

# read_addresses: tcp, http and kafka, as the broker has said them; fails if it has not.
read_addresses() {
  local ready
  ready=$(grep -o 'ready: tcp .*' "$LOG" 2>/dev/null | tail -n 1) || return 1
  tcp=$(sed -n 's/^ready: tcp \([^, ]*\).*/\1/p' <<<"$ready")
  http=$(sed -n 's/.*, http \([^, ]*\).*/\1/p' <<<"$ready")
  kafka=$(sed -n 's/.*, kafka \([^, ]*\).*/\1/p' <<<"$ready")
  [ -n "$tcp" ]
}

start_broker() {
  local deadline=$((SECONDS + 60)) broker
  mkdir -p "${LOG%/*}"
  cp "${MILLRACE_JAR:-target/millrace.jar}" "$JAR"
  : >"$LOG"
  MILLRACE_JAR=$PWD/$JAR nohup scripts/millrace serve --data "$DATA" --set "tcp.port=$(port_or_any 7070)" --set "http.port=$(port_or_any 8080)" \
    --set "kafka.port=$(port_or_any 9092)" >"$LOG" 2>&1 </dev/null &
  broker=$!
  until read_addresses; do
    kill -0 "$broker" 2>/dev/null || fail "the broker did not start: $(tail -n 3 "$LOG")"
    [ "$SECONDS" -lt "$deadline" ] || fail "the broker is not ready after 60 s: $(tail -n 3 "$LOG")"
    sleep 0.1
  done
}

# Lines grouped by airport, in order within each airport: equal for two files exactly if no byte and no order per key differs.
by_airport() { awk -F'"origin":"' '{ split($2, rest, "\""); print rest[1] "\t" $0 }' "$1" | LC_ALL=C sort -s -t "$(printf '\t')" -k1,1 | cut -f2-; }

# stream_flights: through a topic of its own, made anew each time.
stream_flights() {
  local count started took consumer
  gunzip -c data/flights.ndjson.gz >"$work/sent.ndjson"
  count=$(($(wc -l <"$work/sent.ndjson")))
  # The clients end before the second compiler has paid for itself.
  local -x MILLRACE_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${MILLRACE_JAVA_OPTS:-}"
  [ "$has_data" = no ] || scripts/millrace topic delete "$TOPIC" -b "$tcp" >/dev/null 2>&1 || :
  scripts/millrace topic create "$TOPIC" --partitions 6 -b "$tcp" >/dev/null
  say "2. Topic '$TOPIC' with 6 partitions is there."

  scripts/millrace consume "$TOPIC" --via websocket -b "$http" --from earliest --follow --property reconnect.timeout.ms=10000 --max "$count" --format raw >"$work/read.ndjson" 2>"$work/consumer.log" &
  consumer=$!
  started=$SECONDS
  scripts/millrace produce "$TOPIC" --key-field origin --acks all -b "$tcp" "$work/sent.ndjson" >"$work/producer.log" 2>&1 \
    || { kill "$consumer"; fail "the producer failed: $(cat "$work/producer.log")"; }
  say "3. Sent $count flights by TCP, keyed by airport, every one acknowledged. A WebSocket consumer was reading meanwhile."

  wait "$consumer" || fail "the consumer failed: $(cat "$work/consumer.log")"
  took=$((SECONDS - started + 1))
  by_airport "$work/sent.ndjson" >"$work/sent.sorted"
  by_airport "$work/read.ndjson" >"$work/read.sorted"
  cmp "$work/sent.sorted" "$work/read.sorted" || fail "what came back differs from what was sent"
  say "4. All $count came back ($(($(wc -c <"$work/read.ndjson"))) bytes, equal byte for byte, in order per airport), within $took s, two Java starts included."
}

# say_how_to_go_on: what to type next; with the address only where it is not the one that commands try by themselves.
say_how_to_go_on() {
  local address=
  [ "$tcp" = 127.0.0.1:7070 ] || address=" -b $tcp"
  say ""
  say "The broker keeps running (process $(broker_pid), log in $LOG). Try:"
  printf '  %-50s %s\n' "http://$http/" 'in a browser: the topics, live' \
    "scripts/millrace consume $TOPIC --max 3$address" 'from a terminal' \
    "kcat -b $kafka -L" 'or any other Kafka client' \
    'scripts/quickstart.sh --stop' 'when you have seen enough'
}

case "${1:-}" in
  "" | --keep) ;; # --keep is what happens anyway
  --stop)
    stop_broker
    exit
    ;;
  *)
    sed -n '2,5p' "$0" | cut -c3-
    exit 2
    ;;
esac

if [ -n "$(broker_pid)" ]; then
  read_addresses || fail "another broker runs on $DATA already (process $(broker_pid)); use that one"
  say "It is running already: TCP on $tcp, HTTP and WebSocket on $http, Kafka on $kafka."
  say_how_to_go_on
  exit
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
version=$(java_version)
[[ ${version:-0} -ge $REQUIRED_JAVA ]] ||
  fail "a JDK $REQUIRED_JAVA or newer is needed, this is ${version:-none}. Install one (Debian 13: apt-get install openjdk-25-jdk-headless) or set JAVA_HOME."
build_if_needed
has_data=no
[ ! -d "$DATA" ] || has_data=yes
start_broker
say "1. A broker runs: TCP on $tcp, HTTP and WebSocket on $http, Kafka on $kafka, data in $DATA"
stream_flights
say_how_to_go_on
