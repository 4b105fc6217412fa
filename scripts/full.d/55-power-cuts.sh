#!/usr/bin/env bash
# Cuts the power under transactions, a group, a queue, a history cursor and a schema registry, on one node and on three. Needs root.
# On three nodes, it then cuts the power of a returning node during its catch-up, and just after it.
# It also cuts the power after a rolling upgrade from the last release, and under that release, whose write-ahead log this build replays.
#
# Environment: POWER_CUTS (10) for each size; POWER_SEED (a hundred times the day of the year), the first seed;
# RELEASED_JAR, the jar of the last release (built from its commit if this is not set).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
source scripts/lib/changes.sh
source scripts/lib/released.sh

if ((EUID != 0)) || ! command -v mkfs.ext4 >/dev/null || ! losetup --find >/dev/null; then
  echo 'not run: power cuts under applications (needs root, mkfs.ext4 and loop devices)'
  exit 0
fi
read -ra flags <<<"--batch-mode --no-transfer-progress ${MAVEN_FLAGS:-}"
[[ -f target/millrace.jar ]] || mvn "${flags[@]}" --quiet package -Pquick
RELEASE=$LAST_RELEASE
require_release 'power cuts under applications'
cuts=${POWER_CUTS:-10}
seed=${POWER_SEED:-$((100 * $(date +%-j)))}
for nodes in 1 3; do
  mvn "${flags[@]}" test-compile failsafe:integration-test@process failsafe:verify -Dit.test=PowerCutIT \
    -Dmillrace.power.nodes="$nodes" -Dmillrace.power.cuts="$cuts" -Dmillrace.power.seed="$seed" -Dmillrace.released.jar="$RELEASED_JAR"
  seed=$((seed + cuts))
done
