#!/usr/bin/env bash
# The chart's jobs: "check-nodes" fails if an upgrade would remove a node that is not drained, "check-health" fails if the cluster
# cannot spare a node, and "apply OPTION..." applies the file.
# Environment: RELEASE, DOMAIN, NODES, WAIT_SECONDS, and NODES_BEFORE and READY_BEFORE, which are 0 where Helm cannot look into the cluster.
set -euo pipefail
options=(-b "$RELEASE.$DOMAIN:7070")
if [[ -d /etc/millrace/tls ]]; then options+=(--property tls.enabled=true); fi
if [[ -s /etc/millrace/tls/ca.crt ]]; then options+=(--property tls.trust.pem=/etc/millrace/tls/ca.crt); fi
if [[ -d /etc/millrace/logins ]]; then
  # Escaped for JAAS, and then for a properties file.
  password=$(sed 's/\r$//; s/[\\"]/\\&/g; s/\\/\\\\/g; q' /etc/millrace/logins/admin)
  printf '%s\n' sasl.mechanism=SCRAM-SHA-512 \
    "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\"$password\";" >/tmp/admin.properties
  options+=(--login /tmp/admin.properties)
fi

# nodes: a line of JSON for each node.
nodes() { millrace cluster nodes --output json "${options[@]}" | sed 's/},{/}\n{/g'; }

check_nodes() {
  local all node pod code=0
  # Other upgrades must pass without the cluster, since they may be its repair.
  [[ $NODES_BEFORE -gt $NODES ]] || getent hosts "$RELEASE-$NODES.$RELEASE-nodes.$DOMAIN" >/dev/null || return 0
  all=$(nodes) || { echo 'The cluster does not say whether the nodes are drained. --no-hooks skips this check.'; return 1; }
  while read -r node; do
    [[ $node =~ \"$RELEASE-([0-9]+)\.$RELEASE-nodes\. ]] || { echo "This node is no pod of $RELEASE: $node. --no-hooks skips this check."; return 1; }
    pod=${BASH_REMATCH[1]}
    if [[ $pod -ge $NODES && ($node != *'"replicas":0,'* || $node != *'"role":"observer"'* || $node == *'"state":"alive"'*) ]]; then
      [[ $node =~ \"nodeId\":([0-9]+) ]]
      echo "$RELEASE-$pod is not drained. Run 'millrace cluster drain ${BASH_REMATCH[1]}', wait for its end, and upgrade again. --no-hooks skips this check."
      code=1
    fi
  done <<<"$all"
  return "$code"
}

# objections: a line for each reason not to stop a node now. A cluster that serves nothing has none.
objections() {
  local status other node pod
  # The upgrade may also change the password or TLS, which the nodes do not have yet.
  if ! status=$(millrace cluster status --output json "${options[@]}"); then
    ((READY_BEFORE == 0 || READY_BEFORE >= NODES_BEFORE)) || echo "Only $READY_BEFORE of $NODES_BEFORE pods are ready."
    return
  fi
  # A pod that is cut off from all others knows no controller, and stays ready.
  for ((pod = 0; pod < NODES; pod++)); do
    [[ $status == *'"controller":-1,'* ]] || break
    if other=$(millrace cluster status --output json -b "$RELEASE-$pod.$RELEASE-nodes.$DOMAIN:7070" "${options[@]:2}"); then status=$other; fi
  done
  [[ $status != *'"controller":-1,'* ]] || return 0
  while read -r node; do
    [[ $node =~ \"($RELEASE-[0-9]+)\.$RELEASE-nodes\. ]] || continue
    pod=${BASH_REMATCH[1]}
    if [[ $node == *'"replicas":0,'* && $node == *'"role":"observer"'* ]]; then
      continue
    elif [[ $node == *'"state":"fenced"'* ]]; then
      echo "The node of $pod is down."
    elif [[ $node != *'"outOfSync":0'* && $status != *'"underReplicatedPartitions":0,'* ]]; then
      echo "$pod has replicas that are not in sync."
    elif [[ $node == *'"role":"learner"'* && $(grep -o '"state":"alive"' <<<"$status" | wc -l) -gt 2 ]]; then
      echo "$pod does not vote yet."
    fi
  done <<<"${status//'{"nodeId"'/$'\n'}"
}

check_health() {
  local reasons
  while reasons=$(objections); [[ -n $reasons ]]; do
    echo "$reasons"
    if ((SECONDS >= WAIT_SECONDS)); then
      echo 'A rollout would stop another pod. If this upgrade is the repair, add --set upgrade.repair=true.'
      return 1
    fi
    sleep 5
  done
}

apply() {
  until [[ $(nodes | grep -c '"state":"\(alive\|draining\)"') -ge $NODES ]]; do
    echo "waiting for $NODES nodes"
    sleep 5
  done
  if [[ -d /etc/millrace/logins ]]; then options+=(--password-dir /etc/millrace/logins); fi
  millrace apply /etc/millrace/apply/cluster.yaml "${options[@]}" "$@"
}

case $1 in
  check-nodes) check_nodes ;;
  check-health) check_health ;;
  apply) apply "${@:2}" ;;
esac
