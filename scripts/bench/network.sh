#!/usr/bin/env bash
# Measures replication over a slow or distant network, with default settings. Each node has a network namespace, and all of them
# end with the script. Needs root, ip, tc, curl, jq, kcat and python3. Each case takes one or two minutes.
#
#   scripts/bench/network.sh [CASE...]     all by default; the exit code is 1 if a case misses its goal
#
# Cases:        distance    one partition, batches of 16 kB, 30 ms, 100 Mbit/s: a follower copies at 0.8 of a plain TCP transfer
#               kafka       the same with Apache Kafka 4.4.0; after "distance", it must not be faster
#               returning   a node returns behind 20 Mbit/s, batches of 1 MB: it stores 0.9 of the carried bytes, no lease lapses,
#                           and writes to a quiet topic take under 1 s
#               new         the same for a fourth node, to which the cluster moves replicas
#               loops       a follower with eight event loops: no thread takes over a third of the loops' CPU time
# Environment:  MILLRACE_JAR (target/millrace.jar)   MILLRACE_JAVA_OPTS   MILLRACE_EVENT_LOOPS
set -euo pipefail
script=$(readlink -f "${BASH_SOURCE[0]}")
root=$(cd "$(dirname "$script")/../.." && pwd)
refuse() { echo "network.sh: $*" >&2; exit 2; }
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "$script"; exit 0 ;; esac
[[ $# -gt 0 ]] || set -- distance kafka returning new loops
work=$root/target/network
kafka_libraries=$root/target/compat/kafka-tools-4.4.0

if [[ $1 != --inside ]]; then
  for tool in ip tc curl jq kcat python3; do command -v "$tool" >/dev/null || refuse "$tool is missing"; done
  for name in "$@"; do
    [[ $name =~ ^(distance|kafka|returning|new|loops)$ ]] || refuse "there is no case '$name'; --help lists them"
  done
  if [[ " $* " = *" kafka "* ]]; then
    CLIENT=network.sh bash -c 'source "$0" && maven_libraries "$@"' "$root/scripts/compat/lib.sh" "$kafka_libraries" \
      org.apache.kafka:kafka-tools:4.4.0 org.apache.kafka:kafka_2.13:4.4.0 org.slf4j:slf4j-nop:1.7.36
  fi
  rm -rf "$work"
  status=0
  for name in "$@"; do
    mkdir -p "$work/$name"
    unshare --net --pid --mount-proc --kill-child "$script" --inside "$name" || status=1
    rm -rf "$work/$name"/kafka-[0-9] "$work/$name"/millrace/data-[0-9]
  done
  exit "$status"
fi

name=$2 work=$work/$2 nodes=3 status=0
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
# shellcheck source=scripts/lib/netlab.sh
source "$root/scripts/lib/netlab.sh"
# shellcheck source=scripts/bench/brokers.sh
source "$root/scripts/bench/brokers.sh"
node_host() { lab_host "$1"; }
node_command() { lab_enter "$1"; }
node_settings() { printf '%s\n' cluster.private.network=true insecure.allow=true; }
bootstrap=$(lab_host 1):$(node_port 1 kafka)
tools=$root/scripts/bench/programs/network.py

now_ms() { date +%s%3N; }
calculate() { awk "BEGIN { printf \"%.2f\", $1 }"; }
http() { lab_on "$1" curl -fsS -m 30 "http://$(lab_host "$1"):$(node_port "$1" http)$2" "${@:3}"; }
client() { lab_on "$LAB_CLIENT" timeout 90 kcat -b "$bootstrap" "$@"; }
partitions() { client -L -J -t "$1" 2>/dev/null | jq -e ".topics[0].partitions | $2"; }
is_in_sync() { partitions "$1" 'length > 0 and all(.isrs | length >= 3)'; }
has_voters() { http 1 /v1/cluster | jq -e '.voters | length == 3'; }
carried() { lab_on "$1" ip -j -s link show e0 | jq '.[0].stats64.rx.bytes'; }
stored() { find "$1" -path '*/bulk-*' -name '*.log' -printf '%s\n' | jq -s 'add // 0'; }
has_more() { (($(stored "$1") > $2)); }

await() {
  local deadline=$((SECONDS + 90))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || refuse "$name: no success of '$*' in 90 s; see $work"
    sleep 0.05
  done
}

# goal TEXT CONDITION: the condition is an expression of awk.
goal() {
  if awk "BEGIN { exit !($2) }"; then echo "$name: $1"; else echo "$name: $1 (MISSES THE GOAL)" && status=1; fi
}

start_cluster() {
  local i
  for i in 1 2 3; do begin_node "$i"; done
  for i in 1 2 3; do await_node "$i" 120; done
  await has_voters
}

create_topic() {
  http 1 "/v1/topics/$1" -H 'Content-Type: application/json' -d "{\"partitions\":$2}" >/dev/null
  await is_in_sync "$1"
}

# produce PARTITION MB [OPTION...]: records of 1 kB, by default in batches of 1 MB.
produce() {
  local records=$work/records
  awk -v count=$(($2 * 1000)) 'BEGIN { while (count--) printf "%0999d\n", 0 }' >"$records"
  client -P -t bulk -p "$1" -X linger.ms=100 "${@:3}" -l "$records" 2>>"$work/kcat.log"
  rm "$records"
}

# limit_link I MBIT: in both directions, with a queue of 20 ms.
limit_link() {
  lab_on sw tc qdisc replace dev "p$1" root tbf rate "$2mbit" burst 128k latency 20ms
  lab_on "$1" tc qdisc replace dev e0 root tbf rate "$2mbit" burst 128k latency 20ms
}

# Puts host 3 behind 30 ms and 100 Mbit/s, and sets tcp_rate. Not by netem, which many kernels lack.
make_distant() {
  lab_on sw sysctl -qew net.ipv6.conf.default.disable_ipv6=1 # A tap would send before the other is up.
  lab_on sw nice -n -10 python3 "$tools" delay 30 &
  lab_on 1 python3 "$tools" send "$(lab_host 1)" &
  await lab_on sw ip link show far
  printf 'link %s\n' 'add br1 up type bridge' 'set near txqueuelen 10000 up' 'set far txqueuelen 10000 up' \
    'set near master br0' 'set far master br1' 'set p3 master br1' | lab_on sw ip -batch -
  limit_link 3 100
  await lab_on 1 sh -c 'ss -Hltn | grep .'
  tcp_rate=$(lab_on 3 python3 "$tools" receive "$(lab_host 1)")
}

# copy_rate DIRECTORY: the bytes a second that host 3 stores, from one append to another about ten seconds later.
copy_rate() {
  local begun before
  produce "$(partitions bulk 'map(select(.leader != 3))[0].partition')" 350 -X acks=1 -X batch.size=16384 || refuse "see $work/kcat.log"
  await has_more "$1" "$(stored "$1")"
  begun=$(now_ms) before=$(stored "$1")
  sleep 10
  await has_more "$1" "$(stored "$1")"
  echo $((($(stored "$1") - before) * 1000 / ($(now_ms) - begun)))
}

beside_tcp() { echo "a follower copies $(calculate "$1 / 1e6") MB/s, $(calculate "$1 / $tcp_rate") of plain TCP's $(calculate "$tcp_rate / 1e6") MB/s"; }

case_distance() {
  make_distant
  start_cluster
  create_topic bulk 3
  rate=$(copy_rate "$(node_data 3)")
  echo "$rate" >"$work/rate"
  goal "$(beside_tcp "$rate")" "$rate >= 0.8 * $tcp_rate"
}

case_kafka() {
  local i on_hosts="s/127\.0\.0\.1:(310([123]))/$LAB_NET.\2:\1/g" condition=1
  make_distant
  kafka_settings=$'num.partitions=3\ndefault.replication.factor=3'
  for i in 1 2 3; do
    kafka_properties "$i" | sed -E "$on_hosts" >"$work/kafka-$i.properties"
    lab_on "$i" java -cp "$kafka_libraries/*" kafka.tools.StorageTool format -t AAAAAAAAQACAAAAAAAAAAQ \
      --initial-controllers "$(kafka_controllers | sed -E "$on_hosts")" -c "$work/kafka-$i.properties" >"$work/kafka-$i.log" 2>&1
    lab_on "$i" java -Xmx1G "${KAFKA_JVM[@]}" -cp "$kafka_libraries/*" kafka.Kafka "$work/kafka-$i.properties" >>"$work/kafka-$i.log" 2>&1 &
  done
  bootstrap=$(lab_host 1):$((kafka_ports + 10))
  await is_in_sync bulk # Asking for the topic creates it.
  rate=$(copy_rate "$work/kafka-3")
  [[ ! -f $work/../distance/rate ]] || condition="$rate <= $(<"$work/../distance/rate")"
  goal "$(beside_tcp "$rate")" "$condition"
}

fill_partitions() { for partition in {0..23}; do produce "$partition" "$1"; done; }

# watch_catch_up I: starts node I behind 20 Mbit/s, and watches it copy for 30 s.
watch_catch_up() {
  local data got kept end begun took i lapsed slowest=0 lapses=0 writes=0
  data=$(node_data "$1")
  limit_link "$1" 20
  begin_node "$1"
  await_node "$1" 120
  await has_more "$data" "$(stored "$data")"
  got=$(carried "$1") kept=$(stored "$data") end=$((SECONDS + 30))
  while ((SECONDS < end)); do
    begun=$(now_ms)
    echo record | client -P -t quiet -p $((writes % 6)) -X acks=all
    took=$(($(now_ms) - begun)) writes=$((writes + 1))
    slowest=$((took > slowest ? took : slowest))
    for ((i = 1; i <= $1; i++)); do
      lapsed=$(http "$i" /metrics | awk '/^millrace_controller_lease_lapsed_seconds/ { print ($NF > 0) }')
      lapses=$((lapses + ${lapsed:?}))
    done
    sleep 0.3
  done
  await has_more "$data" "$(stored "$data")"
  got=$(($(carried "$1") - got)) kept=$(($(stored "$data") - kept))
  goal "the node stores $((kept / 1000000)) of $((got / 1000000)) MB carried, $(calculate "$kept / $got")" "$kept >= 0.9 * $got"
  goal "$lapses of $((writes * $1)) samples show a lapsed lease" "$lapses == 0"
  goal "the slowest of $writes writes to a quiet topic takes $slowest ms" "$slowest < 1000"
  echo "$name: it is in sync for $(partitions quiet "map(select(any(.isrs[]; .id == $1))) | length") of that topic's 6 partitions"
  echo "$name: why topic bulk: $(http 1 '/v1/why?about=topic%20bulk' | jq -r '[.. | .text? // empty][0]')"
}

case_returning() {
  start_cluster
  create_topic quiet 6
  create_topic bulk 24
  fill_partitions 1
  stop_node 3
  fill_partitions 6
  watch_catch_up 3
}

case_new() {
  start_cluster
  create_topic quiet 6
  create_topic bulk 24
  fill_partitions 8
  watch_catch_up 4
}

# The CPU ticks of each event loop of node 3. They read, check and append the records.
loop_ticks() { { cat /proc/"$(node_pid 3)"/task/*/stat 2>/dev/null || :; } | awk '$2 ~ /eventloo/ { print $1, $14 + $15 }' | sort; }

case_loops() {
  local followed partition writers busiest all
  export MILLRACE_EVENT_LOOPS=8 MILLRACE_JAVA_OPTS="-Xmx512m ${MILLRACE_JAVA_OPTS:-}"
  start_cluster
  create_topic bulk 48
  followed=$(partitions bulk '.[] | select(.leader != 3) | .partition')
  awk 'BEGIN { for (i = 0; i < 10000; i++) printf "%0999d\n", 0 }' >"$work/records"
  for _ in warm-up measured; do
    loop_ticks >"$work/ticks"
    writers=()
    for partition in $followed; do
      client -P -t bulk -p "$partition" -X acks=all -X max.in.flight=1 -l "$work/records" &
      writers+=("$!")
    done
    for writer in "${writers[@]}"; do wait "$writer"; done
  done
  read -r busiest all < <(loop_ticks | join "$work/ticks" - | awk '{ t = $3 - $2; all += t; if (t > most) most = t } END { print most, all }')
  goal "the busiest thread takes $(calculate "$busiest / $all") of the loops' $((all * 10)) ms for $((${#writers[@]} * 10)) MB" "3 * $busiest <= $all"
}

lab_up 4
"case_$name"
((status == 0))
