#!/usr/bin/env bash
# Every check with clients that others wrote: kcat, KafkaJS, Apache Kafka's Java client of three releases, its tools.
#
#   scripts/full.d/50-clients.sh [FOLDER...]   only these of scripts/compat
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

if [[ ! -f target/millrace.jar ]]; then
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
fi
[[ $# -gt 0 ]] || exec scripts/compat/run.sh all
result=0
for folder in "$@"; do scripts/compat/run.sh only "$folder" || result=1; done
exit "$result"
