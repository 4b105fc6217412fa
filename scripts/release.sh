#!/usr/bin/env bash
# Builds all files of a release into target/release/VERSION, from a tag and not from the working tree. It publishes nothing, and runs no tests.
#
#   scripts/release.sh TAG                          such as v0.4.0; for a version that ends in -SNAPSHOT, any commit
#   scripts/release.sh --no-image --no-chart TAG    without docker or podman, and without helm
#
# Environment: MAVEN_FLAGS, and ENGINE and BASE_IMAGE as for scripts/image.sh. docs/internals/making-a-release.md lists the files.
set -euo pipefail
script=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/release.sh
cd "$(dirname "$script")/.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
readonly CHART=packaging/helm/millrace CYCLONEDX=org.cyclonedx:cyclonedx-maven-plugin:2.9.1
# The libraries of the console and the manual, which Maven's list lacks. Each is NAME:VERSION:LICENCE.
readonly BROWSER_LIBRARIES='htm:3.1.1:Apache-2.0 preact:11.3.0:MIT uplot:1.6.32:MIT highlight.js:11.11.1:BSD-3-Clause lunr:2.3.9:MIT'
readonly BROWSER_LICENCES=(src/main/resources/io/millrace/console/lib/*.LICENSE src/main/manual/*.LICENSE)

usage() {
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$script"
  exit 2
}

require_tools() {
  local tool
  require_java
  for tool in npm jq sha256sum; do
    command -v "$tool" >/dev/null || fail "$tool was not found; install it"
  done
  [[ $with_chart == no ]] || command -v helm >/dev/null || fail 'helm was not found; install it, or add --no-chart'
  [[ $with_image == no ]] || ENGINE=$(command -v "${ENGINE:-docker}" || command -v "${ENGINE:-podman}") ||
    fail 'neither docker nor podman was found; install one of them, or add --no-image'
}

require_versions() {
  if [[ $version != *-SNAPSHOT ]] || git show-ref --quiet --verify "refs/tags/$tag"; then
    [[ $tag == "v$version" ]] || fail "pom.xml has the version $version at $tag, expected the tag v$version"
  fi
  [[ $(git show "$commit:package.json" | jq -r .version) == "$version" ]] || fail "package.json has another version than $version"
  [[ $(git show "$commit:$CHART/Chart.yaml" | grep -cxF -e "version: $version" -e "appVersion: $version") -eq 2 ]] ||
    fail "$CHART/Chart.yaml has another version or appVersion than $version"
}

build_java() {
  # shellcheck disable=SC2086  # a list of words
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Pquick,packages -Dmillrace.commit="$commit" package \
    "$CYCLONEDX:makeBom" -DoutputFormat=json -DprojectType=application -DincludeProvidedScope=false
  cp target/millrace.jar "$out/millrace-$version.jar"
  cp "target/millrace-$version.tar.gz" target/millrace_*_all.deb target/THIRD-PARTY-NOTICES.txt conf/cluster.schema.json "$out"
  scripts/check/client-artifacts.sh "$out/maven"
  find "$out/maven" -type f ! -name '*.jar' ! -name '*.pom' -delete
}

# libraries: Maven's list in CycloneDX, with those of the console and the manual.
libraries() {
  local file
  for file in "${BROWSER_LICENCES[@]}"; do
    [[ " $BROWSER_LIBRARIES" == *" $(basename "$file" .LICENSE):"* ]] || fail "BROWSER_LIBRARIES lacks the library of $file"
  done
  jq --arg all "$BROWSER_LIBRARIES" '.components += [$all | splits(" ") | split(":") |
    {type: "library", name: .[0], version: .[1], purl: "pkg:npm/\(.[0])@\(.[1])", licenses: [{license: {id: .[2]}}]}]' target/bom.json
}

build_image() {
  ENGINE=$ENGINE scripts/image.sh "millrace:$version"
  "$ENGINE" save --output "$out/millrace-$version-image.tar" "millrace:$version"
}

with_image=yes with_chart=yes
while [[ ${1:-} == -* ]]; do
  case $1 in
    --no-image) with_image=no ;;
    --no-chart) with_chart=no ;;
    *) usage ;;
  esac
  shift
done
[[ $# -eq 1 ]] || usage
tag=$1
commit=$(git rev-parse --quiet --verify "$tag^{commit}") || fail "there is no tag or commit $tag"
version=$(git show "$commit:pom.xml" | sed -n 's|^  <version>\(.*\)</version>|\1|p')
require_tools
require_versions
release=$PWD/target/release/$version
[[ ! -e $release ]] || fail "$release exists; move or delete it first"

# Modes and times of files get into the archives.
umask 022
export TZ=UTC
mkdir -p target/release
work=$(mktemp -d "$PWD/target/release/work.XXXXXX")
trap '[[ ! -d $work ]] || echo "The failed build is left in $work" >&2' EXIT
out=$work/out
mkdir -p "$work/source" "$out/npm"
git -c tar.umask=022 -c core.autocrlf=false archive "$commit" | tar -xmf - -C "$work/source"
cd "$work/source"

echo "building $version from $commit"
npm pack --silent --ignore-scripts --pack-destination "$out/npm" >/dev/null
[[ $with_chart == no ]] || helm package "$CHART" --destination "$out/helm" >/dev/null
build_java
libraries >"$out/millrace-$version.cdx.json"
[[ $with_image == no ]] || build_image

cd "$out"
find . -type f | cut -c 3- | LC_ALL=C sort | xargs sha256sum >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" .
mv "$out" "$release"
rm -rf "$work"
echo "built $release (image: $with_image, chart: $with_chart); nothing was published"
