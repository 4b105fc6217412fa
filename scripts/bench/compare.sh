#!/usr/bin/env bash
# Compares two builds, or Apache Kafka 4.4.0 and a build, as warm brokers under a paced load: Kafka's Java clients, records of 1 KiB with
# keys, idempotent, acks=all, read by one group. Writes tables of the brokers' CPU time, latencies and memory, with SECOND divided by FIRST.
#
#   scripts/bench/compare.sh FIRST SECOND [CASE...]     each is a jar or "kafka"; the first five cases by default, about nine minutes for two jars
#
# Cases:        12-partitions        20,000 records/s
#               12-partitions-tuned  the same with batches of 128 KiB and the system's socket buffers in the clients
#               12-partitions-tls    the first with TLS
#               1000-partitions      5,000 records/s
#               3-replicas           5,000 records/s to 12 partitions on three nodes
#               lz4                  30,000 records/s of 200 B of varied JSON to 12 partitions, compressed by the producer
#               no-linger            1,000 such records/s without compression, each sent at once (linger.ms=0)
#               lone-record          100 such records/s to 12 partitions on three nodes, so that each is replicated alone
#               8-loops              5,000 records/s to 200 partitions; FIRST has one event loop, and SECOND eight. Name one jar twice
#               fsync                5,000 records/s to 200 partitions; SECOND syncs before each acknowledgement. Name one jar twice
#               5000-quiet           5,000 records/s to 10 partitions; of SECOND, the consumer also reads 5,000 partitions without
#                                    records. Name one jar twice to see what they cost
#               consume              one consumer reads one partition as fast as it can, again and again; 15 s of warm-up
#               million              a million records of 100 B a second without keys to 2 partitions, in large batches; always in turn.
#                                    A jar gets them from its own client (bench end-to-end)
# Environment:  WARM_UP_SECONDS (40; 70 for 3-replicas, 80 for 200 partitions, 20 for a million)   MEASURED_SECONDS (20; 60 for a million)   RATE (the case's records/s)
#               LONGEST_WARM_UP_SECONDS (300 beside Kafka, else none): the warm-up goes on until the JIT compilers take under 5 % of the CPU time
#               TOGETHER (yes: both run at the same time, so that the machine's noise falls on both; no, as always with Kafka: in turn)
#               ROUNDS (1 together, 3 in turn; the tables show the median and the range)   RESULTS (target/compare/results.tsv)
#               FRESH (no: the rounds of a paced case share brokers and warm-up; yes: each round starts them anew)
#
# A side that is more than a second behind does not sustain the rate, and its round stays out of the tables: lower RATE then.
# On a machine that is fully busy, clients send larger batches, which cost less: then use TOGETHER=no for figures that are to stand alone.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
usage() { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; }
refuse() { echo "compare.sh: $*" >&2; exit 2; }
case ${1:-} in -h | --help) usage; exit 0 ;; esac
[[ $# -ge 2 ]] || { usage >&2; exit 2; }

work=$root/target/compare
results=${RESULTS:-$work/results.tsv}
sides=("$1" "$2")
shift 2
cases=${*:-12-partitions 12-partitions-tuned 12-partitions-tls 1000-partitions 3-replicas}
together=${TOGETHER:-yes}
longest_warm_up=${LONGEST_WARM_UP_SECONDS:-0}
[[ ${sides[0]} != kafka && ${sides[1]} != kafka ]] || together=no longest_warm_up=${LONGEST_WARM_UP_SECONDS:-300}
rounds=${ROUNDS:-$([[ $together = yes ]] && echo 1 || echo 3)}

# choose_case CASE: sets what the brokers and the load read.
choose_case() {
  nodes=1 partitions=12 quiet=0 rate=5000 size=1024 keys=100000 warm_up=40 seconds=20 tls='' values=
  loops_of=("${MILLRACE_EVENT_LOOPS:-0}" "${MILLRACE_EVENT_LOOPS:-0}") flush_of=('' '')
  export CLIENT_CONFIG=
  case $1 in
    12-partitions) rate=20000 ;;
    12-partitions-tuned) rate=20000 CLIENT_CONFIG=$work/tuned.properties ;;
    12-partitions-tls) rate=20000 tls=$work CLIENT_CONFIG=$work/client.properties ;;
    1000-partitions) partitions=1000 ;;
    3-replicas) nodes=3 warm_up=70 ;;
    lz4) rate=30000 size=200 values=$work/values.json CLIENT_CONFIG=$work/lz4.properties ;;
    no-linger) rate=1000 size=200 values=$work/values.json CLIENT_CONFIG=$work/no-linger.properties ;;
    lone-record) nodes=3 rate=100 size=200 values=$work/values.json CLIENT_CONFIG=$work/no-linger.properties ;;
    8-loops) partitions=200 loops_of=(1 8) warm_up=80 ;;
    fsync) partitions=200 flush_of=(async ack) warm_up=80 ;;
    5000-quiet) partitions=10 quiet=5000 ;;
    consume) partitions=1 warm_up=15 ;;
    million) partitions=2 rate=1000000 size=100 keys=0 warm_up=20 seconds=60 CLIENT_CONFIG=$work/million.properties ;;
    *) refuse "there is no case '$1'; --help lists them" ;;
  esac
  rate=${RATE:-$rate}
  warm_up=${WARM_UP_SECONDS:-$warm_up}
  seconds=${MEASURED_SECONDS:-$seconds}
  longest=$warm_up
  [[ $1 = million || $1 = consume ]] || longest=$((longest_warm_up > warm_up ? longest_warm_up : warm_up))
}
for name in $cases; do choose_case "$name"; done

# Copies, so that a build meanwhile changes nothing, and neither side has a class archive.
mkdir -p "$work"
names=()
for side in 0 1; do
  names[side]=$(basename "${sides[side]}" .jar)
  [[ ${sides[side]} != kafka ]] || continue
  [[ -f ${sides[side]} ]] || refuse "'${sides[side]}' is neither a jar nor \"kafka\""
  export MILLRACE_JAR=$work/$side.jar
  cp "${sides[side]}" "$MILLRACE_JAR"
done
[[ ${names[0]} != "${names[1]}" ]] || names=(first second)

# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$work/key.pem" -out "$work/certificate.pem" 2>"$work/err" || refuse "openssl made no certificate: $(<"$work/err")"
printf '%s\n' security.protocol=SSL ssl.truststore.type=PEM "ssl.truststore.location=$work/certificate.pem" >"$work/client.properties"

printf '%s\n' batch.size=131072 receive.buffer.bytes=-1 send.buffer.bytes=-1 >"$work/tuned.properties"
printf '%s\n' batch.size=262144 linger.ms=10 max.poll.records=10000 receive.buffer.bytes=-1 send.buffer.bytes=-1 >"$work/million.properties"
echo compression.type=lz4 >"$work/lz4.properties"
echo linger.ms=0 >"$work/no-linger.properties"
gunzip -c "$root/data/flights.ndjson.gz" >"$work/values.json"

# start_side SIDE: its brokers and topics; sets pids and bootstrap.
start_side() {
  local flush=${flush_of[$1]}
  local -x MILLRACE_EVENT_LOOPS=${loops_of[$1]}
  pids=()
  if [[ ${sides[$1]} = kafka ]]; then
    start_kafka
  else
    MILLRACE_JAR=$work/$1.jar NODES_DIR=$work/millrace-$1 millrace_ports=$((32000 + 100 * $1))
    start_millrace
  fi
  [[ $quiet -eq 0 ]] || create_topic quiet $(($1 == 0 ? 1 : quiet))
  create_topic busy "$partitions"
}

create_topic() { $client -XX:TieredStopAtLevel=1 Load create "$bootstrap" "$1" "$2" "$nodes"; }

# figures CASE FIGURE...: a line of the results, for the side in $side.
figures() {
  local IFS=$'\t'
  printf '%s\n' "${names[side]}$IFS$round$IFS$*" >>"$results"
}

# report CASE LINE: the figures of the side in $side, whose brokers are in $pids, from its line of the load.
report() {
  local cpu without_compiler reached p50 p99 busy warmed behind memory
  read -r cpu without_compiler reached p50 p99 _ busy warmed behind _ <<<"$2"
  if awk "BEGIN { exit !(${behind:-0} > 1) }"; then
    echo "round $round, $1, ${names[side]}: $behind s behind at $reached records/s, so the rate was not sustained; $busy of the machine was busy"
    return
  fi
  memory=$(broker_mb)
  figures "$1" "$cpu" "$without_compiler" "$p50" "$p99" "$memory" "$reached" "${warmed:-$warm_up}"
  echo "round $round, $1, ${names[side]}: $cpu CPU s/GB ($without_compiler without the compiler), p50 $p50 ms, p99 $p99 ms, $memory MB, $reached records/s; $busy of the machine was busy"
}

# own_client: the load by the client of the jar whose broker runs; prints a line like that of Load.
own_client() {
  "$root/scripts/millrace" bench end-to-end busy -b "127.0.0.1:$(node_port 1 tcp)" --rate "$rate" --record-size "$size" \
    --warm-up $((rate * warm_up)) --records $((rate * seconds)) --broker-pid "${pids[1]}" --output json >"$work/own.json" || return
  printf 'RESULT %.2f - %.0f %s %s - -\n' "$(own brokerCpuSecondsPerGigabyte)" "$(own recordsPerSecond)" "$(own p50)" "$(own p99)"
}
own() { sed -nE "s/.*\"$1\":([0-9.E]+).*/\1/p" "$work/own.json"; }

# on_each COMMAND WARM_UP SECONDS BOOTSTRAP=PID...: Load's write or read on all at once; prints their outputs in order.
on_each() {
  local cluster clients=() one
  for cluster in "${@:4}"; do
    $load "$1" "${cluster%=*}" busy "${cluster#*=}" "$2" "$3" >"$work/each-${#clients[@]}" &
    clients+=($!)
  done
  for one in "${!clients[@]}"; do wait "${clients[one]}" && cat "$work/each-$one" || return; done
}

# consume_again BOOTSTRAP=PID...: prints lines like those of the paced load.
consume_again() {
  on_each write 0 4 "$@" >/dev/null && on_each read "$warm_up" "$seconds" "$@" | awk '{ print "RESULT -", $2, $3, "- - - -" }'
}

# run_together CASE SIDE...: as many rounds as $at_once says, from $first_round on.
run_together() {
  local name=$1 side clusters=() brokers=() topics=busy lines line=0 round
  shift
  for side in "$@"; do
    start_side "$side"
    brokers[side]=${pids[*]}
    clusters+=("$bootstrap=${brokers[side]// /,}")
  done
  [[ $quiet -eq 0 ]] || topics+=,quiet
  heat "$(calculate "0.7 + $# * $nodes * $rate * $size * ($longest + $at_once * ($seconds + 5)) / 1e9")"
  if [[ $name = million && ${sides[$1]} != kafka ]]; then
    measured own_client
  elif [[ $name = consume ]]; then
    measured consume_again "${clusters[@]}"
  else
    # shellcheck disable=SC2086  # a list of words
    measured $client_java -Xmx3g "-Dsize=$size" "-Dkeys=$keys" "-Dvalues=$values" "-Dwarm.up.max=$longest" "-Drounds=$at_once" \
      "-Dturns=$([[ $together = yes ]] && echo false || echo true)" Load paced "$topics" "$rate" "$warm_up" "$seconds" "${clusters[@]}"
  fi
  cool
  mapfile -t lines < <(result)
  for side in "$@"; do
    read -ra pids <<<"${brokers[side]}"
    for ((round = first_round; round < first_round + at_once; round++)); do report "$name" "${lines[line++]}"; done
    # A clean stop would sync thousands of logs that are deleted next.
    kill -KILL "${pids[@]}"
  done
  read -ra pids <<<"${brokers[*]}"
  stop_brokers
  rm -rf "$work"/millrace-[01]/data-*
}

printf 'figures\tbroker CPU s/GB\tthe same without the JIT compiler\tp50 ms\tp99 ms\tresident MB\trecords/s\twarm-up s\n' >"$results"
for name in $cases; do
  choose_case "$name"
  at_once=$rounds
  [[ ${FRESH:-no} = no && $name != million && $name != consume ]] || at_once=1
  for ((first_round = 1; first_round <= rounds; first_round += at_once)); do
    round=$first_round
    if [[ $at_once -gt 1 || ($together = yes && $name != million) ]]; then
      run_together "$name" 0 1
    else
      for side in $(in_turn 0 1); do run_together "$name" "$side"; done
    fi
  done
done
echo
$load table "$results"
