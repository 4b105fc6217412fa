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
readonly BASE_PORT=${BASE_PORT:-23790} RELEASED=e30b40a # 0.10.0, the last release whose chart is open by default
readonly ALL=(--values scripts/full.d/programs/containers/values.yaml --set objectStore.url=s3://backups --set objectStore.secret=store
  --set objectStore.endpoint=http://store:9000 --set storage.className=fast --set image.pullSecret=registry --set nodeSelector.disk=ssd
  --set 'settings.group\.share\.auto\.offset\.reset=earliest,settings.tls\.protocols=TLSv1.3,settings.topic\.defaults\.flush\.mode=ack')
readonly OPEN=(--set insecure=true) SECURE=(--set tls.secret=tls --set logins.secret=logins)
readonly COMPANY=(--values scripts/full.d/programs/containers/company.yaml)
export KUBECONFIG=$NODES_DIR/kubeconfig KUBECACHEDIR=$NODES_DIR/cache
servers=()

# pods OPTION...: has the server validate the chart's objects, and prints a pod for each of their templates. The ServiceMonitor is left
# out, since the server does not know that kind.
pods() {
  render "$@" --set serviceMonitor.enabled=false | kubectl create --dry-run=server --validate=strict --filename - --output json |
    jq 'select(.spec.template) | {apiVersion: "v1", kind: "Pod", metadata: {name: .metadata.name}, spec: .spec.template.spec}
      | .spec.volumes += [{name: "data", persistentVolumeClaim: {claimName: "data"}}]'
}
admit() { kubectl create --dry-run=server --filename -; }

trap 'rm -rf "$NODES_DIR"' EXIT
{ can_run 'the chart' jq curl openssl git && has_chart_tools 'the chart' helm kubectl kube-apiserver etcd; } || exit 0
trap 'kill -KILL "${servers[@]}" 2>/dev/null || :; end_run' EXIT

helm lint --strict --quiet "$CHART" "${OPEN[@]}"
helm lint --strict --quiet "$CHART" "${ALL[@]}"
packaging/helm/render.sh | diff packaging/kubernetes.yaml - || fail 'run packaging/helm/render.sh >packaging/kubernetes.yaml'
for wrong in external.domain=open.test ingress.host=open.test service.type=NodePort login.secret=mistyped nodes=0 objectStore.url=/tmp/backup; do
  if render "${OPEN[@]}" --set "$wrong" >/dev/null 2>&1; then fail "the chart takes $wrong"; fi
done
for partial in insecure=false tls.secret=tls logins.secret=logins; do
  [[ $(render --set "$partial" 2>&1) == *'--set tls.secret=NAME,logins.secret=NAME'*'--set insecure=true'* ]] || fail "the chart is open with $partial"
done
[[ $(render "${SECURE[@]}") != *'kind: Secret'* ]] || fail 'the chart generates a Secret'
say 'the chart passes helm lint, renders the manifest, and refuses wrong values'

[[ $(render "${COMPANY[@]}") == *'HOST),other.example.org,events.example.org"'* ]] || fail "further hosts replace the chart's"
mkdir -p "$NODES_DIR/shop/charts"
cp -r "$CHART" "$NODES_DIR/shop/charts"
echo '{apiVersion: v2, name: shop, version: 1.0.0}' >"$NODES_DIR/shop/Chart.yaml"
[[ $(helm template shop "$NODES_DIR/shop" --set millrace.nameOverride=millrace,millrace.insecure=true | grep -oP '\bshop(?!/)(-millrace)?' | sort -u) == shop-millrace ]] ||
  fail "a subchart uses its parent's name"

start_api_server
kubectl create namespace "$NAMESPACE"
kubectl label namespace "$NAMESPACE" pod-security.kubernetes.io/enforce=restricted
kubectl create serviceaccount default
{ pods "${OPEN[@]}" && pods "${ALL[@]}" && pods "${COMPANY[@]}"; } >"$NODES_DIR/pods.json"
admit <"$NODES_DIR/pods.json"
jq -es 'all(.[].spec | .containers[], .initContainers[]?; .securityContext.readOnlyRootFilesystem)' "$NODES_DIR/pods.json" >/dev/null
[[ $(jq 'del(.spec.securityContext)' "$NODES_DIR/pods.json" | admit 2>&1) == *'violates PodSecurity'* ]] || fail 'the server admits any pod'
say 'all pods pass the "restricted" standard, with a read-only root'

if helm install millrace "$CHART" >/dev/null 2>&1; then fail 'the chart installs an open cluster unasked'; fi
helm install millrace "$CHART" "${OPEN[@]}" --set nodes=4 >/dev/null
[[ $(helm upgrade millrace "$CHART" --dry-run=server) == *'NODES_BEFORE, value: "4"'* ]] || fail 'the check of an upgrade misses that nodes go'
[[ $(helm upgrade millrace "$CHART" --set nameOverride=other --no-hooks 2>&1) == *'would start an empty cluster'* ]] || fail 'an upgrade renames the nodes'
helm upgrade millrace "$CHART" "${ALL[@]}" --set storage.className= --set serviceMonitor.enabled=false --no-hooks >/dev/null
say "the chart is installed and upgraded on $(kube-apiserver --version)"

has_variable() { [[ $(kubectl get statefulset "$1" --output json) == *"$2"* ]]; }
has_variable millrace MILLRACE_SECURITY_ADMIN_PASSWORD_APPLY || fail 'a release that got its log-ins later undoes a changed password of admin'
git -c core.autocrlf=false archive --prefix released/ "$RELEASED" "$CHART" | tar -x -C "$NODES_DIR"
for values in nodes=3 logins.secret=logins; do
  helm install older "$NODES_DIR/released/$CHART" --set "$values" --no-hooks >/dev/null
  helm upgrade older "$CHART" --reuse-values --no-hooks >/dev/null
  helm upgrade older "$CHART" --set "$values" --no-hooks >/dev/null
  has_variable older MILLRACE_INSECURE_ALLOW || fail "the pods of 0.10.0 with $values would not start"
  helm upgrade older "$CHART" "${SECURE[@]}" --no-hooks >/dev/null
  [[ $(helm upgrade older "$CHART" --set 'remove={logins.secret,tls.secret}' --no-hooks 2>&1) == *'--set insecure=true'* ]] || fail 'an upgrade opens a secure cluster'
  helm uninstall older --no-hooks >/dev/null
done
say 'an open installation of 0.10.0 stays open until it gets its Secrets, and a changed password of admin lasts'

readonly KEPT_VALUES=logins.secret,objectStore.endpoint,objectStore.url,racksFromZones,tls.nodesSecret,tls.secret
readonly FORGOTTEN="remove={$KEPT_VALUES,group.share.auto.offset.reset,log.retention.ms,tls.protocols,topic.defaults.flush.mode}"
[[ $(helm upgrade millrace "$CHART" --set-string image.tag=2 --no-hooks 2>&1) == *"$FORGOTTEN"* ]] || fail 'an upgrade drops a protection unasked'
# The state after "kubectl delete --cascade=orphan", with a mesh's container. No controller runs here that would make the pod.
kubectl get statefulset millrace --output json |
  jq '{apiVersion: "v1", kind: "Pod", metadata: {name: "millrace-1"}, spec: (.spec.template.spec + {subdomain: .spec.serviceName})}
    | .spec.volumes += [{name: "data", emptyDir: {}}] | .spec.containers |= [.[0] | {name: "mesh", image, securityContext}] + .' | kubectl create --filename -
kubectl delete statefulset millrace
[[ $(helm upgrade millrace "$CHART" --set storage.size=1Ti --no-hooks 2>&1) == *"$FORGOTTEN"* ]] || fail 'a change of storage drops a protection unasked'
[[ $(helm upgrade millrace "$CHART" --set nameOverride=other --no-hooks 2>&1) == *'would start an empty cluster'* ]] || fail 'a change of storage renames the nodes'
helm upgrade millrace "$CHART" --set storage.size=1Ti --reuse-values --no-hooks >/dev/null
helm upgrade millrace "$CHART" --set-string image.tag=2 --reuse-values --no-hooks >/dev/null
helm upgrade millrace "$CHART" "${OPEN[@]}" --set "$FORGOTTEN" --set settings=null --set storage.size=1Ti --no-hooks >/dev/null
say 'an upgrade takes away what keeps or protects records only if that is confirmed'
run_held=yes
