#!/usr/bin/env bash
# The dashboard's queries in Debian's Prometheus, for a single node and for a cluster. The health row must be green while they run, and
# have no green panel once the node, or two of the three, are stopped. No two series of a panel may have the same legend.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28400}
source scripts/lib/local-run.sh
source scripts/lib/unpack.sh
if ! command -v apt-get >/dev/null; then
  echo 'not run: the dashboard in Prometheus (needs Debian)'
  exit 0
fi
require_run
readonly DASHBOARD=${DASHBOARD:-packaging/monitoring/grafana.json} PROMETHEUS=127.0.0.1:$BASE_PORT
unpack_packages "$NODES_DIR/programs" prometheus

targets() { for i in "$@"; do printf '"127.0.0.1:%s",' "$(node_port "$i" http)"; done; }
cat >"$NODES_DIR/prometheus.yaml" <<END
global: {scrape_interval: 1s}
scrape_configs:
  - {job_name: cluster, static_configs: [{targets: [$(targets 1 2 3)]}]}
  - {job_name: single, static_configs: [{targets: [$(targets 4)]}]}
END
"$NODES_DIR/programs/usr/bin/prometheus" --config.file "$NODES_DIR/prometheus.yaml" --storage.tsdb.path "$NODES_DIR/series" \
  --web.listen-address "$PROMETHEUS" >"$NODES_DIR/prometheus.out" 2>&1 &
prometheus=$!
trap 'kill "$prometheus" || :; wait "$prometheus" || :; end_run' EXIT

# results JOB TARGET: the series of a panel's target. Without "instant", Grafana asks for a range, and shows its last value.
results() {
  local query now range=()
  query=$(jq -r --arg job "$1" '.expr | gsub("[$]job"; $job) | gsub("[$]namespace"; "") | gsub("[$]__[a-z_]+"; "5m")' <<<"$2")
  now=$(date +%s)
  jq -e .instant >/dev/null <<<"$2" || range=(-d "start=$((now - 300))" -d "end=$now" -d step=1)
  curl -fsS "$PROMETHEUS/api/v1/query${range:+_range}" --data-urlencode "query=$query" "${range[@]}" | jq -c .data.result
}

# health JOB: the title, value and color of each panel of the health row. Without data, a panel has the color of its first threshold.
health() {
  local panel
  jq -c '.panels[] | select(.type == "stat")' "$DASHBOARD" | while read -r panel; do
    results "$1" "$(jq -c '.targets[0]' <<<"$panel")" | jq -r --argjson panel "$panel" '
      (.[0] | (.value // .values[-1]?)[1] | tonumber? // null) as $value
      | [$panel.fieldConfig.defaults.thresholds.steps[] | select(.value == null or ($value != null and .value <= $value))]
      | "\($panel.title): \($value) \(last.color)"'
  done
}
is_all() { health "$1" >"$NODES_DIR/health" && [[ $(grep -c " $2\$" "$NODES_DIR/health") -eq 6 ]]; }

# same_legends JOB: the legends that several series of one target have.
same_legends() {
  local target
  jq -c '.panels[] | select(.type == "timeseries") | .targets[] | .instant = true' "$DASHBOARD" | while read -r target; do
    results "$1" "$target" | jq -r --argjson target "$target" '
      map(.metric as $labels | $target.legendFormat | gsub("{{(?<name>[a-z_]+)}}"; $labels[.name] // ""))
      | group_by(.)[] | select(length > 1) | "\(.[0]) in \($target.expr)"'
  done
}

start_nodes 3 1 2 3
NODES_ALONE=yes start_nodes 1 4
for job in single cluster; do
  await_that 60 "the health row is green for the job $job" is_all $job green
  twins=$(same_legends $job)
  [[ -z $twins ]] || fail "series have the same legend: $twins"
done

stop_node 4
await_that 30 'no panel is green without the only node' is_all single red
cat "$NODES_DIR/health"
kill_node 2
kill_node 3
await_that 60 'no panel is green without two nodes of three' is_all cluster red
cat "$NODES_DIR/health"
run_held=yes
