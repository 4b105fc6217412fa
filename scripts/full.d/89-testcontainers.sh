#!/usr/bin/env bash
# The image in Testcontainers' Kafka modules for Java and Node, through a podman service of its own. Environment: BASE_IMAGE, MAVEN_FLAGS.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/local-run.sh
source scripts/lib/containers.sh
# The module for Node needs a version as the tag.
readonly IMAGE=localhost/millrace-test:0.0.0 SOURCES=src/it/testcontainers WORK=$PWD/target/testcontainers

# The modules publish ports on all addresses, so after the downloads the run gets a network of its own.
if [[ ${1:-} != inside ]]; then
  rmdir "$NODES_DIR"
  unshare --net true 2>/dev/null || { echo 'not run: Testcontainers (needs root and namespaces)' && exit; }
  can_run Testcontainers npm podman podman-compose kcat jq curl ip:iproute2 || exit 0
  mkdir -p "$WORK"
  read -ra flags <<<"${MAVEN_FLAGS:-}"
  mvn --batch-mode --quiet "${flags[@]}" -f "$SOURCES/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath \
    -Dmdep.outputFile="$WORK/classpath"
  # Version 12.2 of the module does not wait for a broker to start.
  npm install --prefix "$WORK" --ignore-scripts --no-audit --no-fund --loglevel=error @testcontainers/kafka@11.14.0
  cp "$SOURCES/module.mjs" "$WORK"
  exec unshare --net bash scripts/full.d/89-testcontainers.sh inside
fi
ip link set lo up
require_image Testcontainers
podman tag "$MILLRACE_IMAGE" "$IMAGE"

# The reaper and the startup checks would pull images.
export DOCKER_HOST=unix://$NODES_DIR/podman.sock TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1
podman system service --time 0 "$DOCKER_HOST" &>"$NODES_DIR/podman.log" &
service=$!
end() {
  set +e
  kill "$service"
  podman ps --all --format '{{.ID}} {{.Image}}' | sed -n "s| $IMAGE\$||p" | xargs -r podman rm --force --volumes --time 0
  podman untag "$IMAGE" "$IMAGE"
  end_run
}
trap end EXIT
await_that 30 'podman listens' curl -sf -o /dev/null --unix-socket "$NODES_DIR/podman.sock" http://localhost/_ping

java -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$(<"$WORK/classpath")" "$SOURCES/src/main/java/Modules.java" "$IMAGE"
node "$WORK/module.mjs" "$IMAGE"
run_held=yes
