#!/usr/bin/env bash
# A cluster grows old: three nodes with four loops, TLS and log-ins carry transactions, compaction, queues, tiers, a link and WebSocket
# readers, while clients, groups, topics and two of the nodes come and go. Applications must miss nothing, nothing may grow by more than a
# tenth in the last two thirds of the run, and each warning must have a cause. See "Soak test" in docs/internals/testing.md.
#
#   98-aging.sh             runs, and gives the verdict
#   98-aging.sh --verdict   only judges the files of a run, also of one that goes on
#
# It needs the jar and the tests' classes: mvn package -DskipTests.
# Environment: MINUTES (90), BASE_PORT (19000), MILLRACE_JAVA_OPTS (for the nodes).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

run=target/aging
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes)
if [[ ! -f target/millrace.jar || ! -d target/test-classes/io/millrace/aging ]]; then
  echo "98-aging.sh: the jar or the tests' classes are missing; build them with: mvn package -DskipTests" >&2
  exit 1
fi

case ${1:-} in
  --verdict) ;;
  '')
    scripts/class-archive.sh --if-needed
    rm -rf "$run"
    mkdir "$run"
    chmod o-r target/test-classes/tls/*.key.pem # A node warns of a key that others can read.
    echo "aging: ${MINUTES:-90} minutes; journals and logs are in $run"
    "${java[@]}" -Dmillrace.aging.port="${BASE_PORT:-19000}" -Dmillrace.wait.seconds=150 io.millrace.aging.AgingRun \
      "$run" "${MINUTES:-90}" >"$run/clients.log" 2>&1 &
    trap 'kill $! 2>/dev/null' EXIT
    wait $!
    trap - EXIT
    ;;
  *) echo 'usage: 98-aging.sh [--verdict]' >&2; exit 2 ;;
esac
"${java[@]}" io.millrace.aging.Verdict "$run"
