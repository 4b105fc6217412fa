#!/usr/bin/env bash
# Measures the throughput from Millrace's producer through one broker to its consumer, with default settings and records of 100 bytes.
# Each round has new processes. It fails unless each record arrives once and in order.
#
#   scripts/bench/throughput.sh
#
# Environment:  RATE (1000000 records/s are offered)   ROUNDS (3)   WARM_UP_SECONDS (25)   MEASURED_SECONDS (8)
#               RESULTS (target/throughput/results.tsv)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

work=$root/target/throughput
results=${RESULTS:-$work/results.tsv}
nodes=1
rate=${RATE:-1000000}
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
mkdir -p "$work/data"
export MILLRACE_JAVA_OPTS="-Djava.io.tmpdir=$work/data ${MILLRACE_JAVA_OPTS:-}"

printf 'figures\trecords/s\tp50 ms\tp99 ms\n' | tee "$results"
for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
  heat 4
  "$root/scripts/millrace" bench end-to-end --local --client-defaults --rate "$rate" --warm-up $((rate * ${WARM_UP_SECONDS:-25})) \
    --seconds "${MEASURED_SECONDS:-8}" --output json |
    jq -r --arg round "$round" '["millrace", $round, "end-to-end", .recordsPerSecond, .latencyMs.p50, .latencyMs.p99] | @tsv' | tee -a "$results"
  cool
done
