#!/usr/bin/env bash
# Builds the Spring Boot and the Quarkus service of docs/build/java-client.md as they are printed. Each must start while its broker is down, and
# get each record once through two deployments. Spring's training run for an AOT cache must end without a broker.
#
#   scripts/full.d/91-frameworks.sh [REPOSITORY [PART...]]   with this Maven repository, only these of: install Spring Quarkus
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export CLIENT=frameworks
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh

readonly ORDERS=3000
# Set by lib.sh.
# shellcheck disable=SC2154
work=$scratch
repository=${1:-$PWD/target/compat/spring-boot-repository}
parts=${*:2}
parts=${parts:-install Spring Quarkus}
[[ $parts != *install* ]] || scripts/check/client-artifacts.sh "$repository"
[[ $parts != install ]] || exit 0
declare -A jars=([Spring]=$work/Spring/target/shop-1.jar [Quarkus]=$work/Quarkus/target/quarkus-app/quarkus-run.jar)
nobody=127.0.0.1:$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')

build() {
  mkdir -p "$work/$1/src/main/java/shop"
  cp src/it/frameworks/pom.xml "$work/$1"
  awk -v class="class $1Shop" '/^```/ { if (index(block, class)) printf "%s", block; block = ""; next } { block = block $0 "\n" }' \
    docs/build/java-client.md >"$work/$1/src/main/java/shop/$1Shop.java"
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Dmaven.repo.local="$repository" -f "$work/$1/pom.xml" -P "$1" \
    -Dmillrace.version="$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)" package
}

# run_until FRAMEWORK BROKERS PATTERN LOG   runs the service until it has printed the pattern, and then stops it as a deployment does
run_until() (
  local deadline=$((SECONDS + 90))
  java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dbrokers="$2" -jar "${jars[$1]}" &>"$4" &
  trap 'kill $!; wait' EXIT
  until grep -qsE "$3" "$4"; do
    [[ $SECONDS -lt $deadline ]] || { tail "$4"; return 1; }
    sleep 0.1
  done
)

# Set by compat_start.
# shellcheck disable=SC2154
deploy_twice() {
  local run
  scripts/millrace topic create orders -b "$tcp"
  for run in 1 2 3; do
    seq $(((run - 1) * ORDERS + 1)) $((run * ORDERS)) | scripts/millrace produce orders -b "$tcp"
    # The first two are stopped while they may still have records.
    run_until "$1" "$tcp" "^placed $((run < 3 ? (run - 1) * ORDERS + 1 : run * ORDERS))\$" "$work/$1/$run.log"
  done
  sed -n 's/^placed //p' "$work/$1"/[123].log | diff - <(seq $((3 * ORDERS)))
  scripts/millrace topic delete orders --yes -b "$tcp"
}

# shellcheck disable=SC2119
compat_start
for framework in Spring Quarkus; do
  [[ $parts == *$framework* ]] || continue
  check "$framework builds the service" build "$framework"
  check "$framework starts and stops without a broker" run_until "$framework" "$nobody" '(Started SpringShop|started) in' "$work/$framework/alone.log"
  check "$framework gets each record once through two deployments" deploy_twice "$framework"
done
[[ $parts != *Spring* ]] ||
  check "Spring's training run ends without a broker" timeout 90 java -Dspring.context.exit=onRefresh -Dbrokers="$nobody" -jar "${jars[Spring]}"
compat_end
