#!/usr/bin/env bash
# Erases a key on three nodes under writes, while one node is down and another is killed during its rewrite. No file may have the key's
# values afterwards, and all other records must keep their offsets for Kafka's Java client and kcat.
# Then the longer cases of ErasureIT: a mirror, and erasures beside compaction.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

read -ra flags <<<"${MAVEN_FLAGS:-}"
mvn --batch-mode --no-transfer-progress "${flags[@]}" test -Dtest=ErasureClusterIT,ErasureIT
