#!/usr/bin/env bash
# The console beside a topic with 200,000 records a second for SECONDS_WATCHED (60): its heap and rows stay level, no task takes 100 ms, and
# it costs the broker hardly any CPU time. Then the list of 5,000 topics, which has to be there in 200 ms.
# Before that, the tasks of ConsoleTasksIT with each step checked light, dark and on a phone; the pictures go to target/console-pictures.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27500}
source scripts/lib/local-run.sh
require_run
offer_browser
[[ -x /usr/bin/chromium ]] || exit 0

# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} test -Dtest=ConsoleTasksIT -Dmillrace.pictures=target/console-pictures

NODES_ALONE=yes
start_nodes 1 1
mkdir "$NODES_DIR/classes"
javac -nowarn -cp target/millrace.jar -d "$NODES_DIR/classes" scripts/full.d/programs/ConsoleLoad.java scripts/bench/load/CpuTime.java \
  src/test/java/io/millrace/testing/{BrowserPage,Speed}.java
java -Xmx512m -cp "$NODES_DIR/classes:target/millrace.jar" ConsoleLoad "127.0.0.1:$(node_port 1 tcp)" "127.0.0.1:$(node_port 1 http)" \
  "${SECONDS_WATCHED:-60}" "$NODES_DIR/profile" "$(node_pid 1)"
run_held=yes
