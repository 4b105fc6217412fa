#!/usr/bin/env bash
# Rehearses a release of HEAD in a clone, as version 99.0.0: wrong tags are refused, the files work, and a second build gives the same jar.
#
#   scripts/full.d/90-release.sh [PART...]   only these of: build again; the second needs the files of the first
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
can_run 'the release' git npm jq unzip || exit 0
readonly VERSION=99.0.0 WORK=$PWD/target/rehearsal
readonly RELEASE=$WORK/clone/target/release/$VERSION

commit() { git -c user.name=Rehearsal -c user.email=rehearsal@example.com -c commit.gpgsign=false commit --quiet --all --message "$1"; }

# refuses TAG REASON
refuses() {
  local said
  said=$(scripts/release.sh --no-image --no-chart "$1" 2>&1) && fail "$1 was built"
  [[ $said == *"$2"* ]] || fail "$1 was refused for another reason: $said"
}

build() {
  local options=()
  command -v helm >/dev/null || { options+=(--no-chart) && echo 'not run: the chart of a release (needs helm)'; }
  [[ -n ${ENGINE:-} ]] || { options+=(--no-image) && echo 'not run: the image of a release (needs ENGINE=docker or podman)'; }
  rm -rf "$WORK"
  git clone --quiet --shared . "$WORK/clone"
  cd "$WORK/clone"
  git tag v98.0.0
  refuses v98.0.0 'expected the tag'
  sed -i "s|^  <version>.*<|  <version>$VERSION<|" pom.xml
  commit 'Set one version'
  git tag "v$VERSION"
  refuses "v$VERSION" 'package.json has another version'
  scripts/set-version.sh "$VERSION"
  commit 'Set the other versions'
  git tag --force "v$VERSION" >/dev/null
  echo 'not committed' >>src/main/java/io/millrace/Main.java
  scripts/release.sh "${options[@]}" "v$VERSION"

  cd "$RELEASE"
  sha256sum --check SHA256SUMS
  java -jar "millrace-$VERSION.jar" version | grep -F "$VERSION"
  tar -xzOf "millrace-$VERSION.tar.gz" "millrace-$VERSION/millrace.jar" | cmp - "millrace-$VERSION.jar"
  tar -tzf "npm/millrace-$VERSION.tgz" | grep '/millrace\.js$'
  jq -e '[.components[].name] | index("vertx-core") and (index("junit-jupiter-api") | not)' "millrace-$VERSION.cdx.json" >/dev/null
  grep -q '^===== kafka-clients.*NOTICE' THIRD-PARTY-NOTICES.txt
  unzip -p "millrace-$VERSION.jar" THIRD-PARTY-NOTICES.txt | cmp - THIRD-PARTY-NOTICES.txt
  unzip -p maven/io/millrace/millrace-client-shaded/*/*-"$VERSION.jar" META-INF/THIRD-PARTY-NOTICES.txt | cmp - THIRD-PARTY-NOTICES.txt
  echo 'ok      the release is whole'
}

again() {
  rm -rf "$WORK/again"
  git -c advice.detachedHead=false clone --quiet --shared --branch "v$VERSION" "$WORK/clone" "$WORK/again"
  cd "$WORK/again"
  # shellcheck disable=SC2086  # a list of words
  TZ=Asia/Tokyo mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
  cmp target/millrace.jar "$RELEASE/millrace-$VERSION.jar"
  echo 'ok      a build in another folder and time zone gives the same jar'
}

parts=${*:-build again}
[[ $parts != *build* ]] || build
[[ $parts != *again* ]] || again
