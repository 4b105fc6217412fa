#!/usr/bin/env bash
# Three nodes that know each other by name. One is killed, and the name server stops answering: the other two must go on without a pause.
# Needs root, for a resolv.conf that only the nodes see.
#
# Environment: RATE (500) values a second; SILENT_SECONDS (60); SILENT_LIMIT_MS (3000), the longest gap after the kill; BASE_PORT (28000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28000}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
readonly TOPIC=names NAME_SERVER=127.0.9.53

if ! unshare --mount true 2>/dev/null; then
  echo 'not run: the silent name server (needs root and mount namespaces)'
  exit
fi

# In a mount namespace of its own, each node has this name server.
node_command() {
  printf '%s\n' unshare --mount --propagation private sh -c "mount --bind $NODES_DIR/resolv.conf /etc/resolv.conf && exec \"\$@\"" sh
}
node_name() { echo "node$1.test"; }

require_run
echo "nameserver $NAME_SERVER" >"$NODES_DIR/resolv.conf"
java scripts/full.d/programs/NameServer.java "$NAME_SERVER" "$NODES_DIR/silence" >"$NODES_DIR/names.log" 2>&1 &
names=$!
trap 'end_run; kill "$names"' EXIT
await_that 30 'the name server answers' grep -q answering "$NODES_DIR/names.log"
seeds=
for i in 1 2 3; do seeds+=${seeds:+,}node$i.test:$(node_port "$i" cluster); done
echo "$seeds" >"$NODES_DIR/seeds"

start_nodes 3 1 2 3
await_that 60 'three nodes vote' cluster_says 1 '(.voters | length) == 3 and (.brokers | length) == 3'
TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap 1 2)"
touch "$NODES_DIR/silence"
kill_node 3
say 'node 3 killed, the name server is silent'
sleep "${SILENT_SECONDS:-60}"
rm "$NODES_DIR/silence"
start_nodes 3 3
await_that 90 'node 3 is back, everything three times' is_whole 1
finish "$TOPIC" 1 2 3
require_gap "$TOPIC" "${SILENT_LIMIT_MS:-3000}"
run_held=yes
