#!/usr/bin/env bash
# Flink SQL writes and reads a table whose schema is in the schema registry.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

if [[ ! -f target/millrace.jar ]]; then
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
fi
scripts/compat/schemas/run.sh flink
