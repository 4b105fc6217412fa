# shellcheck shell=bash
# Functions for the directory that has the setup "secure". Node ID runs on the host brokerID.

# nodes: prints the ids of all nodes.
nodes() { for folder in secure/node-*; do echo "${folder#*-}"; done; }

# copy FILES ID...: copies these files of each node's folder to its host.
copy() {
  for id in "${@:2}"; do
    # shellcheck disable=SC2086 # FILES has several names, or a pattern.
    (cd "secure/node-$id" && tar -c --owner=millrace --group=millrace $1) |
      ssh "broker$id" sudo tar -x -C /etc/millrace || return
  done
}

# restart ID...: restarts one node at a time.
restart() {
  for id in "$@"; do
    until millrace cluster can-stop "$id"; do sleep 2; done
    ssh "broker$id" sudo systemctl restart millrace || return
    until millrace cluster status --check; do sleep 2; done
  done
}

# join_cluster ID: turns a newly installed broker into this node.
join_cluster() {
  ssh "broker$1" sudo systemctl stop millrace &&
    ssh "broker$1" sudo mv -T /var/lib/millrace /var/lib/millrace.standalone &&
    copy '*' "$1" &&
    ssh "broker$1" sudo systemctl start millrace
}

# update_clients: gives the CA and the nodes' addresses to the application, nginx and your profile.
update_clients() {
  jq -r '.[] | "server \(ltrimstr("https://")) max_fails=0;"' secure/clients/urls.json >secure/clients/upstream.conf &&
    (cd secure/clients && tar -c --owner=root --group=root --mode=644 ./*) | ssh web sudo tar -x -C /etc/shop &&
    ssh web "sudo sed -i 's|=.*/clients/ca.pem|=/etc/shop/ca.pem|' /etc/shop/*.properties" &&
    ssh web sudo systemctl reload nginx || return
  millrace profile delete secure 2>/dev/null
  millrace profile create secure --login secure/admin.properties \
    -b "$(sed -n 's/^bootstrap.servers=//p' secure/clients/millrace.properties)" &&
    millrace profile use secure
}
