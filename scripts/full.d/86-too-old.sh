#!/usr/bin/env bash
# An operator begins a rolling upgrade from a release that is too old for it, under load. The upgraded node must stop and say what to do,
# and start again with its old release. Then all nodes are stopped, and started with this build, one of them late.
# Nothing acknowledged may be lost.
#
# Environment: RELEASE (e30b40a, which is 0.10.0), the commit of the old release; OLD_JAR, its jar (built from the commit if this is not
# set); RATE (500) values a second; BASE_PORT (25100).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25100}
source scripts/lib/local-run.sh
source scripts/lib/released.sh

readonly RELEASE=${RELEASE:-e30b40a} TOPIC=upgrade
RELEASED_JAR=${OLD_JAR:-}

is_joined() { is_whole "$1" && cluster_says "$1" '[.brokers[] | select(.fenced | not)] | length == 3'; }

# is_refused I: whether node I has ended, and has named the way since its last start.
is_refused() {
  [[ -z $(node_pid "$1") ]] &&
    awk '/^---- start$/ { told = 0 } /A rolling upgrade needs [0-9]+\. Upgrade to / { told = 1 } END { exit !told }' "$NODES_DIR/$1.log"
}

# try_upgrade I
try_upgrade() {
  stop_node "$1"
  start_node "$1" 3
  await_that 90 "node $1 refuses this build" is_refused "$1"
  await_end "$1" 20
  say "$(tail -n 1 "$NODES_DIR/$1.log")"
  MILLRACE_JAR=$RELEASED_JAR start_nodes 3 "$1"
  await_that 90 "node $1 runs $RELEASE again, everything whole" is_joined "$1"
}

require_run
require_release "a rolling upgrade from $RELEASE"
MILLRACE_JAR=$RELEASED_JAR start_nodes 3 1 2 3
TOPICS=("$TOPIC")
# The clients of this build need newer nodes.
MILLRACE_JAR=$RELEASED_JAR start_load "$TOPIC" "$(bootstrap 1 2 3)"
await_that 60 'everything whole' is_joined 1

controller=$(ask 1 /v1/cluster | jq -e .controller)
try_upgrade $((controller % 3 + 1))
try_upgrade "$controller"

for i in 1 2 3; do stop_node "$i"; done
start_nodes 3 2 3
say 'two nodes run this build without the third'
start_nodes 3 1
await_that 90 'all nodes run this build, everything whole' is_joined 1
finish "$TOPIC" 1 2 3
run_held=yes
