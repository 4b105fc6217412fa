#!/usr/bin/env bash
# Two users' pages in Chromium show their own open orders on three nodes, while orders change, the pages' node is killed and their tickets
# expire. Both have to equal a model, and neither may read or change the other's orders.
# Environment: SEED (1), BASE_PORT (27650).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27650}
source scripts/lib/local-run.sh
require_run
offer_browser
[[ -x /usr/bin/chromium ]] || exit 0

has_admin() { cat "$NODES_DIR"/data-*/admin.properties >"$NODES_DIR/admin.properties" 2>/dev/null; }

mkdir "$NODES_DIR/classes"
javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp target/millrace.jar -d "$NODES_DIR/classes" \
  scripts/full.d/programs/views/OpenOrders.java src/test/java/io/millrace/testing/BrowserPage.java
SETTINGS=(security.mode=enforce)
start_nodes 3 1 2 3
await_that 60 'the cluster has an administrator' has_admin
java -XX:TieredStopAtLevel=1 -cp "$NODES_DIR/classes:target/millrace.jar" OpenOrders "$NODES_DIR" "${SEED:-1}" "$(node_pid 1)" \
  "http://127.0.0.1:$(node_port 1 http)" "http://127.0.0.1:$(node_port 2 http)" "http://127.0.0.1:$(node_port 3 http)"
run_held=yes
