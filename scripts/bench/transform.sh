#!/usr/bin/env bash
# Compares Consumer.transform on one Millrace broker with a transactional loop of Kafka's clients on one Kafka broker. They take turns in
# one JVM, with their default settings. Needs target/millrace.jar and a quiet machine.
#
#   scripts/bench/transform.sh [RECORDS]      of 100 bytes in each round, by default 600000
# The sourced files read and set variables.
# shellcheck disable=SC2034,SC2154
set -euo pipefail
case ${1:-} in -h | --help) sed -n '2,5s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; exit 0 ;; esac
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
nodes=1 work=$root/target/transform results=$root/target/transform/results.txt
kafka_settings=group.initial.rebalance.delay.ms=0
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

classes=$work/classes:$(echo "$kafka_libraries"/kafka-clients-*.jar):$root/target/millrace.jar
javac -proc:none -cp "$classes" -d "$work/classes" "$root/src/test/java/io/millrace/client/TransformComparison.java"
start_kafka
kafka=$bootstrap
pids[2]=${pids[1]}
start_millrace
MILLRACE_LOG_LEVEL=error java -Xms1g -Xmx1g -cp "$classes" io.millrace.client.TransformComparison \
  "127.0.0.1:$(node_port 1 tcp)" "$bootstrap" "$kafka" "${1:-600000}" | tee "$results"
