#!/usr/bin/env bash
# Three nodes from "millrace cluster setup", and then a fourth. Other programs verify the certificates with the generated files, each
# listener and the bus refuse strangers, and the certificates are renewed under load without losing a record.
# 47-manual.sh follows the tutorial, with the Java client and Chromium. ClusterSetupIT has Kafka's Java client.
#
#   scripts/full.d/94-cluster-setup.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25200}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
can_run 'a cluster from its setup' curl openssl kcat node:nodejs || exit 0
[[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: mvn -q -Pquick package'
unset "${!MILLRACE_@}"
export XDG_CONFIG_HOME=$NODES_DIR/config
out=$NODES_DIR/secure
ca=$out/clients/ca.pem
other=$NODES_DIR/other
said=$NODES_DIR/said
stop_all() {
  local pid
  for pid in $(jobs -pr); do kill -9 "$pid" || :; done
  wait 2>/dev/null
  end_run
}
trap stop_all EXIT
pids=()

# setup DIR ARGUMENT...: gives the first node the ports that node_port names; the setup adds 10 for each further one.
setup() {
  scripts/millrace cluster setup --out "$1" --set "tcp.port=$(node_port 1 tcp)" --set "http.port=$(node_port 1 http)" \
    --set "kafka.port=$(node_port 1 kafka)" --set "cluster.port=$(node_port 1 cluster)" --set "cluster.bus.port=$(node_port 1 bus)" "${@:2}"
}

# serve I...: starts these nodes, and waits until all are ready.
serve() {
  local i
  for i in "$@"; do
    : >"$NODES_DIR/$i.log"
    scripts/millrace serve --config "$out/node-$i/server.yaml" >>"$NODES_DIR/$i.log" 2>&1 &
    pids[i]=$!
  done
  for i in "$@"; do await_that 90 "node $i is ready" grep -q 'is ready:' "$NODES_DIR/$i.log"; done
}

admin() { scripts/millrace "$@" --profile secure; }
is_healthy() { admin cluster status --check >"$said" 2>&1 && grep -q "nodes: $1, all alive" "$said"; }

# accepts WHAT PATTERN COMMAND...: the command succeeds, and prints this.
accepts() {
  if ! "${@:3}" >"$said" 2>&1 </dev/null || ! grep -aqE "$2" "$said"; then fail "not so: $1: $(<"$said")"; fi
  say "$1"
}

# refuses WHAT PATTERN COMMAND...: the command fails, for this reason.
refuses() {
  if "${@:3}" >"$said" 2>&1 </dev/null || ! grep -aqE "$2" "$said"; then fail "not so: $1: $(<"$said")"; fi
  say "$1"
}

# javascript CA [PASSWORD]: writes a record with the JavaScript client.
javascript() {
  NODE_EXTRA_CA_CERTS=$1 timeout 60 node --no-warnings --input-type=module -e "
    import { Millrace } from '$PWD/src/main/resources/io/millrace/javascript/millrace.js';
    const [password] = process.argv.slice(1);
    const millrace = new Millrace($(<"$out/clients/urls.json"), { maxBlockMs: 5000, ...(password && { user: 'admin', password }) });
    await millrace.send('checks', [{ value: 'from JavaScript' }]);
    console.log('stored');
    await millrace.close();" "${@:2}"
}

# on_bus I PAIR: a handshake with the bus of node I, with PAIR.pem and PAIR.key. In TLS 1.2, the client learns of a refusal before it ends.
on_bus() {
  openssl s_client -tls1_2 -verify_return_error -CAfile "$out/node-1/nodes-ca.pem" -connect "127.0.0.1:$(node_port "$1" bus)" \
    -cert "$2.pem" -key "$2.key"
}

# shows_files I: whether each TLS port of the node has the certificate that is in its folder now.
shows_files() {
  local listener
  for listener in tcp http kafka; do
    [[ $(openssl s_client -connect "127.0.0.1:$(node_port "$1" "$listener")" </dev/null 2>/dev/null | openssl x509) == "$(<"$out/node-$1/server.pem")" ]] ||
      return 1
  done
  [[ $(on_bus "$1" "$out/node-1/node" </dev/null 2>/dev/null | openssl x509) == "$(<"$out/node-$1/node.pem")" ]]
}

setup "$out" localhost localhost localhost | tee "$said"
read -ra profile < <(grep 'millrace profile create' "$said" | tr -d "'")
scripts/millrace "${profile[@]:1}"
setup "$other" 2=localhost >/dev/null
password=$(<"$out/admin.password")

for i in 1 2 3; do
  accepts "openssl accepts the listeners of node $i" OK openssl verify -x509_strict -purpose sslserver -verify_hostname localhost \
    -CAfile "$ca" "$out/node-$i/server.pem"
  for purpose in sslserver sslclient; do
    accepts "openssl accepts the bus of node $i as $purpose" OK openssl verify -x509_strict -purpose $purpose \
      -CAfile "$out/node-$i/nodes-ca.pem" "$out/node-$i/node.pem"
  done
done
serve 1 2 3
await_that 60 'three nodes are healthy' is_healthy 3
admin topic create checks

kcat=(kcat -F "$out/clients/librdkafka.properties" -X sasl.username=admin -X "sasl.password=$password")
url=https://localhost:$(node_port 2 http)/v1/topics
accepts 'curl lists the topic' checks curl -sSf --cacert "$ca" -u "admin:$password" "$url"
accepts 'the JavaScript client writes' stored javascript "$ca" "$password"
accepts 'kcat reads its record' 'from JavaScript' timeout 60 "${kcat[@]}" -C -t checks -e
refuses 'curl verifies the certificate' 'certificate problem' curl -sSf --cacert "$other/clients/ca.pem" -u "admin:$password" "$url"
refuses 'kcat verifies the certificate' 'certificate verify failed' "${kcat[@]}" -X "ssl.ca.location=$other/clients/ca.pem" -L -m 3
refuses 'the JavaScript client verifies the certificate' 'CONNECTION_LOST|TIME' javascript "$other/clients/ca.pem" "$password"
refuses 'the Java client verifies the certificate' 'certificate|SSL' admin topic list --property "tls.trust.pem=$other/clients/ca.pem"

refuses 'HTTP refuses a client without credentials' 401 curl -sSf --cacert "$ca" "$url"
refuses 'WebSocket refuses a client without credentials' AUTHENTICATION javascript "$ca"
refuses 'TCP refuses a client without credentials' AUTHENTICATION scripts/millrace topic list -b "localhost:$(node_port 2 tcp)" \
  --property tls.enabled=true --property "tls.trust.pem=$ca"
refuses "Kafka's listener refuses a client without credentials" 'Disconnected|transport failure' \
  kcat -F "$out/clients/librdkafka.properties" -X security.protocol=ssl -L -m 3

# A client's certificate with a node's name, so that only its authority is wrong.
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=2 -addext basicConstraints=CA:FALSE \
  -CA "$out/authorities/ca.pem" -CAkey "$out/authorities/ca.key" -keyout "$NODES_DIR/client.key" -out "$NODES_DIR/client.pem" 2>/dev/null
accepts "the bus accepts a node's certificate" 'Verification: OK' on_bus 1 "$out/node-2/node"
refuses "the bus refuses a client's certificate" alert on_bus 1 "$NODES_DIR/client"
refuses 'the bus refuses a node of another setup' alert on_bus 1 "$other/node-2/node"

scripts/millrace verify run --profile secure --seconds 600 --rate 200 --history "$NODES_DIR/history.jsonl" >"$NODES_DIR/load" 2>&1 &
loader=$!
await_that 60 'the load runs' test -s "$NODES_DIR/history.jsonl"
before=$(cat "$out"/node-*/{server,node}.pem)
scripts/millrace cluster setup --out "$out" --renew
for file in "$out"/node-*/{server,node}.pem; do [[ $before != *"$(<"$file")"* ]] || fail "$file is not renewed"; done
for i in 1 2 3; do await_that 40 "node $i shows its new certificates" shows_files $i; done
# Open connections keep their certificates, so these two steps make the nodes and the clients use the new ones.
kill "${pids[2]}"
wait "${pids[2]}"
serve 2
setup "$out" localhost localhost localhost localhost
serve 4
await_that 120 'four nodes are healthy' is_healthy 4
kill "$loader"
# After SIGTERM it still checks its history, and then exits with the signal's code.
wait "$loader" || [[ $? -eq 143 ]] || fail "the load has failed: $(<"$NODES_DIR/load")"
accepts 'each write is acknowledged' ' 0 refused, 0 without an answer' cat "$NODES_DIR/load"
accepts 'no record is lost' '^clean: every promise was kept' cat "$NODES_DIR/load"
tail -n 3 "$NODES_DIR/load"
run_held=yes
