#!/usr/bin/env bash
# Copies from one Apache Kafka 4.4.0 by MirrorMaker 2 into a second Kafka, and by a link into this build, all at their defaults. Each gets
# the same paced load in turn: records of 1 KiB of JSON with keys, in lz4, to 12 partitions. One consumer reads the copy, and every record
# must arrive. Writes tables of CPU time and delay, with the link divided by MirrorMaker. Nothing else should run meanwhile; seven minutes.
#
#   scripts/bench/links.sh
#
# Environment:  RATES (20000,5000: records/s)   WARM_UP_SECONDS (60 for each, at the first rate)   MEASURED_SECONDS (15)
#               ROUNDS (3)   RESULTS (target/links/results.tsv)
#
# CPU time is that of the copier and the target's broker, and a GB counts values before compression. The delay runs from the source's
# acknowledgement to the receipt at the target.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

nodes=1
rates=${RATES:-20000,5000}
warm_up=${WARM_UP_SECONDS:-60}
seconds=${MEASURED_SECONDS:-15}
rounds=${ROUNDS:-3}
work=$root/target/links
results=${RESULTS:-$work/results.tsv}
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
# shellcheck source=scripts/bench/mirror-maker.sh
source "$root/scripts/bench/mirror-maker.sh"

start_kafka
source=$bootstrap source_pid=${pids[1]}
others+=("$source_pid")
for topic in mirrored linked; do $client -XX:TieredStopAtLevel=1 Load create "$source" "$topic" 12 1; done

# In a directory that stop_brokers deletes.
mkdir -p "$work/kafka-2"
work=$work/kafka-2 kafka_ports=31100 start_kafka
others+=("${pids[1]}")
start_mirror_maker clusters=source,target "source.bootstrap.servers=$source" "target.bootstrap.servers=$bootstrap" \
  'source->target.enabled=true' 'source->target.topics=mirrored'
copiers=("MirrorMaker,mirrored,$bootstrap,source.mirrored,$mirror_maker,${pids[1]}")

start_millrace
"$root/scripts/millrace" link create source -b "127.0.0.1:$(node_port 1 tcp)" --from "$source" --topics linked >/dev/null
copiers+=("link,linked,$bootstrap,linked,${pids[1]}")

gzip -dc "$root/data/flights.ndjson.gz" >"$work/text"
heat "$(calculate "0.7 + 2 * 1024 * (${rates%%,*} * $warm_up + (${rates//,/+}) * $rounds * ($seconds + 3)) / 1e9")"
# shellcheck disable=SC2086  # a list of words
$client_java -Xmx1g Load copied "$source=$source_pid" "$work/text" "$rates" "$warm_up" "$seconds" "$rounds" "${copiers[@]}" | tee "$results"
echo
$load table "$results"
