#!/usr/bin/env bash
# An hour of mixed use of one broker with the memory that it is shipped with: nothing acknowledged is missed by a group, and heap,
# memory, threads and open files stay as they are. MINUTES (60) says how long.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27000}
source scripts/lib/local-run.sh
require_run

# Producers that are gone are remembered for ten minutes instead of a day, so that their number settles within the run.
SETTINGS=(producer.id.expiration.ms=600000)
NODES_ALONE=yes
start_nodes 1 1
mkdir "$NODES_DIR/classes"
javac -nowarn -cp target/millrace.jar -d "$NODES_DIR/classes" scripts/full.d/programs/MixedUse.java
java -Xmx512m -cp "$NODES_DIR/classes:target/millrace.jar" MixedUse "127.0.0.1:$(node_port 1 kafka)" "127.0.0.1:$(node_port 1 http)" \
  "$(node_pid 1)" "${MINUTES:-60}" 2>"$NODES_DIR/clients.log"
if grep -E ' (WARN|ERROR) ' "$NODES_DIR/1.log"; then say 'the broker has said something that somebody should look at'; fi
run_held=yes
