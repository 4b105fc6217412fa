#!/usr/bin/env bash
# Lets the thin volume of one node of three run out of blocks, repairs it, and restarts the node; on ext4 and on XFS. Needs root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

if ((EUID != 0)) || ! command -v mkfs.ext4 >/dev/null || ! command -v mkfs.xfs >/dev/null || ! losetup --find >/dev/null; then
  echo 'not run: failed write-backs (needs root, mkfs.ext4, mkfs.xfs and loop devices)'
  exit 0
fi
read -ra flags <<<"--batch-mode --no-transfer-progress ${MAVEN_FLAGS:-}"
[[ -f target/millrace.jar ]] || mvn "${flags[@]}" --quiet package -Pquick
mvn "${flags[@]}" test-compile failsafe:integration-test@process failsafe:verify -Dit.test=RepairedDiskIT -Dmillrace.thin.volumes=true
