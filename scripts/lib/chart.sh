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
