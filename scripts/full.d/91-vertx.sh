#!/usr/bin/env bash
# Follows docs/build/vertx.md: builds and tests docs/examples/shop, sends it an order, and runs the guide's bridge in Vert.x 4.
# It needs the compiled classes, target/millrace.jar and Chromium.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
export CLIENT=vertx
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
can_run 'the Vert.x example' chromium curl || exit 0

readonly PROGRAMS=scripts/full.d/programs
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
  "${bin}java" -cp "$work/shop/target/classes:$work/shop/target/dependency/*" example.Shop "$tcp" "$port" &
  trap 'kill $!; wait' EXIT
  order 1/lamp && records archive 1 | grep 'ship lamp' && page | change_schema
)

order() { curl -fsS --retry 60 --retry-delay 1 --retry-connrefused -X POST "http://127.0.0.1:$port/orders/$1"; }

# Prints each order when the open page shows it.
# shellcheck disable=SC2154
page() {
  "${bin}javac" -proc:none -d "$work/browser" -cp target/millrace.jar src/test/java/io/millrace/testing/BrowserPage.java "$PROGRAMS/PageTexts.java" &&
    "${bin}java" -cp "target/millrace.jar:$work/browser" PageTexts "$(mktemp -d "$work/profile.XXXXXX")" "http://127.0.0.1:$port/?port=${http##*:}" \
      '1: lamp, STANDARD' '2: desk, STANDARD' '3: chair, STANDARD'
}

# The steps of docs/build/schema-registry.md, once the page is open.
change_schema() {
  export MILLRACE_REGISTRY=http://$http/registry
  read -r &&
    scripts/millrace schema compatibility full --subject orders-value &&
    scripts/millrace schema check orders-value docs/examples/shop/order-v2.avsc &&
    scripts/millrace schema register orders-value docs/examples/shop/order-v2.avsc &&
    scripts/millrace produce orders --encode --key 2 -b "$tcp" <<<'{"item":"desk","placed":"2026-01-31T12:00:00Z","quantity":2,"delivery":"DRONE"}' &&
    order 3/chair && grep chair && records archive 3 | grep 'ship desk' &&
    scripts/millrace consume orders --schema-version latest --where 'value.quantity = 1' --select item,quantity --format raw -b "$tcp" |
    grep -Fx '{"item":"lamp","quantity":1}'
}

# The application has its own Avro and Vert.x, from the shop's libraries.
shaded_serdes() {
  local libraries
  libraries=$(find "$work/shop/target/dependency" -name '*.jar' ! -name 'millrace-*' -printf '%p:')
  "${bin}java" -cp "${libraries}target/client/shaded.jar:$work/shop/target/classes" "$PROGRAMS/ShadedSerdes.java" "http://$http/registry"
}

bridge() (
  "${bin}java" -cp "$work/bridge/target/classes:$work/bridge/target/dependency/*" io.vertx.core.Launcher run Bridged -conf "{\"brokers\": \"$tcp\"}" &
  trap 'kill $!; wait' EXIT
  records labels 4 | grep 'ship$'
)

scripts/check/client-artifacts.sh "$repository"
cp -R docs/examples/shop "$work/shop"
maven -f "$work/shop/pom.xml" -Dmillrace.test.cache.dir= package
grep 'Tests run: [1-9]' "$work"/shop/target/surefire-reports/*.txt

mkdir -p "$work/bridge/src/main/java"
block java docs/build/vertx.md >"$work/bridge/src/main/java/Bridged.java"
block xml docs/build/java-client.md |
  sed "s|<dependencies>|&<dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>$VERTX_4</version></dependency>|" >"$work/bridge/pom.xml"
maven -f "$work/bridge/pom.xml" compile dependency:copy-dependencies

# shellcheck disable=SC2119
compat_start
scripts/millrace topic create orders labels archive rejected --partitions 6 -b "$tcp"
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
check 'the shop archives the label of an order, and it and its page run through a change of schema' shop
check "the shaded client takes the application's Avro and Vert.x classes" shaded_serdes
check 'a verticle of Vert.x 4 processes the order with the shaded client' bridge
compat_end
