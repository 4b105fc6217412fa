#!/usr/bin/env bash
# The smoke test with Debian's Java for Arm64 under qemu-user. It shows that the native libraries work. It cannot show races, because
# the emulator keeps the host's order of memory accesses.
#
#   scripts/full.d/90-arm64.sh   ARM64_HOME (target/arm64) keeps that Java
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/prerequisites.sh
[[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: ./mvnw -q -Pquick package'
can_run 'the smoke test for Arm64' qemu-aarch64:qemu-user mmdebstrap || exit 0
root=$(realpath -m "${ARM64_HOME:-target/arm64}")
if [[ ! -e $root/ready ]]; then
  [[ $(id -u) -eq 0 ]] || { echo 'not run: the smoke test for Arm64 (needs root)' && exit 0; }
  work=$(mktemp -d "$root.XXXXXX")
  mmdebstrap --quiet --arch=arm64 --variant=extract --include=openjdk-25-jre-headless trixie "$work"
  ln -s usr/lib "$work/lib"
  # Absolute links would lead out of the folder.
  find "$work/usr/lib/jvm" -type l -lname '/*' | while read -r link; do ln -sfn "$root$(readlink "$link")" "$link"; done
  # The emulator prefers the folder's paths to the machine's.
  rm -rf "${work:?}"/{tmp,dev,etc/hostname,etc/resolv.conf}
  touch "$work/ready"
  mv -T "$work" "$root"
fi

java -XX:TieredStopAtLevel=1 -cp target/millrace.jar src/test/java/io/millrace/process/Smoke.java \
  qemu-aarch64 -cpu neoverse-n1 -L "$root" "$root/usr/lib/jvm/java-25-openjdk-arm64/bin/java" \
  -XX:TieredStopAtLevel=1 -XX:+UseSerialGC @conf/server.jvm.options -jar target/millrace.jar
