#!/usr/bin/env bash
# Runs FeaturePairsIT with all cases of more seeds, each on new clusters: every pair of a topic's features and of the ways to write and to read.
# A failure names its seed and case.
#
# Environment: PAIRS_SEED (ten times the day of the year), the first seed; PAIRS_SEEDS (10), how many.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

read -ra flags <<<"${MAVEN_FLAGS:-}"
first=${PAIRS_SEED:-$((10 * $(date +%-j)))}
for ((seed = first; seed < first + ${PAIRS_SEEDS:-10}; seed++)); do
  echo "pairs: seed $seed"
  mvn --batch-mode --no-transfer-progress "${flags[@]}" test -Dtest=FeaturePairsIT -Dmillrace.pairs.seed="$seed" -Dmillrace.pairs.cases='.*'
done
