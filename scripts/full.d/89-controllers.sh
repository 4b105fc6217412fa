#!/usr/bin/env bash
# Helm and Kubernetes' API server and controllers drive real nodes under load. The released chart is installed, and is upgraded with its
# clients still connecting. Then all volumes are replaced, an upgrade and an eviction meet a pod that is down, and the cluster grows and shrinks.
# No record may be lost. programs/kubelet.mjs runs the pods in network namespaces. Needs root.
#
#   89-controllers.sh [STEP...]   only these of upgrade, volumes, outage and scaling; without "upgrade", today's chart is installed
#
# Environment: RATE (100) values a second; RELEASED_JAR, which is otherwise built from git.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
readonly RELEASED=e8959d4 TOPIC=orders BASE_PORT=23790 WHAT="Kubernetes' controllers"
RATE=${RATE:-100}
export MILLRACE_EVENT_LOOPS=${MILLRACE_EVENT_LOOPS:-1}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
# shellcheck source=scripts/lib/netlab.sh
source scripts/lib/netlab.sh
# shellcheck source=scripts/lib/chart.sh
source scripts/lib/chart.sh
export KUBECONFIG=$NODES_DIR/kubeconfig KUBECACHEDIR=$NODES_DIR/cache RELEASED_JAR=${RELEASED_JAR:-$PWD/target/released-$RELEASED/target/millrace.jar}

# The run has its own network, mounts and processes, which all end with it.
if [[ ${1:-} != inside ]]; then
  rmdir "$NODES_DIR"
  unshare --mount --net --pid --fork --mount-proc true 2>/dev/null || { echo "not run: $WHAT (needs root and namespaces)" && exit; }
  { can_run "$WHAT" node ip openssl git kcat && has_chart_tools "$WHAT" helm kubectl kube-apiserver kube-controller-manager etcd; } || exit 0
  require_run
  if [[ ! -f $RELEASED_JAR ]]; then
    git -c core.autocrlf=false archive --prefix "released-$RELEASED/" "$RELEASED" | tar -x -C target
    # shellcheck disable=SC2086  # a list of words
    mvn --batch-mode ${MAVEN_FLAGS:-} --quiet --file "target/released-$RELEASED/pom.xml" package -Pquick
  fi
  exec unshare --mount --net --pid --kill-child --mount-proc bash scripts/full.d/89-controllers.sh inside "$@"
fi
shift
[[ $# -gt 0 ]] || set -- upgrade volumes outage scaling
trap end_run EXIT

ALL_SEEDS=(--set-json "settings={\"cluster.seeds\":\"$(echo millrace-{0,1,2}".millrace-nodes.$NAMESPACE.svc.cluster.local:7800" | tr ' ' ,)\"}")
node_host() { lab_host "$1"; }
node_port() { if [[ $2 == http ]]; then echo 8080; else echo 7070; fi; }
node_data() { echo "$NODES_DIR/volumes/$(kubectl get pvc "data-millrace-$(($1 - 1))" --output 'jsonpath={.metadata.uid}')"; }
millrace() { scripts/millrace "$@" -b "$(bootstrap 1 2 3)"; }
change() { helm upgrade millrace "$CHART" --reuse-values "$@" >/dev/null; }
uids() { kubectl get "$1" --selector app=millrace --output 'jsonpath={.items[*].metadata.uid}'; }
ids() { ask 2 /v1/cluster -m 20 | jq -cS '[.brokers[] | {key: "\(.nodeId)", value: (tostring | capture("(?<pod>millrace-[0-9])").pod)}] | from_entries'; }
await_rollout() { kubectl rollout status statefulset/millrace --timeout 300s >/dev/null; }
await_pod() { kubectl wait "pod/$1" --for create >/dev/null && kubectl wait "pod/$1" --for condition=Ready --timeout 180s >/dev/null; }
evict() {
  echo "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$1\"}}" |
    kubectl create --raw "/api/v1/namespaces/$NAMESPACE/pods/$1/eviction" --filename -
}

# make_image TAG SOURCES JAR
make_image() {
  cp -r "$2/packaging/image" "$NODES_DIR/images/$1"
  cp "$2/scripts/millrace" "$NODES_DIR/images/$1/bin"
  cp "$3" "$NODES_DIR/images/$1/millrace.jar"
  grep -v '^#' "$2/packaging/Containerfile" | grep -o 'MILLRACE_[A-Z_]*=[^ ]*' >"$NODES_DIR/images/$1/variables"
  chmod -R a+rx "$NODES_DIR/images/$1"
}

start_kubernetes() {
  local proxy=http://127.0.0.1:$((BASE_PORT + 3))/api/v1/namespaces/$NAMESPACE
  mkdir -p /run/netns
  mount -t tmpfs tmpfs /run/netns
  lab_up 4
  # Clients, jobs and probes run here.
  ip -n "$(lab_ns "$LAB_CLIENT")" link set e0 netns $$
  ip address add "$(lab_host "$LAB_CLIENT")/24" dev e0
  ip link set e0 up
  ip link set lo up
  install -m 644 /etc/hosts "$NODES_DIR/hosts"
  mount --bind "$NODES_DIR/hosts" /etc/hosts
  start_api_server
  kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --controllers statefulset,job,garbagecollector,serviceaccount,disruption,pvc-protection >"$NODES_DIR/controllers.log" 2>&1 &
  kubectl create namespace "$NAMESPACE"
  kubectl label namespace "$NAMESPACE" pod-security.kubernetes.io/enforce=restricted
  kubectl proxy --port $((BASE_PORT + 3)) >"$NODES_DIR/proxy.log" 2>&1 &
  await_that 60 'the controllers run' curl -sf -o /dev/null "$proxy/serviceaccounts/default"
  env -i "PATH=$PATH" "MILLRACE_EVENT_LOOPS=$MILLRACE_EVENT_LOOPS" JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m' \
    node scripts/full.d/programs/kubelet.mjs "$NODES_DIR" "$proxy" >"$NODES_DIR/kubelet.log" 2>&1 &
}

# install_chart CHART TAG OPTION...: pod 1 joins after pod 2, so that the ids are not the pods' numbers.
install_chart() {
  touch "$NODES_DIR/hold-millrace-1"
  helm install millrace "$1" --set "image.tag=$2" --set "settings.cluster\.seeds=millrace-0.millrace-nodes.$NAMESPACE.svc.cluster.local:7800" \
    --set 'settings.cluster\.found\.wait\.ms=0' "${@:3}" >/dev/null
  await_pod millrace-2
  rm "$NODES_DIR/hold-millrace-1"
  await_rollout
  await_that 60 'three nodes vote' cluster_says 1 '(.voters | length) == 3'
}

# counted: the records of a topic of its own, after a Kafka client without a log-in has added one at each pod.
counted() {
  local i
  for i in 1 2 3; do echo "$i" | timeout 90 kcat -b "$(lab_host "$i"):9092" -P -t visits -X enable.idempotence=true; done
  timeout 90 kcat -b "$(lab_host 1):9092" -C -t visits -e -q | wc -l
}

# The load is that of TCP clients, and the ids are asked over HTTP.
step_upgrade() {
  local claims
  claims=$(uids pvc)
  millrace topic create visits
  [[ $(counted) -eq 3 ]] || fail 'the released chart serves no Kafka client'
  change --set image.tag=new "${ALL_SEEDS[@]}" \
    --set-json 'podSecurityContext={"runAsNonRoot":true,"runAsUser":1000650000,"fsGroup":1000650000,"seccompProfile":{"type":"RuntimeDefault"}}'
  await_rollout
  [[ $(uids pvc) == "$claims" ]] || fail 'the upgrade has changed the volumes'
  [[ $(counted) -eq 6 ]] || fail 'a Kafka client is not served after the upgrade'
}

step_volumes() {
  local i
  kubectl delete statefulset millrace --cascade=orphan
  change --set storage.size=30Gi "${ALL_SEEDS[@]}"
  await_rollout
  for i in 0 1 2; do
    kubectl delete pvc "data-millrace-$i" --wait=false
    kubectl delete pod "millrace-$i"
    await_pod "millrace-$i"
    say "millrace-$i is ready with a new volume"
  done
  [[ $(kubectl get pvc --output 'jsonpath={.items[*].spec.resources.requests.storage}') == '30Gi 30Gi 30Gi' ]] || fail 'a volume is the old one'
}

step_outage() {
  local pods
  touch "$NODES_DIR/hold-millrace-0"
  await_that 30 'a healthy cluster allows an eviction' evict millrace-0
  await_that 90 'pod 0 is pending' kubectl wait pod/millrace-0 --for 'jsonpath={.status.phase}=Pending' --timeout 5s
  pods=$(uids pods)
  [[ $(evict millrace-2 2>&1) == *'disruption budget'* ]] || fail 'a second pod may be evicted'
  if change --set podLabels.roll=out --set upgrade.waitSeconds=0; then fail 'an upgrade begins while pod 0 is down'; fi
  grep -F 'millrace-0 is down' "$NODES_DIR/millrace-check-health.log"
  change --set upgrade.repair=true
  [[ $(uids pods) == "$pods" ]] || fail 'a pod was stopped'
  rm "$NODES_DIR/hold-millrace-0"
  await_pod millrace-0
}

step_scaling() {
  change --set nodes=4 --set upgrade.repair=false
  await_pod millrace-3
  await_that 120 'node 3 has replicas' cluster_says 1 '.brokers[] | select(.nodeId == 3) | .replicas > .outOfSync'
  millrace cluster drain 3
  await_that 180 'it is drained' cluster_says 1 '.brokers[] | select(.nodeId == 3) | .replicas == 0'
  change --set nodes=3
  kubectl wait pod/millrace-3 --for delete --timeout 90s
  await_that 60 'it is forgotten' millrace cluster forget 3
}

chmod 755 "$NODES_DIR"
mkdir "$NODES_DIR/images"
git -c core.autocrlf=false archive --prefix released/ "$RELEASED" packaging scripts/millrace | tar -x -C "$NODES_DIR"
make_image released "$NODES_DIR/released" "$RELEASED_JAR"
make_image new . target/millrace.jar
start_kubernetes
if [[ $1 == upgrade ]]; then install_chart "$NODES_DIR/released/$CHART" released --set insecure=true; else install_chart "$CHART" new --set insecure=true; fi
TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap 1 2 3)"
for step in "$@"; do
  before=$(acknowledged "$TOPIC")
  "step_$step"
  [[ $(ids) == '{"0":"millrace-0","1":"millrace-2","2":"millrace-1"}' ]] || fail "after $step, the nodes are $(ids)"
  [[ $(acknowledged "$TOPIC") -gt $before ]] || fail "nothing was written during $step"
  say "$step: done, with the same ids"
done
await_that 90 'all replicas are in sync' is_whole 1
finish "$TOPIC" 1 2 3
run_held=yes
