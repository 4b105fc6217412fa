#!/usr/bin/env bash
# Measures nodes with the shipped memory under TCP producers that keep full batches of 16 kB in flight, with acks=all, in 12 partitions.
# The nodes take turns. Prints the records a second, the node's CPU time for a record, the refused batches, the lost connections,
# and its direct memory.
#
#   scripts/bench/many-producers.sh JAR...
#
# Environment:  CASES ("2800x5 1x256": producers x batches in flight)   ROUNDS (3)   WARM_UP_SECONDS (10; 1 after the first round)
#               MEASURED_SECONDS (5)   BASE_PORT (28500)
#
# It needs the jar and the tests' classes: mvn package -DskipTests.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
[[ $# -gt 0 ]] || { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}" >&2; exit 2; }

jars=("$@")
pids=()
status=0
work=$(mktemp -d)
trap 'kill -KILL "${pids[@]}" 2>/dev/null || :; rm -rf "$work"' EXIT
ulimit -n "$(ulimit -Hn)"

port() { echo $((${BASE_PORT:-28500} + 10 * $1 + $2)); }

for i in "${!jars[@]}"; do
  MILLRACE_JAR=${jars[i]} "$root/scripts/millrace" serve --data "$work/$i" --set "tcp.port=$(port "$i" 0)" \
    --set "http.port=$(port "$i" 1)" --set "kafka.port=$(port "$i" 2)" --set max.connections.per.ip=10000 \
    --set log.trash.ms=0 >"$work/$i.log" 2>&1 &
  pids+=($!)
  disown $!
done
for i in "${!jars[@]}"; do
  curl -fs -o /dev/null --retry 60 --retry-delay 1 --retry-connrefused "http://127.0.0.1:$(port "$i" 1)/health/ready" ||
    { cat "$work/$i.log" >&2; exit 1; }
done

printf 'jar\tcase\trecords/s\tµs for a record\trefused\tlost\tMB of direct memory\n'
for name in ${CASES:-2800x5 1x256}; do
  for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
    for i in "${!jars[@]}"; do
      printf '%s\t%s\t' "$(basename "${jars[i]}" .jar)" "$name"
      "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        -cp "$root/target/millrace.jar:$root/target/test-classes" io.millrace.process.ManyProducersRun "${pids[i]}" \
        "$(port "$i" 0)" "$(port "$i" 1)" "${name%x*}" "${name#*x}" $((round > 1 ? 1 : ${WARM_UP_SECONDS:-10})) "${MEASURED_SECONDS:-5}" ||
        { echo "failed; the node's log ends with: $(tail -n 3 "$work/$i.log")"; status=1; }
    done
  done
done
exit "$status"
