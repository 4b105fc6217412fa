#!/usr/bin/env bash
# The pauses of a broker with a large heap, for each collector. Clients fill the budget for state with small objects, which cost a
# collector most, and go on changing them. At the end a full collection is forced. Takes under 4 minutes.
#   scripts/bench/pauses.sh [COLLECTOR...]   Serial and G1 by default
# Environment: HEAP (8g), LOAD_SECONDS (90) for each collector, KIND (offsets) of state as in scripts/full.d/92-state-budget.sh.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28700}
source scripts/lib/local-run.sh
[[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: mvn -Pquick package'
trap end_run EXIT

# summarize LOG: the pauses in a collector's log, whose lines end with "BEFORE->AFTER(SIZE) 12.3ms".
summarize() {
  awk '
    !/ Pause .*ms$/ { next }
    /Diagnostic Command/ { forced = $NF + 0; heap = $(NF - 1); next }
    { ms = $NF + 0; count++; total += ms; full += ($0 ~ /Pause Full/); if (ms > longest) longest = ms }
    END {
      printf "%d pauses (%d full), %.1f s in all, the longest %d ms; a forced full collection %d ms, %s\n", count, full, total / 1000, longest, forced, heap
      exit !forced
    }' "$1"
}

[[ $# -gt 0 ]] || set -- Serial G1
NODES_ALONE=yes
# Large segments keep compaction from taking the CPU that fills the heap.
SETTINGS=(offsets.topic.segment.bytes=1073741824 offsets.topic.num.partitions=4
  group.initial.rebalance.delay.ms=0 group.consumer.session.timeout.ms=1800000)
javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp target/millrace.jar -d "$NODES_DIR/classes" scripts/full.d/programs/StateGrowth.java \
  src/test/java/io/millrace/testing/Speed.java
for collector in "$@"; do
  echo "$collector, with a heap of ${HEAP:=8g}:"
  export MILLRACE_JAVA_OPTS="-XX:+Use${collector}GC -Xmx$HEAP -XX:-ExplicitGCInvokesConcurrent -Xlog:gc:file=$NODES_DIR/$collector.gc"
  start_nodes 1 1
  # With many partitions, few requests make much state.
  java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dpartitions=1000 -cp "$NODES_DIR/classes:target/millrace.jar" StateGrowth \
    "$(node_port 1 kafka)" "$(node_port 1 http)" "$(node_pid 1)" "$NODES_DIR/notes" "${KIND:-offsets}" fill "${LOAD_SECONDS:-90}"
  jcmd "$(node_pid 1)" GC.run >/dev/null
  kill_node 1
  summarize "$NODES_DIR/$collector.gc"
  rm -rf "$(node_data 1)"
done
run_held=yes
