#!/usr/bin/env bash
# The Helm chart passes "helm lint", renders packaging/kubernetes.yaml, and is installed on a real API server, which admits its pods to a
# namespace with the "restricted" standard. No pod runs here: see 89-kubernetes.sh and 89-pods.sh.
#
# Environment: BASE_PORT (23790), the first of three ports on the loopback address.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
# shellcheck source=scripts/lib/chart.sh
source scripts/lib/chart.sh
readonly BASE_PORT=${BASE_PORT:-23790}
readonly ALL=(--values scripts/full.d/programs/containers/values.yaml --set objectStore.url=s3://backups --set objectStore.secret=store
  --set objectStore.endpoint=http://store:9000 --set storage.className=fast --set image.pullSecret=registry --set nodeSelector.disk=ssd
  --set 'settings.group\.share\.auto\.offset\.reset=earliest,settings.tls\.protocols=TLSv1.3,settings.topic\.defaults\.flush\.mode=ack')
export KUBECONFIG=$NODES_DIR/kubeconfig KUBECACHEDIR=$NODES_DIR/cache
servers=()

start_api_server() {
  local etcd=http://127.0.0.1:$BASE_PORT token
  token=$(openssl rand -hex 16)
  openssl genrsa -out "$NODES_DIR/accounts.key" 2048
  echo "$token,tester,1,system:masters" >"$NODES_DIR/tokens"
  etcd --data-dir "$NODES_DIR/etcd" --listen-client-urls "$etcd" --advertise-client-urls "$etcd" \
    --listen-peer-urls "http://127.0.0.1:$((BASE_PORT + 1))" >"$NODES_DIR/etcd.log" 2>&1 &
  servers+=($!)
  kube-apiserver --etcd-servers "$etcd" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
    --secure-port $((BASE_PORT + 2)) --cert-dir "$NODES_DIR" --token-auth-file "$NODES_DIR/tokens" --authorization-mode RBAC \
    --service-account-issuer test --service-account-key-file "$NODES_DIR/accounts.key" \
    --service-account-signing-key-file "$NODES_DIR/accounts.key" --service-cluster-ip-range 10.96.0.0/24 >"$NODES_DIR/api.log" 2>&1 &
  servers+=($!)
  disown "${servers[@]}"
  cat >"$KUBECONFIG" <<CONFIG
current-context: test
clusters: [{name: test, cluster: {server: "https://127.0.0.1:$((BASE_PORT + 2))", certificate-authority: apiserver.crt}}]
users: [{name: test, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: test, namespace: $NAMESPACE}}]
CONFIG
  await_that 120 'the API server is ready' curl -sf -o /dev/null --cacert "$NODES_DIR/apiserver.crt" "https://127.0.0.1:$((BASE_PORT + 2))/readyz"
}

# pods OPTION...: has the server validate the chart's objects, and prints a pod for each of their templates. The ServiceMonitor is left
# out, since the server does not know that kind.
pods() {
  render "$@" --set serviceMonitor.enabled=false | kubectl create --dry-run=server --validate=strict --filename - --output json |
    jq 'select(.spec.template) | {apiVersion: "v1", kind: "Pod", metadata: {name: .metadata.name}, spec: .spec.template.spec}
      | .spec.volumes += [{name: "data", persistentVolumeClaim: {claimName: "data"}}]'
}
admit() { kubectl create --dry-run=server --filename -; }

trap 'rm -rf "$NODES_DIR"' EXIT
{ can_run 'the chart' jq curl openssl && has_chart_tools 'the chart' helm kubectl kube-apiserver etcd; } || exit 0
trap 'kill -KILL "${servers[@]}" 2>/dev/null || :; end_run' EXIT

helm lint --strict --quiet "$CHART"
helm lint --strict --quiet "$CHART" "${ALL[@]}"
packaging/helm/render.sh | diff packaging/kubernetes.yaml - || fail 'run packaging/helm/render.sh >packaging/kubernetes.yaml'
for wrong in external.domain=open.test login.secret=mistyped nodes=0 objectStore.url=/tmp/backup; do
  if render --set "$wrong" >/dev/null 2>&1; then fail "the chart takes $wrong"; fi
done
say 'the chart passes helm lint, renders the manifest, and refuses wrong values'

start_api_server
kubectl create namespace "$NAMESPACE"
kubectl label namespace "$NAMESPACE" pod-security.kubernetes.io/enforce=restricted
kubectl create serviceaccount default
{ pods && pods "${ALL[@]}"; } >"$NODES_DIR/pods.json"
admit <"$NODES_DIR/pods.json"
jq -es 'all(.[].spec | .containers[], .initContainers[]?; .securityContext.readOnlyRootFilesystem)' "$NODES_DIR/pods.json" >/dev/null
[[ $(jq 'del(.spec.securityContext)' "$NODES_DIR/pods.json" | admit 2>&1) == *'violates PodSecurity'* ]] || fail 'the server admits any pod'
say 'all pods pass the "restricted" standard, with a read-only root'

helm install millrace "$CHART" --set nodes=4 >/dev/null
[[ $(helm upgrade millrace "$CHART" --dry-run=server) == *'NODES_BEFORE, value: "4"'* ]] || fail 'the check of an upgrade misses that nodes go'
helm upgrade millrace "$CHART" "${ALL[@]}" --set storage.className= --set serviceMonitor.enabled=false --no-hooks >/dev/null
say "the chart is installed and upgraded on $(kube-apiserver --version)"

readonly KEPT_VALUES=logins.secret,objectStore.endpoint,objectStore.url,racksFromZones,tls.nodesSecret,tls.secret
readonly FORGOTTEN="remove={$KEPT_VALUES,group.share.auto.offset.reset,log.retention.ms,tls.protocols,topic.defaults.flush.mode}"
[[ $(helm upgrade millrace "$CHART" --set-string image.tag=2 --no-hooks 2>&1) == *"$FORGOTTEN"* ]] || fail 'an upgrade drops a protection unasked'
helm upgrade millrace "$CHART" --set-string image.tag=2 --reuse-values --no-hooks >/dev/null
helm upgrade millrace "$CHART" --set "$FORGOTTEN" --set settings=null --no-hooks >/dev/null
say 'an upgrade takes away what keeps or protects records only if that is confirmed'
run_held=yes
