#!/usr/bin/env bash
# The chart's pods and jobs as real containers, with TLS, log-ins, racks and a listener for outside. They get the variables, arguments and
# mounts that the chart renders, a read-only root and no capabilities. The file is applied, and fewer nodes are refused until a drain.
#
# Needs helm, and podman with a base image (see lib/containers.sh).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
# shellcheck source=scripts/lib/containers.sh
source scripts/lib/containers.sh
# shellcheck source=scripts/lib/chart.sh
source scripts/lib/chart.sh
readonly DOMAIN=$NAMESPACE.svc.cluster.local PASSWORD='a "hard\one'

# sign SECRET FILE NAME: a certificate in the folder of this Secret, by the folder's own authority.
sign() {
  local folder=$NODES_DIR/$1 new=(req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
  [[ -f $folder/ca.crt ]] || openssl "${new[@]}" -subj "/CN=$1" -keyout "$folder.key" -out "$folder/ca.crt"
  openssl "${new[@]}" -subj "/CN=$3" -CA "$folder/ca.crt" -CAkey "$folder.key" -keyout "$folder/$2.key" -out "$folder/$2.crt" \
    -addext "subjectAltName=DNS:millrace.$DOMAIN,DNS:*.millrace-nodes.$DOMAIN,DNS:*.outside.test"
} 2>>"$NODES_DIR/openssl.log"

render_for() {
  render --values scripts/full.d/programs/containers/values.yaml --set "nodes=$1" >"$NODES_DIR/manifest.yaml"
  as_json "$NODES_DIR/manifest.yaml" >"$NODES_DIR/manifest.json"
}

# run_pod NAME INDEX OPTION...: the container of the StatefulSet or Job of this name, with more options for podman.
run_pod() {
  local container mounts command
  container=$(jq -c --arg name "$1" 'select(.metadata.name == $name) | .spec.template.spec.containers[0] // empty' "$NODES_DIR/manifest.json")
  container_variables "$2" <<<"$container" >"$NODES_DIR/variables"
  mapfile -t mounts < <(jq -r --arg from "$NODES_DIR" \
    '.volumeMounts[] | "--volume=" + if .readOnly then "\($from)/\(.name):\(.mountPath):ro" else .mountPath end' <<<"$container")
  eval "command=($(jq -r '[.command[]?, .args[]?] | @sh' <<<"$container"))"
  podman run --name "${PROJECT}_$1-$2" --network "$NETWORK" --read-only --read-only-tmpfs=false --cap-drop all \
    --security-opt no-new-privileges --env-file "$NODES_DIR/variables" "${mounts[@]}" "${@:3}" "$MILLRACE_IMAGE" "${command[@]}"
}

run_job() { run_pod "millrace-$1" 0 --rm --no-healthcheck --timeout 180; }
admin() { podman exec "${PROJECT}_millrace-0" millrace "$@" --login /var/lib/millrace/admin.properties --property tls.trust.pem=/etc/millrace/tls/ca.crt; }
client() {
  kcat_inside -X security.protocol=sasl_ssl -X ssl.ca.location=/kcat/ca.crt -X sasl.mechanisms=PLAIN -X sasl.username=admin -X "sasl.password=$PASSWORD" "$@"
}

has_chart_tools "the chart's pods" helm || { rmdir "$NODES_DIR" && exit 0; }
require_image "the chart's pods"
render_for 3
mkdir "$NODES_DIR"/{tls,nodes,logins,apply}
sign tls tls millrace
for i in 0 1 2; do sign nodes "$i" "$i"; done
echo "$PASSWORD" >"$NODES_DIR/logins/admin"
echo password-of-ann >"$NODES_DIR/logins/ann"
jq -r '.data["cluster.yaml"] // empty' "$NODES_DIR/manifest.json" >"$NODES_DIR/apply/cluster.yaml"
cp "$NODES_DIR/tls/ca.crt" "$NODES_DIR/kcat"
chmod -R a+rX "$NODES_DIR"/{tls,nodes,logins,apply,kcat}

podman network create "$NETWORK" >/dev/null
run_job check-nodes || fail 'a cluster that is down cannot be upgraded'
for i in 0 1 2; do
  run_pod millrace "$i" --detach --network-alias={"millrace-$i.millrace-nodes.$DOMAIN","millrace.$DOMAIN","millrace-$i.outside.test"} >/dev/null
done
for i in 0 1 2; do await_that 240 "millrace-$i is healthy" is_healthy "${PROJECT}_millrace-$i"; done
run_job apply
[[ $(admin cluster nodes --output json | jq -c 'map(.rack) | sort') == '["zone-0","zone-1","zone-2"]' ]] || fail 'the zones are no racks'
[[ $(client -b millrace-0.outside.test:9094 -L -m 30 </dev/null) == *'at millrace-2.outside.test:9094'* ]] || fail 'clients outside are told other names'
seq 300 | client -b millrace-0.outside.test:9094 -P -t orders -X enable.idempotence=true -X sticky.partitioning.linger.ms=0
say 'the file is applied, and its topic takes records from outside'

render_for 2
if run_job check-nodes >"$NODES_DIR/check.log" 2>&1; then fail 'a node with replicas may go'; fi
grep -F "millrace-2 is not drained. Run 'millrace cluster drain 2'" "$NODES_DIR/check.log"
admin cluster drain 2
await_that 180 'the drained node may go' run_job check-nodes
podman stop --time 60 "${PROJECT}_millrace-2" >/dev/null
client -b "millrace.$DOMAIN:9092" -C -t orders -e -q </dev/null | sort -n | cmp - <(seq 300)
say 'two nodes have all records'
run_held=yes
