#!/usr/bin/env bash
# Prints the manifest for people without Helm, from the chart with its default values and two Secrets:
#   packaging/helm/render.sh >packaging/kubernetes.yaml
set -euo pipefail
cat <<'HEAD'
# Three brokers with a volume each, TLS and authentication. Create the Secrets millrace-tls and millrace-logins, as docs/operate/kubernetes.md
# describes. Build the image with packaging/Containerfile, push it where the cluster finds it, name it below, and
#   kubectl apply -f packaging/kubernetes.yaml
# Clients connect to millrace.NAMESPACE:9092 (Kafka), millrace.NAMESPACE:7070 (TCP) or https://millrace.NAMESPACE:8080.
# Change cluster.local if your cluster has another domain. packaging/helm/render.sh makes this file from the chart.
HEAD
helm template millrace "$(dirname "${BASH_SOURCE[0]}")/millrace" --no-hooks --set tls.secret=millrace-tls,logins.secret=millrace-logins |
  sed '1d; /^# Source: /d; /^$/d'
