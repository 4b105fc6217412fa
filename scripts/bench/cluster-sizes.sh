#!/usr/bin/env bash
# Measures what more nodes cost, for this build and Apache Kafka 4.4.0: the same paced load on clusters of several sizes.
# Kafka's Java clients write and read records of 1 KiB with keys, in 18 partitions with three replicas, acks=all and one group.
# Prints the CPU time of all nodes and the bytes on the loopback interface, for a record and for a second without clients.
# Nothing else should run meanwhile. It takes one to two minutes for each system and size.
#
#   scripts/bench/cluster-sizes.sh [NODES...]     by default 3, 6 and 9
#
# Environment:  SYSTEMS (kafka millrace)   RATE (200 records/s)   WARM_UP_SECONDS (20)   MEASURED_SECONDS (10)   IDLE_SECONDS (6)
#               JIT (-XX:TieredStopAtLevel=1: the optimizing compilers of nine JVMs would keep a small machine busy for many minutes)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

readonly PARTITIONS=18 RECORD_BYTES=1024
work=$root/target/cluster-sizes
results=$work/results.tsv
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
kill_brokers() { kill -KILL "${pids[@]}" 2>/dev/null || :; stop_brokers; }
trap 'kill_brokers; finish' EXIT

jit=${JIT:--XX:TieredStopAtLevel=1}
KAFKA_JVM+=("$jit")
export MILLRACE_JAVA_OPTS="$jit ${MILLRACE_JAVA_OPTS:-}"
load="$client $jit Load"
idle_seconds=${IDLE_SECONDS:-6}

loopback_bytes() { cat /sys/class/net/lo/statistics/tx_bytes; }

# run_cluster: a line of the results for $system on $nodes nodes.
run_cluster() {
  local cpu_per_gb reached p50 busy behind bytes cpu_before bytes_before
  "start_$system"
  $load spread "$bootstrap" busy "$PARTITIONS" "$nodes"
  # shellcheck disable=SC2086  # a list of words
  measured $load paced busy "${RATE:-200}" "${WARM_UP_SECONDS:-20}" "${MEASURED_SECONDS:-10}" "$bootstrap=$(IFS=, && echo "${pids[*]}")"
  read -r cpu_per_gb _ reached p50 _ _ busy _ behind bytes <<<"$(result)"
  awk "BEGIN { exit $behind > 1 }" || compat_fail "$system on $nodes nodes is $behind s behind; lower RATE"
  sleep 2
  cpu_before=$(broker_cpu) bytes_before=$(loopback_bytes)
  sleep "$idle_seconds"
  printf '%s\t1\t%s nodes\t%.0f\t%s\t%.0f\t%s\t%s\t%s\t%s\n' "$system" "$nodes" "$(calculate "$cpu_per_gb * $RECORD_BYTES / 1000")" "$bytes" \
    "$(calculate "($(broker_cpu) - $cpu_before) * 1000 / $idle_seconds")" $((($(loopback_bytes) - bytes_before) / idle_seconds)) \
    "$reached" "$p50" "$busy" | tee -a "$results"
  kill_brokers
}

printf 'figures\tCPU µs for a record\tbytes for a record\tidle CPU ms/s\tidle bytes/s\trecords/s\tp50 ms\tbusy share of the machine\n' | tee "$results"
[[ $# -gt 0 ]] || set -- 3 6 9
for nodes in "$@"; do
  for system in ${SYSTEMS:-kafka millrace}; do run_cluster; done
done
echo
$load table "$results"
