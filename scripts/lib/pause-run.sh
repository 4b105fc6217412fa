# shellcheck shell=bash
# The run of scripts/faults.sh --pauses, to be sourced after fault-run.sh and fault-scenarios.sh.
#
# A team has Java and JavaScript clients of every kind. One team lives through all faults. Clients leave a node that fails, so each fault
# gets two more: one on the failing node, and one on the others. NODES_DIR/journal has all their events, which report.mjs judges.

readonly PAUSE_PROGRAMS=src/test/resources/pauses
readonly PAUSE_FAULTS='freeze clients_cut isolation link_cut kill rolling_restart'
readonly PROXY_ADDRESS=127.0.0.1:8000
readonly OUTSTANDING=4 # An exit code of report.mjs.
SEED=${FAULTS_SEED:-1}
CLIENT_JAR=${FAULTS_CLIENT_JAR:-${MILLRACE_JAR:-target/millrace.jar}}
client_pids=()

# The optimizing compilers of three young JVMs would take the CPU time of a small machine.
export MILLRACE_JAVA_OPTS=${MILLRACE_JAVA_OPTS--XX:TieredStopAtLevel=1}

# One for each of three partitions, in their order.
export KEYS='f a b'

# Only what the lab's addresses require.
# Each team has new queues, which would otherwise begin with the jobs of earlier faults.
node_settings() {
  printf '%s\n' insecure.allow=true cluster.private.network=true "http.allowed.hosts=$(node_host "$1"),127.0.0.1" \
    group.share.auto.offset.reset=latest
}

node_program() {
  [[ " ${FAULTS_RELEASED_NODES:-} " != *" $1 "* ]] || printf '%s\n' env "MILLRACE_JAR=${RELEASED_JAR:?}"
  echo "$PWD/scripts/millrace"
}

# limits_of FAULT ROLE: the longest pauses that are good enough, in seconds: of a client, of a reader by URL, and of a job.
limits_of() {
  local limits extra=0
  # Until the proxy notices a frozen node, a handshake can go there, and then runs into its timeout of 12 s.
  [[ ${FAULTS_PROXY:-no} != yes ]] || { echo 14 14 14 && return; }
  case $1 in
    start_while_fenced) echo 1.5 && return ;;
    rolling_restart) echo 3 3 5 && return ;;
    kill) limits=(2 2 2) ;;
    freeze | clients_cut) limits=(6 8 6) ;;
    isolation) limits=(6 6 6) ;;
    link_cut) limits=(10 10 10) ;;
  esac
  [[ $2 != controller || $1 == clients_cut ]] || extra=2
  echo $((limits[0] + extra)) $((limits[1] + extra)) $((limits[2] + extra))
}

mark() { echo "$(date +%s%3N) $*" >>"$NODES_DIR/journal"; }

tell_clients() {
  mark "$@"
  echo "$*" >>"$NODES_DIR/commands"
}

# within SECONDS COMMAND...: waits until the command succeeds, or ends the run.
within() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    [[ $SECONDS -lt $deadline ]] || fail "not within $1 s: ${*:2}"
    sleep 0.5
  done
}

# start_program NAME COMMAND...: on the clients' host, in the background.
start_program() {
  local words
  mapfile -t words < <(client_command)
  "${words[@]}" "${@:2}" < <(tail -n +1 -f --pid=$$ "$NODES_DIR/commands" 2>&-) >>"$NODES_DIR/journal" 2>"$NODES_DIR/$1.log" &
  client_pids+=($!)
}

# The manual's configuration, without TLS.
start_proxy() {
  sed -n '/^defaults/,/node3/p' docs/operate/reverse-proxy.md |
    sed "s/bind .*/bind $PROXY_ADDRESS/; s/10\.0\.2\./$LAB_NET./; /X-Forwarded-Proto/d" >"$NODES_DIR/haproxy.cfg"
  start_program haproxy haproxy -n 2000 -db -f "$NODES_DIR/haproxy.cfg"
}

start_pause_clients() {
  local nodes http java jar
  mapfile -t nodes < <(seq 1 "$SIZE")
  http=$(addresses http "${nodes[@]}")
  java=("$(bootstrap "${nodes[@]}")" tcp)
  jar=$(readlink -f "$CLIENT_JAR")
  : >"$NODES_DIR/commands"
  if [[ ${FAULTS_PROXY:-no} == yes ]]; then
    start_proxy
    http=$PROXY_ADDRESS
    java=("$PROXY_ADDRESS" websocket)
  fi
  (cd "$NODES_DIR" && jar xf "$jar" io/millrace/javascript)
  start_program javascript node --no-warnings "$PAUSE_PROGRAMS/clients.mjs" \
    "$(readlink -f "$NODES_DIR")/io/millrace/javascript/millrace.js" "$http"
  start_program java env MILLRACE_LOG_LEVEL=INFO java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$jar" src/test/java/io/millrace/pauses/PauseClients.java "${java[@]}"
}

is_ready() { [[ $(grep -c " ready [A-Za-z]*/$1 " "$NODES_DIR/journal") -eq 2 ]]; }

# open_team NAME I...: starts a team while these nodes refuse new connections.
open_team() {
  local i
  for i in "${@:2}"; do lab_on "$i" iptables -A INPUT -s "$(lab_host "$LAB_CLIENT")" -p tcp --syn -j REJECT --reject-with tcp-reset; done
  tell_clients open "$1"
  within 45 is_ready "$1"
  heal "$SIZE"
}

# preferred_leaders I: the three nodes that lead the topic's partitions without a fault, as node I knows them.
preferred_leaders() { topic_field "$1" 'replicas[0]' | sort -u; }

# is_settled: the quorum is complete, all replicas are in sync, and each partition of the topic has another leader.
is_settled() {
  ask 1 /v1/cluster | jq -e --argjson voters $((SIZE < 5 ? 3 : 5)) \
    '(.voters | length) == $voters and .offlinePartitionCount + .underReplicatedPartitionCount == 0' >/dev/null &&
    [[ $(topic_field 1 leader | sort -u | grep -cxF "$(preferred_leaders 1)") == 3 ]]
}

has_all_nodes() { [[ $(ask 1 /v1/cluster | jq '[.brokers[] | select(.fenced | not)] | length') == "$SIZE" ]]; }
is_caught_up() { ask "$1" /health/caught-up --fail >/dev/null; }
is_fenced() { [[ $(ask "$(others "$1" | sed -n 1p)" /v1/cluster | jq ".brokers[] | select(.nodeId == $1) | .fenced" 2>/dev/null) == true ]]; }

restart() {
  mark starts "$1"
  start_node "$1" "$SIZE"
  await_node "$1" 90
}

pause_freeze() {
  local until=$((SECONDS + HOLD_SECONDS))
  signal_node "$VICTIM" STOP
  within 15 is_fenced "$VICTIM"
  mark begin start_while_fenced "$(limits_of start_while_fenced)"
  sleep $((until > SECONDS ? until - SECONDS : 1))
  mark end start_while_fenced
  signal_node "$VICTIM" CONT
  EVIDENCE='the node was fenced'
}

pause_clients_cut() { cut_off "$LAB_CLIENT"; }

# shellcheck disable=SC2046  # a list of words
pause_isolation() { cut_off $(others "$VICTIM"); }

pause_link_cut() { cut_off "$(others "$VICTIM" | grep -vx "$(controller_node)" | sed -n 1p)"; }

pause_kill() {
  local before
  before=$(epochs)
  kill_node "$VICTIM"
  sleep "$HOLD_SECONDS"
  # With more than three nodes, the controller may lead no partition.
  if [[ $(preferred_leaders "$(others "$VICTIM" | sed -n 1p)") != *"$VICTIM"* ]] && is_fenced "$VICTIM"; then EVIDENCE='the node was fenced'; fi
  elected "$before" "$VICTIM"
  restart "$VICTIM"
}

pause_rolling_restart() {
  local i before
  before=$(epochs)
  for i in "$VICTIM" $(others "$VICTIM"); do
    mark stops "$i"
    stop_node "$i"
    restart "$i"
    within 90 is_caught_up "$i"
  done
  elected "$before"
}

# await_deliveries OFFSET: until nothing is outstanding in the journal from there on, or for longer than a job's lock.
await_deliveries() {
  local deadline=$((SECONDS + 45)) code=$OUTSTANDING
  while [[ $code -eq $OUTSTANDING && $SECONDS -lt $deadline ]]; do
    sleep 1
    code=0
    tail -c "+$(($1 + 1))" "$NODES_DIR/journal" | nice node "$PAUSE_PROGRAMS/report.mjs" >"$NODES_DIR/last-fault.txt" || code=$?
  done
}

# run_pause FAULT ROLE NUMBER
run_pause() {
  local fault=$1 role=$2 teams=("on$SEED-$3" "beside$SEED-$3") offset
  VICTIM=$(controller_node)
  [[ $role == controller ]] || VICTIM=$(preferred_leaders 1 | grep -vx "$VICTIM" | sed -n "$(((SEED + $3) / 2 % 2 + 1))p")
  open_team "${teams[1]}" "$VICTIM"
  # shellcheck disable=SC2046  # a list of words
  open_team "${teams[0]}" $(others "$VICTIM")
  offset=$(stat -c %s "$NODES_DIR/journal")
  sleep 4 # Java clients probe the other nodes again.
  within 90 is_settled
  EVIDENCE=
  mark connections "$(client_run ss -Htn state established dst "$(node_host "$VICTIM")" | wc -l)" to node "$VICTIM"
  mark begin "$fault:$role" "$(limits_of "$fault" "$role")"
  echo "-- $(date -u +%T.%3N) $fault of node $VICTIM ($role)" >&2
  "pause_$fault"
  heal "$SIZE"
  mark healed
  [[ -n $EVIDENCE ]] || fail "$fault had no effect"
  await_in_sync || fail "replicas are out of sync 60 s after $fault"
  sleep 2
  mark end "$fault:$role"
  await_deliveries "$offset"
  tell_clients close "${teams[0]}"
  tell_clients close "${teams[1]}"
}

# run_pauses [FAULT[:ROLE]]...
run_pauses() {
  local faults each number=0 roles=(other controller) shape='"partitions":3,"replicationFactor":3' was_kept=$keep
  read -ra faults <<<"${*:-$PAUSE_FAULTS}"
  for each in "${faults[@]}"; do
    [[ $each =~ ^(${PAUSE_FAULTS// /|})(:controller|:other)?$ ]] || fail "there is no fault '$each'; there are: $PAUSE_FAULTS"
  done
  trap 'kill "${client_pids[@]}" 2>/dev/null || :; end_lab' EXIT
  keep=yes
  reset_scenario gates
  HOLD_SECONDS=${FAULTS_SECONDS:-25}
  start_cluster
  within 60 has_all_nodes
  create_topic 1 gates "{$shape,\"settings\":{\"key.index.enable\":\"true\"}}"
  create_topic 1 jobs "{$shape}"
  create_topic 1 people "{$shape,\"settings\":{\"presence.enable\":\"true\"}}"
  start_pause_clients
  open_team always
  tell_clients newcomers
  for each in "${faults[@]}"; do
    number=$((number + 1))
    [[ $each == *:* ]] || each+=:${roles[(SEED + number) % 2]}
    run_pause "${each%:*}" "${each#*:}" "$number"
  done
  kill "${client_pids[@]}"
  node "$PAUSE_PROGRAMS/report.mjs" <"$NODES_DIR/journal" || exit 1
  keep=$was_kept
}
