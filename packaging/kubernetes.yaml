# Three brokers with a volume each, TLS and authentication. Create the Secrets millrace-tls and millrace-logins, as docs/operate/kubernetes.md
# describes. Build the image with packaging/Containerfile, push it where the cluster finds it, name it below, and
#   kubectl apply -f packaging/kubernetes.yaml
# Clients connect to millrace.NAMESPACE:9092 (Kafka), millrace.NAMESPACE:7070 (TCP) or https://millrace.NAMESPACE:8080.
# Change cluster.local if your cluster has another domain. packaging/helm/render.sh makes this file from the chart.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: millrace
spec:
  podSelector:
    matchLabels: {app: millrace}
  policyTypes: [Ingress]
  ingress:
    # Discovery and the bus have no passwords. This protects them only if the cluster's network plugin enforces policies.
    - from:
        - podSelector:
            matchLabels: {app: millrace}
      ports: [{port: 7800}, {port: 7801}]
    # Without log-ins, any client may do anything.
    - ports: [{port: 9092}, {port: 7070}, {port: 8080}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: millrace
spec:
  # Each partition has three replicas, and writes need two.
  maxUnavailable: 1
  selector:
    matchLabels: {app: millrace}
---
apiVersion: v1
kind: Service
metadata:
  name: millrace-nodes
  labels: {"app":"millrace","service":"nodes"}
spec:
  # The nodes look for each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: millrace}
  ports:
    - {name: discovery, port: 7800}
    - {name: bus, port: 7801}
    - {name: http, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: millrace
  labels: {"app":"millrace"}
spec:
  selector: {app: millrace}
  ports:
    - {name: kafka, port: 9092}
    - {name: tcp, port: 7070}
    - {name: http, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: millrace
spec:
  serviceName: millrace-nodes
  # Drain the last nodes before you lower this. Their volumes stay in any case.
  replicas: 3
  # All at once: the first start waits for all seeds.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: millrace}
  template:
    metadata:
      labels: {"app":"millrace"}
      annotations: {"prometheus.io/port":"8080","prometheus.io/scheme":"https","prometheus.io/scrape":"true"}
    spec:
      terminationGracePeriodSeconds: 180
      # The variables of a service named "millrace" or "kafka" would be taken for settings.
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: millrace}
      containers:
        - name: millrace
          image: "millrace:0.12.0"
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Clients are told the nodes' names, which must resolve in every namespace.
            - {name: DOMAIN, value: "$(POD_NAMESPACE).svc.cluster.local"}
            - {name: MILLRACE_CLUSTER_HOST, value: "$(POD_NAME).millrace-nodes.$(DOMAIN)"}
            - name: MILLRACE_CLUSTER_SEEDS
              value: "millrace-0.millrace-nodes.$(DOMAIN):7800,millrace-1.millrace-nodes.$(DOMAIN):7800,millrace-2.millrace-nodes.$(DOMAIN):7800"
            - {name: MILLRACE_CLUSTER_PRIVATE_NETWORK, value: "true"}
            # The chart checks the client ports itself. Between nodes, TLS is optional.
            - {name: MILLRACE_INSECURE_ALLOW, value: "true"}
            - name: MILLRACE_HTTP_ALLOWED_HOSTS
              value: "millrace,millrace.$(POD_NAMESPACE),millrace.$(POD_NAMESPACE).svc,millrace.$(DOMAIN),$(POD_NAME).millrace-nodes,$(MILLRACE_CLUSTER_HOST)"
            - {name: MILLRACE_TCP_TLS_ENABLE, value: "true"}
            - {name: MILLRACE_HTTP_TLS_ENABLE, value: "true"}
            - {name: MILLRACE_KAFKA_TLS_ENABLE, value: "true"}
            - {name: MILLRACE_TLS_CERTIFICATE_FILE, value: /etc/millrace/tls/tls.crt}
            - {name: MILLRACE_TLS_KEY_FILE, value: /etc/millrace/tls/tls.key}
            # For commands in the pod: a name that the certificate has.
            - {name: MILLRACE_BOOTSTRAP_SERVER, value: "$(MILLRACE_CLUSTER_HOST):7070"}
            - {name: MILLRACE_SECURITY_MODE, value: enforce}
            - {name: MILLRACE_SECURITY_ADMIN_PASSWORD_FILE, value: /etc/millrace/logins/admin}
            - {name: MILLRACE_SECURITY_ADMIN_PASSWORD_APPLY, value: changed}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: tcp, containerPort: 7070}
            - {name: http, containerPort: 8080}
            - {name: discovery, containerPort: 7800}
            - {name: bus, containerPort: 7801}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          # HTTP opens after the recovery of the logs and the wait for other nodes, which may take any time. A start that stalls ends by itself.
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 2147483647
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          # Rollouts and evictions stop a node when the others are ready, so ready means in sync.
          readinessProbe:
            httpGet: {path: "/health/caught-up?current=true", port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            # Native libraries are unpacked here.
            - {name: tmp, mountPath: /tmp}
            - {name: logins, mountPath: /etc/millrace/logins, readOnly: true}
            - {name: tls, mountPath: /etc/millrace/tls, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: logins, secret: {secretName: "millrace-logins", defaultMode: 288}} # 0440
        - {name: tls, secret: {secretName: "millrace-tls", defaultMode: 288}} # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
