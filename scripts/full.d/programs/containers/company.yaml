# The values that a company's rules ask for.
nameOverride: events
image: {pullPolicy: Always}
commonLabels: {team: data}
commonAnnotations: {owner: data}
podLabels: {app: ignored, tier: backend}
podAnnotations: {logs: json}
podSecurityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
containerSecurityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, privileged: false, capabilities: {drop: [ALL]}}
priorityClassName: system-cluster-critical
automountServiceAccountToken: false
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: ssd, operator: Exists}]}]}}}
topologySpreadConstraints: [{maxSkew: 1, topologyKey: room, whenUnsatisfiable: ScheduleAnyway}]
extraEnv: [{name: TZ, value: UTC}]
extraEnvFrom: [{configMapRef: {name: proxy}}]
extraVolumes: [{name: authorities, configMap: {name: authorities}}]
extraVolumeMounts: [{name: authorities, mountPath: /etc/authorities}]
initContainers: [{name: first, image: tool, securityContext: &safe {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}}]
sidecars: [{name: beside, image: tool, securityContext: *safe}]
jobs: {podLabels: {mesh: "off"}, podAnnotations: {mesh: "off"}, resources: {limits: {cpu: "1", memory: 512Mi}}}
disruptionBudget: {maxUnavailable: 0}
networkPolicy: {clients: [{namespaceSelector: {matchLabels: {team: data}}}]}
service: {type: NodePort, annotations: {internal: "true"}}
ingress: {host: events.example.org, className: public, tlsSecret: public, trustedProxies: [10.1.0.0/16]}
external: {domain: events.example.org, firstNodePort: 30090}
tls: {secret: tls, externalSecret: public}
logins: {secret: logins}
links: {secret: links}
settings: {http.allowed.hosts: other.example.org}
