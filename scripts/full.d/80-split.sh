#!/usr/bin/env bash
# Splits a topic while every kind of client writes and reads it. The clients note what they see, and programs/split/check.mjs judges that.
#
#   scripts/full.d/80-split.sh [growth] [control] [forced]   these parts, by default all
#
#   growth   One node and one partition become three and eight, and a leader is killed between the two steps of the last split.
#   control  With "topic alter --partitions" in place of the split, the same check must find keys out of order.
#   forced   Kafka's clients and those of the last release without splits make the split need --force, and lose nothing in it.
#
# Environment: BASE_PORT (25200); KEEP=yes keeps the files.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [[ $# -ne 1 ]]; then
  [[ $# -gt 0 ]] || set -- growth control forced
  code=0
  for part in "$@"; do bash scripts/full.d/80-split.sh "$part" || code=$?; done
  exit "$code"
fi

BASE_PORT=${BASE_PORT:-25200}
export MILLRACE_EVENT_LOOPS=${MILLRACE_EVENT_LOOPS:-2} MILLRACE_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${MILLRACE_JAVA_OPTS:-}"
source scripts/lib/local-run.sh
source scripts/lib/released.sh

readonly TOPIC=orders PROGRAMS=scripts/full.d/programs/split RUN=$NODES_DIR/run RELEASE=abc47a7
readonly CLIENT=$PWD/src/main/resources/io/millrace/javascript/millrace.js
# The session is long enough to hold a split open with a frozen node. Leaders move early, so that no split is blamed for their pause.
SETTINGS=(broker.session.timeout.ms=25000 auto.leader.rebalance.delay.ms=1000 group.initial.rebalance.delay.ms=0
  offsets.topic.num.partitions=3 transaction.state.log.num.partitions=3)
programs=()

end_split_run() {
  local pid
  [[ -e $RUN/command.stopped || ! -e $RUN/command.pid ]] || programs+=("$(<"$RUN/command.pid")")
  for pid in "${programs[@]}"; do kill -KILL "$pid" 2>/dev/null || :; done
  [[ ${KEEP:-no} != yes ]] || run_held=no
  end_run
}

millrace() { scripts/millrace "$@" -b "$(bootstrap 1)"; }

# mark EVENT PARTITIONS: a line of the file that folder.mjs describes.
mark() { echo "$(date +%s%3N) $*" >>"$RUN/events"; }

require_programs() {
  local pid
  for pid in "${programs[@]}"; do
    kill -0 "$pid" 2>/dev/null || fail "a program of the clients has ended: $(tail -n 25 "$RUN/java.log" "$RUN/javascript.log")"
  done
}

# has_signals NAME...
has_signals() {
  local name
  require_programs
  for name in "$@"; do [[ -e $RUN/$name ]] || return 1; done
}

have_writers_stopped() {
  local file
  for file in "$RUN"/*.writer; do has_signals "$(basename "$file" .writer).stopped" || return 1; done
}

check() { node $PROGRAMS/check.mjs "$RUN" "$@"; }

has_all_arrived() { require_programs && check arrived; }

# topic_says I FILTER: whether a jq filter holds of the topic as node I sees it.
topic_says() { ask "$1" "/v1/topics/$TOPIC" | jq -e "$2" >/dev/null 2>&1; }

has_three_replicas() { topic_says 1 'all(.partitions[]; (.replicas | length) == 3)' && cluster_says 1 '(.voters | length) == 3' && is_whole 1; }

has_three_leaders() { topic_says 1 '([.partitions[].leader] | unique) == [1, 2, 3]'; }

# is_between_steps I: whether a split has begun and not ended. The request changes nothing, since a topic cannot shrink.
is_between_steps() { [[ $(ask "$1" "/v1/topics/$TOPIC" -X PATCH -H 'Content-Type: application/json' -d '{"partitions":1}') == *'is being split'* ]]; }

# start_program NAME COMMAND...
start_program() {
  "${@:2}" >"$RUN/$1.log" 2>&1 </dev/null &
  programs+=($!)
  disown $!
}

# begin JAR MODULE LAG_MS [released]: node 1 and the clients, from this jar and this JavaScript client. Returns when all write and read.
begin() {
  local kafka=() topic
  [[ -z ${4:-} ]] || kafka=("$(addresses kafka 1)")
  mkdir "$RUN"
  start_node 1 1
  javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp "$1" -d "$NODES_DIR/classes" $PROGRAMS/*.java
  await_node 1 90
  for topic in $TOPIC inputs; do ask 1 "/v1/topics/$topic" -f -m 30 -H 'Content-Type: application/json' -d '{"partitions":1}' >/dev/null; done
  start_program java java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$NODES_DIR/classes:$1" split.JavaClients \
    "$RUN" "$(bootstrap 1 2 3)" "$3" "${kafka[@]}"
  start_program javascript node --no-warnings $PROGRAMS/clients.mjs \
    "$RUN" "$2" "$(addresses http 1 2 3)" "$(bootstrap 1 2 3)" "${@:3}"
  await_that 30 'the readers have subscribed' has_signals java.ready javascript.ready
  touch "$RUN/write"
  sleep 4
}

take_tokens() {
  touch "$RUN/take-tokens"
  await_that 10 'two readers have left with their tokens' has_signals java.token javascript.token
}

# split_to PARTITIONS SECONDS OPTION...: a split without a fault, and some time for the clients to settle.
split_to() {
  mark split "$1"
  say "$(millrace topic split $TOPIC --from $(($1 / 2)) "${@:3}" | sed -n 1p); $(topic_shares 1 $TOPIC)"
  topic_says 1 "(.partitions | length) == $1" || fail "the topic does not have $1 partitions"
  sleep "$2"
  require_programs
  mark settled "$1"
}

# split_with_kill: from four partitions to eight. A frozen node keeps the split from its second step, while another leader is killed.
split_with_kill() {
  local controller killed frozen command
  controller=$(ask 1 /v1/cluster | jq -e .controller)
  killed=$((controller % 3 + 1))
  frozen=$((killed % 3 + 1))
  has_three_leaders || fail "not every node leads a parent: $(topic_shares 1 $TOPIC)"
  sleep 2 # The longest pause that a split may cause. What began in the last one must not wait for the fault.
  mark fault 8
  signal_node $frozen STOP
  # The frozen node cannot be examined, so the command needs --force. Without --from it would wait for that node twice.
  scripts/millrace topic split $TOPIC --from 4 --force -b "$(bootstrap "$controller")" >"$RUN/split.log" 2>&1 &
  command=$!
  # The other nodes' groups wait for it too, so the examination takes its whole 12 s.
  await_that 22 "node $frozen is frozen, and the split has begun" is_between_steps "$controller"
  sleep 0.5
  is_between_steps $killed || fail "node $killed does not find the split between its steps"
  kill_node $killed
  topic_says "$controller" "(.partitions | length) == 4 and any(.partitions[]; .leader == $killed)" ||
    fail "node $killed was not killed as a leader before the second step: $(topic_shares "$controller" $TOPIC)"
  signal_node $frozen CONT
  say "node $killed, a parent's leader, was killed between the two steps"
  wait $command || fail "the split has failed: $(<"$RUN/split.log")"
  say "$(head -n 1 "$RUN/split.log"); $(topic_shares "$controller" $TOPIC)"
  sleep 3
  start_nodes 1 $killed
}

# drain PARTITIONS: stops the writers, and lets all readers finish. If one does not, the check says what it lacks.
drain() {
  mark stop "$1"
  touch "$RUN/stop"
  await_that 30 'the writers have stopped' have_writers_stopped
  touch "$RUN/afterwards"
  await_that 45 'every reader has every record' has_all_arrived || :
  echo >"$RUN/command-afterwards.reader"
  millrace consume $TOPIC --template "$(date +%s%3N) 0 %p %o %k %s\n" >"$RUN/command-afterwards.read"
  require_programs
}

growth() {
  local lag_seconds=60 last_split
  begin target/millrace.jar "$CLIENT" $((lag_seconds * 1000))
  take_tokens
  sleep 4
  split_to 2 8
  start_nodes 1 2 3
  await_that 90 'three nodes have the topic' has_three_replicas
  touch "$RUN/grown"
  sleep 8
  split_to 4 12
  split_with_kill
  last_split=$SECONDS
  await_that 60 'three nodes have the topic again' has_three_replicas
  await_that 60 'each of them leads a part of it' has_three_leaders
  say "$(topic_shares 1 $TOPIC)"
  sleep 8
  # Until the readers that lag have reached the last split.
  while ((SECONDS < last_split + lag_seconds - 5)); do sleep 1; done
  mark settled 8
  drain 8
  check all $((lag_seconds * 1000))
}

control() {
  local partitions verdict
  begin target/millrace.jar "$CLIENT" 5000
  take_tokens
  for partitions in 2 4 8; do
    mark alter $partitions
    millrace topic alter $TOPIC --partitions $partitions >/dev/null
    sleep 2
  done
  drain 8
  if verdict=$(check order); then fail "the check has passed without splits: $verdict"; fi
  grep -q '^VIOLATION order: ' <<<"$verdict" || fail "the check has failed, but not for the order: $verdict"
  say "with added partitions, the check fails as it should: $(awk '/^VIOLATION order: / { printf "%s %s ", $3, $5 }' <<<"$verdict")too early"
}

forced() {
  local told name
  RELEASED_JAR= # The check may have named the jar of a later release.
  require_release "a split with the clients of $RELEASE"
  RELEASED_JAR=$(readlink -f "$RELEASED_JAR")
  (cd "$NODES_DIR" && jar xf "$RELEASED_JAR" io/millrace/javascript)
  begin "$RELEASED_JAR" "$NODES_DIR/io/millrace/javascript/millrace.js" 0 released
  if told=$(millrace topic split $TOPIC 2>&1); then fail "the split did not need --force: $told"; fi
  say "refused: $told"
  for name in "Kafka producer 'kafka'" "Kafka group 'kafka-group-classic'" "Kafka group 'kafka-group-consumer'" "producer 'java'" \
    "JavaScript client 'javascript'" --force; do
    [[ $told == *"$name"* ]] || fail "the refusal does not name $name"
  done
  topic_says 1 '(.partitions | length) == 1' || fail 'the refused command has split the topic'
  split_to 2 4 --force
  split_to 4 6 --force
  drain 4
  check loss
}

[[ $1 =~ ^(growth|control|forced)$ ]] || { rmdir "$NODES_DIR" && fail "unknown part '$1'; expected growth, control or forced"; }
can_run 'splits under load' node:nodejs || { rmdir "$NODES_DIR" && exit; }
require_run
trap end_split_run EXIT
run_began=$SECONDS
case $1 in growth) growth ;; control) control ;; forced) forced ;; esac
say "$1: everything held"
run_held=yes
