#!/usr/bin/env bash
# MirrorMaker 2 copies from Apache Kafka to this build and back at the same time: records, new topics and partitions, topic settings, ACLs,
# checkpoints, groups' offsets and heartbeats. About two minutes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
if [[ ! -f target/millrace.jar ]]; then
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
fi

root=$PWD
nodes=1
work=$root/target/mirror-maker
results=$work/results.tsv
source scripts/bench/measure.sh
source scripts/bench/mirror-maker.sh
javac -nowarn -proc:none -cp "$mirror_maker_libraries/*" -d "$work/classes" scripts/full.d/programs/MirrorMakerChecks.java

kafka_settings=$'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nsuper.users=User:ANONYMOUS'
start_kafka
kafka=$bootstrap
others+=("${pids[1]}")
node_settings() { printf '%s\n' security.mode=report super.users=User:ANONYMOUS; }
start_millrace

# A pair of offsets is stored for each record, so that those of groups can be checked exactly.
start_mirror_maker clusters=kafka,millrace "kafka.bootstrap.servers=$kafka" "millrace.bootstrap.servers=$bootstrap" \
  {'kafka->millrace','millrace->kafka'}.enabled=true {kafka,millrace}.consumer.isolation.level=read_committed \
  'kafka->millrace.groups=kafka-.*' 'millrace->kafka.groups=millrace-.*' \
  sync.group.offsets.enabled=true offset.lag.max=0 offset.flush.interval.ms=1000 \
  {refresh.{topics,groups},sync.{topic.{configs,acls},group.offsets},emit.checkpoints}.interval.seconds=2

run_java_checks 600 -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=off -cp "$work/classes:$mirror_maker_libraries/*" \
  MirrorMakerChecks "kafka=$kafka" "millrace=$bootstrap"

lacks() { [[ -s $2 ]] && ! grep -E -- "$1" "$2"; }
check 'MirrorMaker logged no error, and nothing that it could not copy' lacks ' ERROR |Could not (create|alter|sync)' "$work/mirror-maker.log"
check 'Millrace logged no error' lacks ' ERROR ' "$NODES_DIR/1.log"
compat_end
