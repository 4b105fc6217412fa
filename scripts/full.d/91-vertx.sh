#!/usr/bin/env bash
# Follows docs/java-vertx.md: builds and tests docs/examples/shop, sends it an order, and runs the guide's bridge in Vert.x 4.
# It needs the compiled classes and target/millrace.jar.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
export CLIENT=vertx
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh

readonly VERTX_4=4.5.21
# Set by lib.sh.
# shellcheck disable=SC2154
work=$scratch
# Kept from run to run; Millrace's own artifacts are replaced.
repository=$PWD/target/compat/test-broker-repository
bin=${JAVA_HOME:+$JAVA_HOME/bin/}

maven() {
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Dmaven.repo.local="$repository" "$@"
}

# block LANGUAGE PAGE: the page's last block of that language
block() { awk -v fence='```' -v language="$1" '$0 == fence { inside = 0 } inside { text = text $0 "\n" } $0 == fence language { inside = 1; text = "" } END { printf "%s", text }' "$2"; }

# records TOPIC COUNT
# shellcheck disable=SC2154
records() { timeout 60 scripts/millrace consume "$1" --from earliest --follow --max "$2" -b "$tcp"; }

shop() (
  port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  "${bin}java" -cp "$work/shop/target/classes:$work/shop/target/dependency/*" example.Shop "$tcp" "$port" &
  trap 'kill $!; wait' EXIT
  curl -fsS --retry 60 --retry-delay 1 --retry-connrefused -H 'Content-Type: application/json' -d '{"item": "lamp"}' "http://127.0.0.1:$port/orders/1" &&
    records archive 1 | grep 'ship lamp'
)

bridge() (
  "${bin}java" -cp "$work/bridge/target/classes:$work/bridge/target/dependency/*" io.vertx.core.Launcher run Bridged -conf "{\"brokers\": \"$tcp\"}" &
  trap 'kill $!; wait' EXIT
  records labels 2 | grep 'ship$'
)

scripts/check/client-artifacts.sh "$repository"
cp -R docs/examples/shop "$work/shop"
maven -f "$work/shop/pom.xml" -Dmillrace.test.cache.dir= package
grep 'Tests run: [1-9]' "$work"/shop/target/surefire-reports/*.txt

mkdir -p "$work/bridge/src/main/java"
block java docs/java-vertx.md >"$work/bridge/src/main/java/Bridged.java"
block xml docs/java.md |
  sed "s|<dependencies>|&<dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>$VERTX_4</version></dependency>|" >"$work/bridge/pom.xml"
maven -f "$work/bridge/pom.xml" compile dependency:copy-dependencies

# shellcheck disable=SC2119
compat_start
scripts/millrace topic create orders labels archive rejected --partitions 6 -b "$tcp"
check 'the shop archives the label of an order' shop
check 'a verticle of Vert.x 4 processes the order with the shaded client' bridge
compat_end
