#!/usr/bin/env bash
# Measures what a quiet cluster costs, beside Apache Kafka 4.4.0: three nodes, many partitions with three replicas, and few records.
# Kafka's producer puts 20 records of 1 KiB into each partition, and then sends one at a time, with acks=all. Nothing reads them.
# Both systems run at the same time, each in a network namespace of its own, which needs root. The figures are sums over the nodes.
#
#   scripts/bench/quiet.sh
#
# Environment:  PARTITIONS (1000)   RATE (10 records/s; 0 for none)   ROUNDS (3)   MEASURED_SECONDS (10)   RESULTS (target/quiet/results.tsv)
#               WARM_UP_SECONDS (70; Millrace treats records as old after 60)   MILLRACE_JAR (target/millrace.jar)
set -euo pipefail
self=$(readlink -f "${BASH_SOURCE[0]}")
root=$(cd "$(dirname "$self")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "$self"; exit 0 ;; esac

readonly SYSTEMS=(kafka millrace)
nodes=3
base=$root/target/quiet
results=${RESULTS:-$base/results.tsv}
work=$base
[[ ${1:-} != --inside ]] || work=$base/$2
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
# A clean stop of a whole cluster would wait for its time limits.
trap 'kill -KILL "${pids[@]}" 2>/dev/null || :; finish' EXIT

# measure_system SYSTEM: begins its load when the other system is ready too, so that both are measured in the same seconds.
measure_system() {
  local each round=0
  ip link set lo up
  "start_$1"
  $load spread "$bootstrap" quiet "${PARTITIONS:-1000}" "$nodes"
  echo ready >"$work/ready"
  for each in "${SYSTEMS[@]}"; do await_line ready "$base/$each/ready" 240; done
  measured "${quiet_load[@]}" "$bootstrap" quiet "${RATE:-10}" "${WARM_UP_SECONDS:-70}" "${MEASURED_SECONDS:-10}" "${ROUNDS:-3}" "${pids[@]}"
  result | while read -r each; do printf '%s\t%s\tquiet\t%s\n' "$1" $((++round)) "${each// /$'\t'}"; done >"$work/figures"
}

if [[ ${1:-} = --inside ]]; then
  read -ra quiet_load <<<"$client -XX:TieredStopAtLevel=1 Load quiet"
  measure_system "$2"
  exit
fi

rm -f "$base"/*/{ready,figures}
sides=()
# The trap of each side ends its brokers.
trap 'kill "${sides[@]}" 2>/dev/null || :; wait; finish' EXIT
for system in "${SYSTEMS[@]}"; do
  unshare --net "$self" --inside "$system" &
  sides+=($!)
done
for system in "${SYSTEMS[@]}"; do wait -n; done
sides=()
printf 'figures\tnetwork kB/s\tCPU ms/s\tthe same without the JIT compiler\n' | cat - "$base"/{kafka,millrace}/figures | tee "$results"
echo
$load table "$results"
