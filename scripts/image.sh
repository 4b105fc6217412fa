#!/usr/bin/env bash
# Builds the jar, if it is older than the sources, and then the image. It publishes nothing.
#
#   scripts/image.sh [NAME...]   the image's names; by default millrace and millrace:VERSION
#
# Environment: ENGINE (docker if it is installed, else podman), BASE_IMAGE (another base with Java 25 or later, bash, perl and useradd), MAVEN_FLAGS.
set -euo pipefail
case ${1:-} in
  -*) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "${BASH_SOURCE[0]}"; exit 2 ;;
esac
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

engine=${ENGINE:-$(command -v docker || command -v podman)} || fail 'neither docker nor podman was found; install one of them'
if [[ ! -f target/millrace.jar || -n $(find src/main pom.xml -newer target/millrace.jar -print -quit) ]]; then
  require_java
  # shellcheck disable=SC2086  # a list of words
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
fi

[[ $# -gt 0 ]] || set -- millrace "millrace:$(sed -n 's/^appVersion: //p' packaging/helm/millrace/Chart.yaml)"
options=(--file packaging/Containerfile)
for name in "$@"; do options+=(--tag "$name"); done
[[ -z ${BASE_IMAGE:-} ]] || options+=(--build-arg "BASE_IMAGE=$BASE_IMAGE")
# Podman's own format has no health checks.
BUILDAH_FORMAT=docker "$engine" build "${options[@]}" .
echo "built: $*"
