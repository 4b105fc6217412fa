#!/usr/bin/env bash
# Runs a send and a consumer group by host name on Vert.x 5.0.0 and on the latest release of each line, with that release's Netty.
# It needs the compiled tests and target/millrace.jar.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
export CLIENT=vertx-versions
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh

# Set by lib.sh.
# shellcheck disable=SC2154
work=$scratch
bin=${JAVA_HOME:+$JAVA_HOME/bin/}

# fetch VERSION: a version or a range of Vert.x, with its dependencies, into $work/lib
fetch() {
  rm -rf "${work:?}/lib"
  cat >"$work/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId><artifactId>vertx-version</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>$1</version></dependency>
  </dependencies>
</project>
POM
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -f "$work/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/lib"
}

# send_and_process TOPIC
# shellcheck disable=SC2154
send_and_process() {
  curl -fsS -H 'Content-Type: application/json' -d '{}' "http://$http/v1/topics/$1"
  "${bin}java" -XX:TieredStopAtLevel=1 -cp "$work/client:$work/lib/*:target/test-classes" io.millrace.client.VertxVersionCheck \
    "$work/client/io/millrace/client" "$1" "localhost:${tcp##*:}" "localhost:${http##*:}"
}

jar=$PWD/target/millrace.jar
mkdir "$work/client"
(cd "$work/client" && "${bin}jar" xf "$jar" && rm -r io/vertx io/netty META-INF)

# shellcheck disable=SC2119
compat_start
for version in 5.0.0 '[5.0,5.0.999]' '[5.1,5.1.999]' '[5.2,5.2.999]'; do
  fetch "$version"
  name=$(basename "$work"/lib/vertx-core-5*.jar .jar)
  check "a send and a group work on $name" send_and_process "$name"
done
compat_end
