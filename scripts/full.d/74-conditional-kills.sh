#!/usr/bin/env bash
# Ten writers count one key up with conditional appends on three nodes, while its leader is killed again and again. No step may be lost or
# doubled. Before that, each writes a key of its own, which shows the rate without conflicts.
# Environment: STEPS (10000), BASE_PORT (27550).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-27550}
source scripts/lib/local-run.sh
source scripts/lib/key-run.sh
require_run

readonly LEAST_KILLS=3
STEPS=${STEPS:-10000}
writers=
kills=0
trap '[[ -z $writers ]] || kill -KILL $writers 2>/dev/null || :; end_run' EXIT

# has_reached NUMBER: whether the counter is as far, or its writers have ended.
has_reached() {
  ! kill -0 "$writers" 2>/dev/null ||
    ask 1 /v1/topics/counter/keys/counter | jq -e --argjson least "$1" '.value | split(" ")[0] | tonumber >= $least' >/dev/null 2>&1
}

compile_key_programs
start_nodes 3 1 2 3
for topic in apart counter; do
  send_topic POST $topic '{"partitions":1,"replicationFactor":3,"settings":{"key.index.enable":"true"}}'
done
key_program Counter "$(bootstrap 1 2 3)" apart apart 16
"${key_java[@]}" Counter "$(bootstrap 1 2 3)" counter count "$STEPS" 2>"$NODES_DIR/writers.log" &
writers=$!
for sixth in 1 2 3 4 5; do
  await_that 300 "the counter is at $((STEPS * sixth / 6))" has_reached $((STEPS * sixth / 6))
  kill -0 "$writers" 2>/dev/null || break
  leader=$(leader_of 1 counter)
  kill_node "$leader"
  kills=$((kills + 1))
  start_nodes 3 "$leader"
  await_that 90 "node $leader, the leader, was killed; everything is whole" is_whole "$leader"
done
wait "$writers" || { tail -n 20 "$NODES_DIR/writers.log" >&2 && exit 1; }
writers=
say "counted through $kills kills of its leader"
[[ $kills -ge $LEAST_KILLS ]] || { say 'the writers were too fast for this machine to kill and restart nodes; raise STEPS' && exit 1; }
run_held=yes
