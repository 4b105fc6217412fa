#!/usr/bin/env bash
# Measures old records, returning nodes and compaction beside Apache Kafka 4.4.0. Needs Linux, openssl and 60 GB of disk.
#
#   scripts/bench/backlogs.sh [CASE...]      by default, all cases that do not need root
#
#   cold              a consumer reads one partition of 3 GB, which is over a minute old and not in the page cache
#   cold-many[-tls]   the same with 500 partitions, and batches of 16 kB
#   cold-wide[-tls]   the same with 200 partitions, and batches of 1 MB
#   min-bytes         the one partition with fetch.min.bytes=1048576, from the page cache
#   by-time           a search by timestamp in each of the 200 partitions
#   restart-kill      the start after a kill with 10 GB stored, until every partition answers
#   catch-up          one of three nodes returns, and copies the 5 GB that it has missed in 300 partitions
#   reconnect[-idle]  the same with 1 GB and warm JVMs: the node is cut off, not restarted; -idle has no quiet client; needs root, ip, nft
#   compact           10 million keys, each twice; then the log's size during four intervals of steady updates; one round
#   rolling           Millrace only: three nodes with 300 partitions take half of their highest write rate; in round N, node N
#                     is down for two minutes
#
# Both systems have 1 GB of heap, G1 and huge pages, but in catch-up Millrace starts through its launcher, with that one's options.
# The brokers stay up across rounds, and round 0 warms them up. The idle system
# is not paused, because its nodes would fence each other when they continue. A quiet client writes beside each load.
# A ratio is Millrace's figure divided by Kafka's: above 1 is better for MB/s, and worse for all others.
#
# Environment:  ROUNDS (3)   SYSTEMS ("kafka millrace")   MILLRACE_JAR (target/millrace.jar)   RESULTS (target/backlogs/results.tsv)
#               SCALE (1; multiplies the sizes and the durations of rolling; at least 0.05)   AGE_SECONDS (61, before records are read)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
fail() { echo "backlogs.sh: $*" >&2; exit 1; }
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

# among WORDS CHOSEN: those of the words that are chosen.
among() {
  local word
  for word in $1; do [[ " $2 " != *" $word "* ]] || printf '%s ' "$word"; done
}
read_cases='cold min-bytes cold-many cold-many-tls cold-wide cold-wide-tls by-time'
reconnect_cases='reconnect reconnect-idle'
default_cases="$read_cases restart-kill catch-up compact rolling"
all_cases="$default_cases $reconnect_cases"
cases=${*:-$default_cases}
for name in $cases; do [[ -n $(among "$name" "$all_cases") ]] || fail "unknown case $name; choose from: $all_cases"; done
for name in ${SYSTEMS:-}; do [[ $name = kafka || $name = millrace ]] || fail "unknown system $name; choose kafka or millrace"; done
read -ra systems <<<"$(among 'kafka millrace' "${SYSTEMS:-kafka millrace}")"
# Only Millrace treats old records differently, so its records age while Kafka is filled.
fill_order=$(among 'millrace kafka' "${systems[*]}")
rounds=${ROUNDS:-3}
wants() { [[ -n $(among "$1" "$cases") ]]; }

jar=${MILLRACE_JAR:-$root/target/millrace.jar}
[[ -f $jar ]] || fail "$jar is missing; build it with: mvn -q -Pquick package"
# The packet filter stays in a network namespace of this script. Kafka cannot be downloaded from there.
if wants "$reconnect_cases"; then
  if [[ ${BACKLOGS_ISOLATED_PID:-} != "$$" ]]; then
    { command -v ip && unshare --net nft list tables; } >/dev/null || fail 'the reconnect cases need root, ip and nft'
    CLIENT=backlogs.sh bash -c 'source "$0/compat/lib.sh" && source "$0/bench/kafka-libraries.sh"' "$root/scripts"
    BACKLOGS_ISOLATED_PID=$$ exec unshare --net "$BASH" "${BASH_SOURCE[0]}" "$@"
  fi
  ip link set lo up
fi
work=$root/target/backlogs
results=${RESULTS:-$work/results.tsv}
mkdir -p "$work"
export MILLRACE_JAR=$jar
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
javac -proc:none -cp "$kafka_libraries/*" -d "$work/classes" "$root"/src/test/java/io/millrace/backlog/*.java
tls=$work
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$tls/key.pem" -out "$tls/certificate.pem" 2>"$work/err" || fail "openssl: $(<"$work/err")"

node_program() {
  [[ ${launcher:-no} = no ]] || { echo "$root/scripts/millrace" && return; }
  printf '%s\n' java -Xms1G -Xmx1G -XX:+UseG1GC -XX:+UseTransparentHugePages -XX:+ExplicitGCInvokesConcurrent \
    -XX:+ExitOnOutOfMemoryError -Dvertx.disableDnsResolver=true -jar "$MILLRACE_JAR"
}
# Without the trash, a deleted topic frees the disk at once.
node_settings() {
  printf '%s\n' "listeners=PLAINTEXT://127.0.0.1:$(node_port "$1" kafka),SSL://127.0.0.1:$((millrace_ports + 10 * $1 + 5))" \
    "tls.certificate.file=$tls/certificate.pem" "tls.key.file=$tls/key.pem" log.trash.ms=0 "${millrace_setting:-}"
}

coproc CLIENTS {
  exec java -Xms2g -Xmx3g -XX:+UseParallelGC -XX:+UseTransparentHugePages -Dlog4j2.level=OFF -cp "$work/classes:$kafka_libraries/*" \
    io.millrace.backlog.BacklogBenchmark "$results" "$tls/certificate.pem" "${SCALE:-1}" 2>"$work/clients.log"
}
round=0
declare -A running=() # The pids by system and node, such as kafka-1.

# step NAME ARGUMENT...: a step of BacklogBenchmark.java with the present system.
step() {
  local line IFS=$'\t'
  printf '%s\t%s\t%s\n' "$system" "$round" "$*" >&"${CLIENTS[1]}"
  while read -r line <&"${CLIENTS[0]}"; do
    [[ $line != 'done' ]] || return 0
    echo "$line"
  done
  fail "$system: $1 has failed; see $work/clients.log: $(grep -E '^(Exception|Caused by)' "$work/clients.log")"
}

# kill_brokers: a clean stop of a whole cluster would wait for its time limits.
kill_brokers() {
  pids=("${running[@]}")
  running=()
  kill -KILL "${pids[@]}" 2>/dev/null || :
  cp "$NODES_DIR"/*.log "$work" 2>/dev/null || :
  stop_brokers
}
trap 'kill "${CLIENTS_PID:-}" 2>/dev/null || :; kill_brokers; finish' EXIT

data_of() { if [[ $system = kafka ]]; then echo "$work/kafka-$1"; else node_data "$1"; fi; }

first_port() { if [[ $system = kafka ]]; then echo $((kafka_ports + 10 * $1)); else node_port "$1" tcp; fi; }

# All nodes share an address. The packet filter tells them apart by a group id, which is the number of their first port.
node_command() {
  printf '%s\n' setpriv --pdeathsig KILL
  if wants "$reconnect_cases"; then printf '%s\n' --keep-groups "--regid=$(first_port "$1")"; fi
}

# cut_off I: resets a node's connections, until reconnect. After dropped packets, TCP's backoff would delay some of them.
cut_off() {
  local port
  port=$(first_port "$1")
  nft -f - <<END
table inet $system {
  chain output {
    type filter hook output priority 0
    tcp flags rst accept
    meta skgid $port meta l4proto tcp reject with tcp reset
    tcp dport $port-$((port + 9)) reject with tcp reset
  }
}
END
}
reconnect() { nft delete table inet "$system"; }

# launch I: starts a node, and does not wait.
launch() {
  local wrapper
  mapfile -t wrapper < <(node_command "$1")
  if [[ $system = kafka ]]; then run_kafka "$1" "${wrapper[@]}"; else begin_node "$1"; fi
  running[$system-$1]=$!
}

# halt I SIGNAL
halt() {
  kill "-$2" "${running[$system-$1]}"
  tail --pid="${running[$system-$1]}" -s 0.1 -f /dev/null
  unset "running[$system-$1]"
}

name_processes() {
  local i all=()
  for ((i = 1; i <= nodes; i++)); do all+=("${running[$system-$i]}"); done
  step processes "${all[@]}"
}

start_system() {
  local i
  if [[ $system = kafka ]]; then kafka_settings=min.insync.replicas=$(((nodes + 1) / 2))$'\n'log.segment.delete.delay.ms=0 format_kafka; else rm -rf "$NODES_DIR"; fi
  for ((i = 1; i <= nodes; i++)); do launch "$i"; done
  if [[ $system = kafka ]]; then
    step connect "$(addresses "$kafka_ports")" "$(addresses $((kafka_ports + 2)))"
  else
    for ((i = 1; i <= nodes; i++)); do await_node "$i" 120; done
    step connect "$(addresses $((millrace_ports + 2)))" "$(addresses $((millrace_ports + 5)))"
  fi
  name_processes
}

stop_systems() {
  local system
  for system in "$@"; do step disconnect; done
  kill_brokers
}

# evict TOPIC: takes the segments of the topics that match out of the page cache.
evict() {
  local i
  sync -f "$work"
  for ((i = 1; i <= nodes; i++)); do
    find "$(data_of "$i")" -ignore_readdir_race -path "*/$1-*/*.log" -size +500k -exec dd 'if={}' iflag=nocache count=0 status=none ';'
  done
}

fill() {
  step fill "$1"
  sync -f "$work"
  [[ $system = kafka ]] || aged_at=$((SECONDS + ${AGE_SECONDS:-61}))
}
await_age() { [[ $system = kafka ]] || sleep $((aged_at > SECONDS ? aged_at - SECONDS : 0)); }

topics_of() {
  case $1 in
    cold | min-bytes) echo deep ;;
    cold-many*) echo many ;;
    cold-wide* | by-time) echo wide ;;
    restart-kill) echo deep many wide rest ;;
  esac
}

measure_read() {
  local topic
  topic=$(topics_of "$1")
  await_age
  [[ $1 != by-time || $round != 0 ]] || step find-times "$topic"
  if [[ $1 = min-bytes ]]; then cat "$(data_of 1)/$topic-0"/*.log >/dev/null; else evict "$topic"; fi
  if [[ $1 = by-time ]]; then step by-time; else step read "$1" "$topic"; fi
}

measure_restart() {
  local begun
  halt 1 KILL
  evict '*'
  begun=$(date +%s%3N)
  launch 1
  step restart-kill "$begun"
}

measure_one_node() {
  local nodes=1 name topic needed=
  for name in $cases; do needed+=" $(topics_of "$name")"; done
  for system in $fill_order; do
    start_system
    for topic in $(among 'deep many wide rest' "$needed"); do
      step create "$topic"
      fill "$topic"
    done
  done
  for ((round = 0; round <= rounds; round++)); do
    for name in $(among "$read_cases" "$cases"); do
      for system in $(in_turn "${systems[@]}"); do measure_read "$name"; done
    done
  done
  if wants restart-kill; then
    for ((round = 1; round <= rounds; round++)); do
      for system in $(in_turn "${systems[@]}"); do measure_restart; done
    done
  fi
  stop_systems "${systems[@]}"
}

# The leaders warm up while they are filled. Kafka goes first in each round, while Millrace's records age.
measure_catch_up() {
  local nodes=3 launcher=yes
  for system in $fill_order; do start_system; done
  for ((round = 1; round <= rounds; round++)); do
    for system in $fill_order; do
      [[ $round -eq 1 ]] || step delete missed
      step create missed
      halt 3 TERM
      fill missed
    done
    for system in "${systems[@]}"; do
      await_age
      evict missed
      launch 3
      name_processes
      step catch-up "$(data_of 3)"
    done
  done
  stop_systems "${systems[@]}"
}

measure_reconnect() {
  for system in $fill_order; do cut_off 3; done
  for system in $fill_order; do
    step await-absence 3
    fill gap
  done
  for system in "${systems[@]}"; do
    evict gap
    reconnect
    step "$1" "$(data_of 3)" "$(data_of 1)"
  done
}

# With a small cache, Millrace reads and verifies the records as old ones, so no round waits for them to age.
measure_reconnects() {
  local nodes=3 round=0 name millrace_setting=log.hot.bytes=16777216
  for system in $fill_order; do
    start_system
    step create gap
  done
  measure_reconnect reconnect
  for ((round = 1; round <= rounds; round++)); do
    for name in $(among "$reconnect_cases" "$cases"); do measure_reconnect "$name"; done
  done
  stop_systems "${systems[@]}"
}

measure_compaction() {
  local nodes=1 round=1
  for system in "${systems[@]}"; do
    start_system
    step compact
    stop_systems "$system"
  done
}

measure_rolling() {
  local nodes=3 round=1 system=millrace
  start_system
  step find-rate "$work"
  for ((round = 1; round <= rounds && round <= nodes; round++)); do
    step begin-writes
    halt "$round" TERM
    step stay-down
    launch "$round"
    step rejoin
  done
  stop_systems millrace
}

if wants "$read_cases restart-kill"; then measure_one_node; fi
if wants catch-up; then measure_catch_up; fi
if wants "$reconnect_cases"; then measure_reconnects; fi
if wants compact; then measure_compaction; fi
if wants rolling && [[ $fill_order = millrace* ]]; then measure_rolling; fi
echo
$load table "$results"
