#!/usr/bin/env bash
# Compares a GroupWorker with Kafka's consumer on one broker: throughput, and the CPU time of the client. Both have their default settings,
# and take turns in one JVM. Needs target/millrace.jar and a quiet machine.
#
#   scripts/bench/consumers.sh [BYTES...]      sizes of values, by default 100 1000
#
# Environment: MEGABYTES (600: the values of one round)
set -euo pipefail
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac
CLIENT=consumers
# shellcheck source=scripts/compat/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../compat/lib.sh"

compat_start --set group.initial.rebalance.delay.ms=0
javac -proc:none -cp "$root/target/millrace.jar" -d "$scratch/classes" "$root/src/test/java/io/millrace/client/ConsumerComparison.java"
[ $# -gt 0 ] || set -- 100 1000
for bytes in "$@"; do
  MILLRACE_LOG_LEVEL=warn java -Xms512m -Xmx512m -cp "$scratch/classes:$root/target/millrace.jar" io.millrace.client.ConsumerComparison \
    "$tcp" "$bootstrap" "$bytes" "${MEGABYTES:-600}"
done
