# shellcheck shell=bash
# The Helm chart in long runs, to be sourced after local-run.sh.
readonly CHART=packaging/helm/millrace NAMESPACE=streams
PATH=$PATH:$PWD/target/kubernetes-tools/bin

# has_chart_tools WHAT TOOL...: whether the tools are there, if need be from conda-forge; else it says that WHAT is not run.
has_chart_tools() {
  if ! hash "${@:2}" 2>/dev/null && command -v micromamba >/dev/null; then
    micromamba create --yes --quiet --prefix "$PWD/target/kubernetes-tools" --override-channels --channel conda-forge \
      kubernetes-helm kubernetes-server kubernetes-client etcd
  fi
  hash "${@:2}" 2>/dev/null || { echo "not run: $1 (needs ${*:2}, or micromamba)" && return 1; }
}

# start_api_server: with etcd, on three ports from BASE_PORT on. It writes KUBECONFIG, and adds the pids to the array "servers".
start_api_server() {
  local etcd=http://127.0.0.1:$BASE_PORT token
  token=$(openssl rand -hex 16)
  openssl genrsa -out "$NODES_DIR/accounts.key" 2048
  echo "$token,tester,1,system:masters" >"$NODES_DIR/tokens"
  etcd --unsafe-no-fsync --data-dir "$NODES_DIR/etcd" --listen-client-urls "$etcd" --advertise-client-urls "$etcd" \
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

# render OPTION...: the chart's objects.
render() { helm template millrace "$CHART" --namespace "$NAMESPACE" "$@"; }

# as_json FILE: a line of JSON for each object of a manifest.
as_json() { java -cp target/millrace.jar scripts/full.d/programs/YamlToJson.java "$1"; }

# container_variables INDEX: NAME=value, one a line, for the container on standard input in the pod with this index, as the kubelet makes
# them: a variable may name a field of the pod, or earlier variables as $(NAME).
container_variables() {
  jq -r --arg index "$1" --arg namespace "$NAMESPACE" '
    {"metadata.name": "millrace-\($index)", "metadata.namespace": $namespace,
     "metadata.labels[\u0027apps.kubernetes.io/pod-index\u0027]": $index,
     "metadata.labels[\u0027topology.kubernetes.io/zone\u0027]": "zone-\($index)"} as $fields
    | reduce .env[] as $variable ({}; . as $known | .[$variable.name] =
        ($variable.value // $fields[$variable.valueFrom.fieldRef.fieldPath] | gsub("[$][(](?<name>[A-Z_]+)[)]"; $known[.name])))
    | to_entries[] | .key + "=" + .value'
}
