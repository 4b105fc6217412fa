#!/usr/bin/env bash
# Kills applications with transactions and their broker KILLS times each (default 20): Kafka Streams, librdkafka and KafkaJS together, then
# Flink SQL and Kafka Connect. Every input must be counted, joined and copied once.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

if [[ ! -f target/millrace.jar ]]; then
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
fi
export KILLS=${KILLS:-20}
scripts/compat/transactions/run.sh
scripts/compat/transactions/run.sh flink connect
