#!/usr/bin/env bash
# The alert rules with their unit tests and the dashboard's queries, checked by Prometheus's promtool. Then a cluster with TLS between its
# nodes: promtool reads its metrics, with a group whose id looks like their syntax, and they answer at once while a node hangs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28100}
source scripts/lib/local-run.sh
require_run

# The package is only unpacked: installing it would start a Prometheus server.
if ! command -v promtool >/dev/null; then
  command -v apt-get >/dev/null || fail "promtool is needed; put it on the PATH"
  apt-cache show prometheus >/dev/null 2>&1 || apt-get update -qq
  package=prometheus
  ! apt-cache show promtool 2>/dev/null | grep '^Package: promtool' >/dev/null || package=promtool
  (cd "$NODES_DIR" && apt-get download -qq "$package" && dpkg --extract "$package"_*.deb prometheus)
  PATH=$NODES_DIR/prometheus/usr/bin:$PATH
fi

promtool check rules packaging/monitoring/alerts.yaml
promtool test rules scripts/full.d/programs/alerts-test.yaml
jq '{groups: [{name: "dashboard", rules: [.panels[].targets[]?.expr | gsub("[$]__[a-z_]+"; "5m")] | to_entries | map({record: "query_\(.key)", expr: .value})}]}' \
  packaging/monitoring/grafana.json >"$NODES_DIR/dashboard.yaml"
promtool check rules "$NODES_DIR/dashboard.yaml"

node_settings() {
  local files=$PWD/src/test/resources/tls/cluster
  printf '%s\n' metrics.group.interval.ms=500 offsets.topic.num.partitions=3 "cluster.tls.ca=$files-ca-test-only.cert.pem" \
    "cluster.tls.certificate=$files-node-$1-test-only.cert.pem" "cluster.tls.key=$files-node-$1-test-only.key.pem"
}
post() { ask 1 "$1" -m 30 --fail -o /dev/null -H 'Content-Type: application/json' -d "$2"; }

# has_lag I...: whether exactly one of these nodes reports the group's lag. A scrape has two seconds.
has_lag() {
  local i seconds
  for i in "$@"; do
    seconds=$(ask "$i" /metrics --fail -m 30 -o "$NODES_DIR/$i.metrics" -w '%{time_total}') || fail "node $i did not answer a scrape"
    scripts/lib/speed.sh "a scrape of node $i" "${seconds/,/.}" below 2 s || fail "node $i did not answer a scrape in time"
  done
  [[ $(for i in "$@"; do cat "$NODES_DIR/$i.metrics"; done | grep -cxF 'millrace_group_lag_records{group="a\"} 1 \\",topic="t"} 3.0') -eq 1 ]]
}

start_nodes 3 1 2 3
await_that 60 'a topic on all nodes' post /v1/topics/t '{"partitions":3,"replicationFactor":3}'
await_that 60 'three records' post /v1/topics/t/records '[{"value":"a"},{"value":"b"},{"value":"c"}]'
await_that 60 'a group that has read none' post /v1/groups/a%22%7D%201%20%5C/positions '{"topic":"t","to":"earliest"}'
await_that 60 'one node reports its lag' has_lag 1 2 3
await_that 60 'everything three times' is_whole 1
for i in 1 2 3; do
  # The exit code 3 is advice on names.
  promtool check metrics <"$NODES_DIR/$i.metrics" >"$NODES_DIR/advice" 2>&1 || [[ $? -eq 3 ]] || fail "$(<"$NODES_DIR/advice")"
  [[ $(grep -c '^millrace_certificate_expiry_days{listener="bus"' "$NODES_DIR/$i.metrics") -eq 2 ]] || fail "node $i lacks its two certificates"
done

others=()
for i in 1 2 3; do
  if grep -q '^millrace_group_lag_records' "$NODES_DIR/$i.metrics"; then signal_node "$i" STOP; else others+=("$i"); fi
done
await_that 90 'its coordinator hangs, and another node reports the lag' has_lag "${others[@]}"
run_held=yes
