#!/usr/bin/env bash
# Measures how fast workers drain a queue of records of 100 bytes, and what that costs the server: Apache Kafka 4.4.0 and this build with
# Kafka's share consumers on 3 partitions, and NATS JetStream (Debian's nats-server, which is installed if it is not there) with pull
# consumers. All servers run at once and take turns. Prints medians and ranges; the ratios are Millrace's figures divided by the row's.
#
#   scripts/bench/queues.sh      about five minutes
#
# Environment:  WORKERS (1,10,100)   WARM_UP_ROUNDS (3)   ROUNDS (3)   RECORDS (1000000 in a round; NATS gets a tenth)   SYSTEMS (kafka nats)
#               OTHER_JAR (none): another build of Millrace, which takes turns too
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
[[ $# -eq 0 ]] || { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 2; }
work=$root/target/queues
results=$work/results.md
nodes=1
records=${RECORDS:-1000000}
systems=${SYSTEMS-kafka nats}

# shellcheck source=scripts/lib/prerequisites.sh
source "$root/scripts/lib/prerequisites.sh"
PATH=$PATH:/usr/sbin # Where Debian has it.
[[ $systems != *nats* ]] || command -v nats-server >/dev/null || install_or_fail nats-server nats-server
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
maven_libraries "$work/jnats" io.nats:jnats:2.26.4
libraries="$work/classes:$kafka_libraries/*:$work/jnats/*"
javac -cp "$libraries" -d "$work/classes" "$root"/scripts/bench/queues/*.java

servers=()
all_pids=()
# started NAME ADDRESS RECORDS: notes the server that was started last.
started() {
  servers+=("$1,$2,${pids[1]},$3")
  all_pids+=("${pids[1]}")
}
trap 'pids=("${all_pids[@]}" "${pids[@]}"); finish' EXIT

if [[ $systems == *kafka* ]]; then
  start_kafka
  started kafka "$bootstrap" "$records"
fi
if [[ $systems == *nats* ]]; then
  rm -rf "$work/nats" "$work/nats.log"
  nats-server --addr 127.0.0.1 --port 30001 --jetstream --store_dir "$work/nats" >"$work/nats.log" 2>&1 </dev/null &
  pids=([1]="$!")
  disown "$!"
  started nats 127.0.0.1:30001 $((records / 10))
  await_line 'Server is ready' "$work/nats.log" 20
fi
if [[ -n ${OTHER_JAR:-} ]]; then
  MILLRACE_JAR=$OTHER_JAR NODES_DIR=$work/other millrace_ports=32100 start_millrace
  started other "$bootstrap" "$records"
fi
pids=()
start_millrace
started millrace "$bootstrap" "$records"

java -Xmx1500m -XX:+UseParallelGC -cp "$libraries" Drain "${WORKERS:-1,10,100}" "${WARM_UP_ROUNDS:-3}" "${ROUNDS:-3}" "${servers[@]}" | tee "$results"
