#!/usr/bin/env bash
# What the chart renders, without Kubernetes. Three pods get their command, user, variables, names, probes and network policy from the
# manifest and the Containerfile, and run in network namespaces. Each start has a new address, which the name server learns late.
# A rollout gated by the probes, and then a restart of all pods at once, must lose nothing under load. Needs root and helm.
#
# Environment: RATE (500) values a second; NAME_DELAY_SECONDS (6) from the start of a pod until its name is right.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# Mounts and the names of the network namespaces are this run's own, and end with it.
if [[ ${1:-} != inside ]]; then
  if ! unshare --mount --net true 2>/dev/null; then
    echo 'not run: the Kubernetes manifest (needs root and namespaces)'
    exit
  fi
  exec unshare --mount --propagation private bash scripts/full.d/89-kubernetes.sh inside
fi

# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
# shellcheck source=scripts/lib/netlab.sh
source scripts/lib/netlab.sh
# shellcheck source=scripts/lib/chart.sh
source scripts/lib/chart.sh
readonly TOPIC=rollout PODS=(1 2 3)
readonly CONTAINER='.template.spec.containers[0]'
address=()   # of each pod now
addresses_used=100

# spec KIND FILTER: what a jq filter finds in the specification of the manifest's object of this kind.
spec() { jq -r --arg kind "$1" "select(.kind == \$kind) | .spec | $2" "$NODES_DIR/manifest.json"; }
# image INSTRUCTION: the arguments of the Containerfile's lines with it.
image() { sed -n -e :join -e '/\\$/{N;s/\\\n//;b join' -e '}' -e "s/^$1 //p" packaging/Containerfile; }

pod_name() { echo "millrace-$(($1 - 1))"; }
node_host() { echo "$(pod_name "$1").$(spec StatefulSet .serviceName).$NAMESPACE.svc.cluster.local"; }
node_port() { spec StatefulSet "$CONTAINER.ports[] | select(.name == \"$2\") | .containerPort"; }
client_command() { lab_enter "$LAB_CLIENT"; }

# pod_variables I: NAME=value, one a line.
pod_variables() {
  image ENV | xargs printf '%s\n'
  spec StatefulSet "$CONTAINER" | container_variables $(($1 - 1))
}

# apply_policy I: pod I takes only what the network policy allows. Pods have the addresses from 64 on.
apply_policy() {
  local from port
  lab_on "$1" iptables -A INPUT -i lo -j ACCEPT
  while read -r from port; do
    lab_on "$1" iptables -A INPUT -s "$from" -p tcp --dport "$port" -j ACCEPT
  done < <(spec NetworkPolicy ".ingress[] | (if .from then \"$LAB_NET.64/26\" else \"0/0\" end) + \" \" + (.ports[].port | tostring)")
  lab_on "$1" iptables -A INPUT -p tcp --syn -j DROP
}

# start_pod I: at a new address, while its name is unknown or has the former one; does not wait.
start_pod() {
  local i=$1 variables command enter
  address[i]=$LAB_NET.$((++addresses_used))
  lab_on "$i" ip address flush dev e0
  lab_on "$i" ip address add "${address[i]}/24" dev e0
  mapfile -t variables < <(pod_variables "$i")
  mapfile -t command < <(image ENTRYPOINT | jq -r --arg root "$NODES_DIR" '$root + .[0], .[1:][]')
  mapfile -t enter < <(lab_enter "$i")
  printf -- '---- start\n' >>"$NODES_DIR/$i.log"
  setsid "${enter[@]}" setpriv --reuid "$user" --regid "$group" --clear-groups env -i --chdir=/ "PATH=$PATH" "${variables[@]}" \
    "${command[@]}" --data "$(node_data "$i")" >>"$NODES_DIR/$i.log" 2>&1 </dev/null &
  echo $! >"$NODES_DIR/$i.pid"
  disown $!
  {
    sleep "${NAME_DELAY_SECONDS:-6}"
    echo "${address[i]}" >"$NODES_DIR/record-$i"
    mv "$NODES_DIR/record-$i" "$NODES_DIR/records/$(node_host "$i")"
  } &
}

stop_pod() {
  signal_node "$1" TERM
  await_end "$1" "$(spec StatefulSet .template.spec.terminationGracePeriodSeconds)"
}

# probe I KIND: asks as the kubelet does, at the pod's address.
probe() {
  local path port seconds
  read -r path port seconds < <(spec StatefulSet "$CONTAINER.$2Probe | [.httpGet.path, .httpGet.port, .timeoutSeconds // 1] | @tsv")
  client_run curl -sf -o /dev/null -m "$seconds" "http://${address[$1]}:$(node_port "$1" "$port")$path"
}

# await_probe I KIND: until it succeeds. Only the readiness probe may fail more often than its threshold.
await_probe() {
  local period threshold failures=0 deadline=$((SECONDS + 180))
  read -r period threshold < <(spec StatefulSet "$CONTAINER.$2Probe | [.periodSeconds // 10, .failureThreshold // 3] | @tsv")
  until probe "$1" "$2"; do
    if [[ $SECONDS -ge $deadline || ($2 != readiness && $((++failures)) -ge $threshold) ]] || ! kill -0 "$(<"$NODES_DIR/$1.pid")"; then
      node_failed "$1" "does not pass its $2 probe"
      return 1
    fi
    sleep "$period"
  done
}

await_pod() {
  local kind
  for kind in startup liveness readiness; do await_probe "$1" "$kind"; done
  say "$(pod_name "$1") is ready at ${address[$1]}"
}

# cluster_of I FILTER: whether a jq filter holds of the cluster, asked at the pod's address under the full name of the service.
cluster_of() {
  client_run curl -sf -m 10 -H "Host: millrace.$NAMESPACE.svc.cluster.local" "http://${address[$1]}:$(node_port "$1" http)/v1/cluster" |
    jq -e "$2" >/dev/null
}

is_well() { client_run scripts/millrace cluster status --check -b "$(bootstrap "${PODS[@]}")" >"$NODES_DIR/status.log" 2>&1; }
acknowledges_beyond() { [[ $(acknowledged "$TOPIC") -gt $1 ]]; }

require_run
for pair in ip:iproute2 iptables:iptables; do
  command -v "${pair%%:*}" >/dev/null || install_or_fail "${pair##*:}" "${pair%%:*}"
done
has_chart_tools 'the Kubernetes manifest' helm || { run_held=yes && exit; }
render --no-hooks --set insecure=true >"$NODES_DIR/manifest.yaml"
as_json "$NODES_DIR/manifest.yaml" >"$NODES_DIR/manifest.json"
read -r user group < <(spec StatefulSet '.template.spec.securityContext | [.runAsUser, .runAsGroup] | @tsv')
[[ $(image USER) == "$user:$group" ]] || fail 'the manifest and the image have different users'
grep -qxF "MILLRACE_DATA_DIR=$(spec StatefulSet "$CONTAINER.volumeMounts[0].mountPath")" <<<"$(pod_variables 1)" || fail 'the data is not on the volume'
[[ $(spec StatefulSet .replicas) -eq ${#PODS[@]} ]] || fail "this run is for ${#PODS[@]} replicas"

mkdir -p /run/netns "$NODES_DIR/records"
mount -t tmpfs tmpfs /run/netns
lab_up "${#PODS[@]}"
chmod 755 "$NODES_DIR"
mkdir -p "$NODES_DIR/usr/share/millrace/bin"
while read -ra files; do
  if [[ -d ${files[0]} ]]; then files[0]+=/.; fi
  cp -r "${files[@]:0:${#files[@]}-1}" "$NODES_DIR${files[-1]}"
done < <(image COPY)
chmod -R a+rX "$NODES_DIR/usr"
echo "nameserver $(lab_host "$LAB_CLIENT")" >"$NODES_DIR/resolv.conf"
mount --bind "$NODES_DIR/resolv.conf" /etc/resolv.conf
mapfile -t enter_client < <(client_command)
"${enter_client[@]}" java scripts/full.d/programs/NameServer.java "$(lab_host "$LAB_CLIENT")" "$NODES_DIR/silence" "$NODES_DIR/records" >"$NODES_DIR/names.log" 2>&1 &
names=$!
trap 'end_run; kill "$names"' EXIT
await_that 30 'the name server answers' grep -q answering "$NODES_DIR/names.log"

for i in "${PODS[@]}"; do
  # A new volume: root's, open to the pod's group, with the folder that every ext4 has.
  install -d -m 2770 -g "$(spec StatefulSet .template.spec.securityContext.fsGroup)" "$(node_data "$i")" "$(node_data "$i")/lost+found"
  apply_policy "$i"
  start_pod "$i"
done
for i in "${PODS[@]}"; do await_pod "$i"; done
await_that 60 'three nodes vote' cluster_of 1 '(.voters | length) == 3'
for port in discovery bus; do
  if client_run timeout 1 bash -c "</dev/tcp/${address[1]}/$(node_port 1 "$port")"; then fail "a client reaches the $port port"; fi
done

TOPICS=("$TOPIC")
start_load "$TOPIC" "$(bootstrap "${PODS[@]}")"
for i in 3 2 1; do
  stop_pod "$i"
  start_pod "$i"
  await_pod "$i"
  cluster_of "$i" '.underReplicatedPartitionCount == 0 and .offlinePartitionCount == 0' || fail "$(pod_name "$i") is ready before it is in sync"
done
say "the rollout is done, $(acknowledged "$TOPIC") values are acknowledged"

for i in "${PODS[@]}"; do kill_node "$i"; done
say 'all pods are killed'
for i in "${PODS[@]}"; do start_pod "$i"; done
before=$(acknowledged "$TOPIC")
for i in "${PODS[@]}"; do await_pod "$i"; done
await_that 90 'the clients have found the new addresses' acknowledges_beyond $((before + RATE))
await_that 90 'cluster status --check passes' is_well
finish "$TOPIC" "${PODS[@]}"
run_held=yes
