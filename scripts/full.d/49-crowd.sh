#!/usr/bin/env bash
# A crowd of JavaScript clients with TLS and tickets reads its keys on three nodes. One node is killed, and later returns.
# The other two must keep running and keep their leases, and each record must arrive once.
# Prints the time until all have caught up, the CPU time of the load and of the nodes, and the disconnections by cause.
#
#   scripts/full.d/49-crowd.sh
#   HEAP=112m MAX_DISCONNECTIONS=20 scripts/full.d/49-crowd.sh    two nodes cannot hold all clients, so some wait for the third
#
# Environment:  CLIENTS (9000)   RATE (1000 records/s)   HEAP (256m)   DOWN_SECONDS (30)
#               MAX_DISCONNECTIONS (1.2 for each lost socket)   CLIENT_MODULE (the path of another copy of millrace.js)
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."

BASE_PORT=${BASE_PORT:-24900}
RATE=${RATE:-1000}
export MILLRACE_EVENT_LOOPS=${MILLRACE_EVENT_LOOPS:-0} MILLRACE_JAVA_OPTS="-Xmx${HEAP:-256m} ${MILLRACE_JAVA_OPTS:-}"
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
can_run 'a crowd of JavaScript clients' node openssl || exit 0
require_run

certificate=$NODES_DIR/certificate.pem
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$NODES_DIR/key.pem" -out "$certificate" 2>"$NODES_DIR/openssl.txt"
SETTINGS=(security.mode=enforce http.tls.enable=true "tls.certificate.file=$certificate" "tls.key.file=$NODES_DIR/key.pem")
start_nodes 3 1 2 3
has_password() { password=$(sed -n 's/.*password="\([^"]*\)".*/\1/p' "$NODES_DIR"/data-*/admin.properties 2>/dev/null) && [[ -n $password ]]; }
await_that 60 'the administrator exists' has_password

urls=()
for i in 1 2 3; do urls+=("https://127.0.0.1:$(node_port "$i" http)"); done
PASSWORD=$password NODES_DIR=$NODES_DIR NODE_EXTRA_CA_CERTS=$certificate node --no-warnings --max-semi-space-size=64 \
  scripts/bench/browsers/crowd.mjs "${CLIENTS:-9000}" "$RATE" "${DOWN_SECONDS:-30}" "${urls[@]}" | while read -r word rest; do
  say "$word $rest"
  case $word in
    tickets) for i in 1 2 3; do echo '---- crowd' >>"$NODES_DIR/$i.log"; done ;;
    kill) kill_node "$rest" ;;
    start) start_node "$rest" 3 ;;
  esac
done
lapses=$(awk 'FNR == 1 { counts = 0 } /^---- crowd$/ { counts = 1 } counts && /has a lease again/ { print FILENAME ": " $0 }' "$NODES_DIR"/?.log)
[[ -z $lapses ]] || fail "the lease of a living node has lapsed: $lapses"
fenced=$(sed -n 's/.*fencing a node.*nodeId=//p' "$NODES_DIR"/?.log | sort -u | wc -l)
[[ $fenced -eq 1 ]] || fail "$fenced nodes were fenced, expected only the one that was killed"
run_held=yes
