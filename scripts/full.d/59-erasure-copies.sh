#!/usr/bin/env bash
# Kafka Streams and MirrorMaker 2 run through the erasure of a key and of one record, and delete the key in their copies. MirrorMaker copies
# to Apache Kafka. About two minutes.
# shellcheck disable=SC2034,SC2154
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
read -ra flags <<<"--batch-mode --no-transfer-progress ${MAVEN_FLAGS:-}"
[[ -f target/millrace.jar ]] || mvn "${flags[@]}" --quiet package -Pquick

root=$PWD
nodes=1
work=$root/target/erasure-copies
results=$work/results.tsv
source scripts/bench/measure.sh
source scripts/bench/mirror-maker.sh
streams=$root/target/compat/kafka-streams-4.4.0
maven_libraries "$streams" org.apache.kafka:kafka-streams:4.4.0 org.slf4j:slf4j-nop:1.7.36
javac -nowarn -proc:none -cp "$streams/*" -d "$work/classes" scripts/full.d/programs/ErasureCopyChecks.java

start_kafka
kafka=$bootstrap
others+=("${pids[1]}")
start_millrace
start_mirror_maker clusters=kafka,millrace "kafka.bootstrap.servers=$kafka" "millrace.bootstrap.servers=$bootstrap" \
  'millrace->kafka.enabled=true' topics=customers,events refresh.topics.interval.seconds=2 emit.heartbeats.enabled=false

run_java_checks 400 -XX:TieredStopAtLevel=1 -cp "$work/classes:$streams/*" \
  ErasureCopyChecks "$bootstrap" "127.0.0.1:$(node_port 1 http)" "$kafka" "$scratch/state"

lacks() { [[ -e $2 ]] && ! grep -E -- "$1" "$2"; }
check 'MirrorMaker logged no error' lacks ' ERROR ' "$work/mirror-maker.log"
check 'Millrace logged no error' lacks ' ERROR ' "$NODES_DIR/1.log"
compat_end
