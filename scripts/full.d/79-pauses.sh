#!/usr/bin/env bash
# The pauses of Java and JavaScript clients under faults: three seeds, five nodes with three loops each, and then a freeze and an isolation
# behind HAProxy. Needs root on Linux. With SHORT=yes, only the first seed and HAProxy.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

scripts/class-archive.sh --if-needed
export REQUIRE_SPEED=${REQUIRE_SPEED:-no}
FAULTS_SEED=1 scripts/faults.sh --pauses
if [[ ${SHORT:-no} != yes ]]; then
  for seed in 2 3; do FAULTS_SEED=$seed scripts/faults.sh --pauses; done
  FAULTS_NODES=5 MILLRACE_EVENT_LOOPS=3 scripts/faults.sh --pauses
fi
can_run 'pauses behind HAProxy' haproxy || exit 0
FAULTS_PROXY=yes scripts/faults.sh --pauses freeze isolation
