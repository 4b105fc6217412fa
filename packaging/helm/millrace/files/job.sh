#!/usr/bin/env bash
# The chart's jobs: "check-nodes" fails if an upgrade would remove a node that is not drained, and "apply OPTION..." applies the file.
# Environment: RELEASE, DOMAIN, NODES, and NODES_BEFORE, which is 0 where Helm cannot look into the cluster.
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
  apply) apply "${@:2}" ;;
esac
