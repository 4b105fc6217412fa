#!/usr/bin/env bash
# Runs Millrace's own clients while their nodes change, in a network namespace. Logs go to target/nodes-replaced.
#
#   scripts/full.d/81-nodes-replaced.sh [replace] [kills]
#
# replace: three nodes are replaced in turn, under Java clients that know only their addresses, and 600 (PAGES) JavaScript clients
#          behind nginx. Those must spread over the new nodes, and then stay for 300 (QUIET) seconds.
# kills:   in each of 12 (ROUNDS) rounds, the Java clients lose all packets from one node for a while, and another node is killed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if [[ ${1:-} != inside ]]; then
  if ! hash nginx node jq curl ip 2>/dev/null || ! unshare --net true 2>/dev/null; then
    echo 'not run: replaced nodes (needs nginx, Node, jq, curl and network namespaces)'
    exit 0
  fi
  [[ $# -gt 0 ]] || set -- replace kills
  for part in "$@"; do unshare --net scripts/full.d/81-nodes-replaced.sh inside "$part"; done
  exit 0
fi

NODES_DIR=$PWD/target/nodes-replaced/$2
jar=${JAR:-$PWD/target/millrace.jar}
pages=${PAGES:-600}
java=(java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m)
others=()
source scripts/lib/nodes.sh
node_host() { echo 127.0.0.1; }
node_port() { local_port 30100 "$1" "$2"; }
node_data() { echo "$NODES_DIR/data-$1"; }
node_command() { :; }
node_program() { printf '%s\n' "${java[@]}" -jar "$jar"; }
node_settings() { printf '%s\n' offsets.topic.num.partitions=3 broker.session.timeout.ms=6000; }

finish() {
  for node in 1 2 3 4 5 6; do kill_node "$node"; done
  for pid in "${others[@]}"; do [[ ! -d /proc/$pid ]] || kill "$pid"; done
}
fail() { echo "$*; see $NODES_DIR" >&2; exit 1; }
within() {
  local pid deadline=$((SECONDS + $1))
  until "${@:2}" >/dev/null; do
    for pid in "${others[@]}"; do [[ -d /proc/$pid ]] || fail 'the clients or the proxy have ended'; done
    ((SECONDS < deadline)) || fail "not within $1 s: ${*:2}"
    sleep 1
  done
}
# addresses WHAT NODE...
addresses() { for each in "${@:2}"; do echo "127.0.0.1:$(node_port "$each" "$1")"; done | paste -sd,; }
# post NODE PATH [BODY]
post() { curl -fs -m 30 -H 'Content-Type: application/json' -d "${3:-}" "http://$(addresses http "$1")$2"; }
# shows NODE FILTER: the filter's result for the cluster's description; fails if it is false.
shows() { curl -fs -m 30 "http://$(addresses http "$1")/v1/cluster" | jq -ec "$2"; }
is_healthy() { shows "$1" '(.voters | length) == 3 and .underReplicatedPartitionCount == 0 and all(.brokers[]; .fenced | not)'; }
pages_on() { ss -tnH state established "( sport = :$(node_port "$1" http) )" | wc -l; }
is_spread() {
  local node count
  for node in 4 5 6; do
    count=$(pages_on "$node")
    ((count * 30 >= pages * 6 && count * 30 <= pages * 14)) || return 1
  done
}
handshakes() { cat "$NODES_DIR/pages.log" "$NODES_DIR/java.log" | grep -cE '^hello|Moving to node'; }
is_quiet_for() {
  local before
  before=$(handshakes)
  sleep "$1"
  [[ $(handshakes) == "$before" ]]
}

start_proxy() {
  cat >"$NODES_DIR/nginx.conf" <<END
daemon off; master_process off; pid nginx.pid; events { worker_connections 8192; }
http {
  access_log off;
  # Otherwise a node that was down counts as failed until one of its connections ends, and these pages never leave.
  upstream nodes { $(for node in 1 2 3 4 5 6; do echo "server $(addresses http "$node") max_fails=0;"; done) }
  server {
    listen 127.0.0.1:30100;
    location / {
      proxy_pass http://nodes; proxy_http_version 1.1;
      proxy_set_header Upgrade \$http_upgrade; proxy_set_header Connection upgrade; proxy_set_header Host \$http_host;
    }
  }
}
END
  nginx -p "$NODES_DIR" -c nginx.conf -e nginx.log 3>&- &
  others+=($!)
}

replace() {
  local old new
  within 30 post 1 /v1/topics/presence '{"settings": {"presence.enable": true}}'
  start_proxy
  # Linux divides the CPU among sessions. The pages get their own, as each node does.
  exec 4> >(exec setsid node src/test/resources/javascript/steady-pages.mjs http://127.0.0.1:30100 "$pages" \
    >"$NODES_DIR/pages.log" 2>&1 3>&-)
  pages_pid=$!
  others+=("$pages_pid")
  within 120 grep -s ^started "$NODES_DIR/pages.log"
  for old in 1 2 3; do
    new=$((old + 3))
    addresses cluster "$old" $((old + 1)) $((old + 2)) >"$NODES_DIR/seeds"
    start_node "$new" 3 3>&- 4>&-
    await_node "$new" 120
    "${java[@]}" -jar "$jar" cluster drain "$old" -b "$(addresses tcp "$new")"
    within 180 shows "$new" "all(.voters[]; . != $old) and any(.brokers[]; .nodeId == $old and .replicas == 0)"
    stop_node "$old"
    within 60 post "$new" "/v1/cluster/brokers/$old/forget"
    echo "$SECONDS s: node $old is replaced; clients: $(shows "$new" '[.brokers[].clients]')"
  done
  within 300 is_spread
  echo "$SECONDS s: the nodes have $(pages_on 4), $(pages_on 5) and $(pages_on 6) pages"
  within 120 is_quiet_for 20
  is_quiet_for "${QUIET:-300}" || fail 'connections keep moving'
  echo "$SECONDS s: nothing has moved for ${QUIET:-300} s; clients: $(shows 4 '[.brokers[].clients]')"
}

kills() {
  local round cut killed
  ip rule add pref 100 lookup local
  ip rule del pref 0
  for ((round = 0; round < ${ROUNDS:-12}; round++)); do
    cut=$((round % 3 + 1)) killed=$(((round + 1) % 3 + 1))
    ip rule add pref 10 ipproto tcp sport "$(node_port "$cut" tcp)" blackhole
    sleep 7
    kill_node "$killed"
    start_node "$killed" 3 3>&-
    await_node "$killed" 120
    ip rule del pref 10
    within 120 is_healthy "$killed"
  done
}

rm -rf "$NODES_DIR"
trap finish EXIT
ulimit -n "$(ulimit -Hn)"
ip link set lo up
for node in 1 2 3; do start_node "$node" 3; done
for node in 1 2 3; do await_node "$node" 120; done
within 90 is_healthy 1
within 30 post 1 /v1/topics/numbers '{"partitions": 6}'
exec 3> >(MILLRACE_LOG_LEVEL=info exec "${java[@]}" -cp "$jar" src/test/java/io/millrace/process/SteadyClients.java \
  "$(addresses tcp 1 2 3)" >"$NODES_DIR/java.log" 2>&1)
java_pid=$!
others+=("$java_pid")
within 120 grep -s ^started "$NODES_DIR/java.log"
case $2 in
  replace) replace ;;
  kills) kills ;;
  *) fail "unknown part: $2" ;;
esac
exec 3>&-
wait "$java_pid" || fail "$(tail -n 1 "$NODES_DIR/java.log")"
grep ^sent "$NODES_DIR/java.log"
if [[ $2 == replace ]]; then
  sleep 2
  exec 4>&-
  wait "$pages_pid" || fail 'a page has failed'
  tail -n 2 "$NODES_DIR/pages.log"
fi
