# docs/operate/kubernetes.md explains these values.
image:
  repository: millrace
  # Defaults to the chart's version.
  tag: ""
  # An image pull Secret for a private registry.
  pullSecret: ""
  pullPolicy: ""
  # An image digest (sha256:...), which overrides the tag.
  digest: ""

# Objects are named RELEASE-nameOverride, or fullnameOverride, or else RELEASE. Set one in a subchart. Cannot change after installation.
nameOverride: ""
fullnameOverride: ""

# The number of nodes. To scale down, first drain the nodes that will be removed.
nodes: 3
clusterDomain: cluster.local

# The persistent volume of each node. To change it later, follow docs/operate/kubernetes.md.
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

# Extra labels and annotations for all objects, and for pods.
commonLabels: {}
commonAnnotations: {}
podLabels: {}
podAnnotations: {}

# These replace the defaults: user 999, a read-only root file system, and preferred pod anti-affinity.
podSecurityContext: {}
containerSecurityContext: {}
affinity: {}

# Added to the nodes' pod spec, in Kubernetes' format.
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
  # How long a rolling upgrade waits for a healthy cluster before it fails.
  waitSeconds: 120
  # Upgrade even if a node is down or out of sync.
  repair: false

disruptionBudget:
  # 0 forbids evictions.
  maxUnavailable: 1

networkPolicy:
  enabled: true
  # Peers allowed to reach the client ports, as in a NetworkPolicy's "from". Empty allows all.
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
  # A Secret with the client properties files of links, mounted at /etc/millrace/links.
  secret: ""

# Broker settings for all nodes, such as num.partitions: 6.
settings: {}
# Confirms that an upgrade may remove these retention or security values, such as logins.secret or log.retention.hours.
remove: []

# Allows an installation without tls.secret and logins.secret. Without the latter, every pod may read and write everything.
insecure: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Enables TLS for all clients.
  secret: ""
  # A Secret with ca.crt, and 0.crt, 0.key and so on for each pod. Enables mTLS between nodes. Only for a new cluster.
  nodesSecret: ""
  # A Secret with tls.crt and tls.key, served to clients that request one of its names (SNI).
  externalSecret: ""

logins:
  # A Secret of passwords. Enables authentication. The key "admin" holds the administrator's password.
  secret: ""

objectStore:
  # The location for tiered storage and backups, such as s3://bucket/prefix.
  url: ""
  region: us-east-1
  # The URL of an S3-compatible store other than AWS.
  endpoint: ""
  # A Secret whose key "credentials" is an AWS credentials file. Empty uses the pod's IAM role.
  secret: ""

external:
  # Gives each pod a load balancer, which clients reach as POD.DOMAIN.
  domain: ""
  annotations: {}
  # Uses NodePorts instead of load balancers, starting with this port for pod 0. Must be a multiple of 10.
  firstNodePort: 0
  # Allows external access, an Ingress or another Service type without TLS and authentication.
  insecure: false

# Rack awareness: spreads the pods over zones, and makes each zone a rack.
racksFromZones: false

serviceMonitor:
  enabled: false
  labels: {}
  # A Secret with username and password, if authentication is enabled.
  secret: ""

# The contents of a file for "millrace apply": --set-file apply=cluster.yaml
apply: ""
# Options for "millrace apply", such as --prune or --allow-deletion.
applyOptions: []
