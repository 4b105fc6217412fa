# The chart with everything on that runs without other servers.
settings:
  log.retention.ms: 2592000000
  auto.create.topics.enable: false
tls: {secret: tls, nodesSecret: nodes}
logins: {secret: logins}
external: {domain: outside.test}
racksFromZones: true
serviceMonitor: {enabled: true, secret: prometheus}
apply: |
  topics:
    orders:
      partitions: 3
  users:
    ann: {}
applyOptions: [--prune]
