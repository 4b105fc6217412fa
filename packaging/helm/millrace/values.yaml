# docs/kubernetes.md explains these values.
image:
  repository: millrace
  # Empty for the chart's version.
  tag: ""
  # The name of a Secret for a private registry.
  pullSecret: ""

# A lower number is refused until the nodes that would go are drained.
nodes: 3
clusterDomain: cluster.local

# Of each node. Kubernetes does not let an upgrade change them.
storage:
  size: 20Gi
  className: ""

resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

nodeSelector: {}
tolerations: []
serviceAccountName: ""

# Settings of every node, such as log.retention.hours: 72.
settings: {}
# Values that keep or protect records, and that an upgrade may take away, such as logins.secret or log.retention.hours.
remove: []

tls:
  # A Secret with tls.crt, tls.key and ca.crt, which turns on TLS for all clients.
  secret: ""
  # A Secret with ca.crt, and 0.crt, 0.key and so on for each pod, for TLS between the nodes. Only for a new cluster.
  nodesSecret: ""

logins:
  # A Secret of passwords, which makes clients log in. Its key "admin" is the administrator's.
  secret: ""

objectStore:
  # Such as s3://bucket/prefix.
  url: ""
  region: us-east-1
  # For stores other than AWS.
  endpoint: ""
  # A Secret whose key "credentials" has AWS's format; empty for the role of the pod.
  secret: ""

external:
  # Gives each pod a load balancer, which clients reach as POD.DOMAIN.
  domain: ""
  annotations: {}
  # Allows that without TLS and log-ins.
  insecure: false

# Spreads the pods over zones, and makes each zone a rack.
racksFromZones: false

serviceMonitor:
  enabled: false
  labels: {}
  # With log-ins: a Secret with username and password.
  secret: ""

# The text of a file for "millrace apply": --set-file apply=cluster.yaml
apply: ""
# Such as --prune or --allow-deletion.
applyOptions: []
