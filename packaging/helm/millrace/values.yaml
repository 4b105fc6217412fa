# docs/kubernetes.md explains these values.
image:
  repository: millrace
  # Empty for the chart's version.
  tag: ""
  # The name of a Secret for a private registry.
  pullSecret: ""
  pullPolicy: ""
  # Such as sha256:..., which wins over the tag.
  digest: ""

# Objects are named RELEASE-nameOverride, or fullnameOverride, or else RELEASE. Set one in a subchart. Only for a new cluster.
nameOverride: ""
fullnameOverride: ""

# A lower number is refused until the nodes that would go are drained.
nodes: 3
clusterDomain: cluster.local

# Of each node. docs/kubernetes.md has the steps to change them.
storage:
  size: 20Gi
  className: ""

resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

nodeSelector: {}
tolerations: []
serviceAccountName: ""
priorityClassName: ""
# automountServiceAccountToken: false

# Of all objects and pods.
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}

# Each of these replaces the chart's own: user 999, a read-only root, and a preference for one pod on a machine.
podSecurityContext: {}
containerSecurityContext: {}
affinity: {}

# Added to the pods of nodes, in Kubernetes' format.
topologySpreadConstraints: []
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []

jobs:
  podLabels: {}
  podAnnotations: {}
  resources: {}

upgrade:
  # The time that an upgrade waits for a healthy cluster before it fails.
  waitSeconds: 120
  # Upgrades although a node is down or out of sync.
  repair: false

disruptionBudget:
  # 0 forbids evictions.
  maxUnavailable: 1

networkPolicy:
  enabled: true
  # The peers that may use the clients' ports, as in a policy's "from"; empty for all.
  clients: []

service:
  type: ClusterIP
  annotations: {}

ingress:
  # Creates an Ingress for HTTP, WebSocket and the console.
  host: ""
  className: ""
  annotations: {}
  tlsSecret: ""
  # The addresses or ranges of the Ingress controller's pods.
  trustedProxies: []

links:
  # A Secret with the files that links name, mounted at /etc/millrace/links.
  secret: ""

# Settings of every node, such as log.retention.hours: 72.
settings: {}
# Values that keep or protect records, and that an upgrade may take away, such as logins.secret or log.retention.hours.
remove: []

tls:
  # A Secret with tls.crt, tls.key and ca.crt, which turns on TLS for all clients.
  secret: ""
  # A Secret with ca.crt, and 0.crt, 0.key and so on for each pod, for TLS between the nodes. Only for a new cluster.
  nodesSecret: ""
  # A Secret with tls.crt and tls.key, for the clients that ask for one of its names.
  externalSecret: ""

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
  # Uses node ports in place of load balancers: this one for pod 0, and so on. A multiple of 10.
  firstNodePort: 0
  # Allows that, an Ingress or another type of Service without TLS and log-ins.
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
