#!/usr/bin/env bash
# Three nodes with TLS by BoringSSL, also between them, and a log-in, under 2,000 records of 1 KiB a second that one group reads: every
# record arrives, and the nodes' resident memory grows by less than a tenth after the third minute. MINUTES (10) says how long.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
minutes=${MINUTES:-10}
((minutes > 3)) || { echo "94-secure-load.sh: MINUTES must be above 3" >&2; exit 2; }
nodes=3
work=$root/target/secure-load
results=$work/results.tsv
tls=$work
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

# certify NAME ARGUMENT...: a key and its certificate, as NAME.key and NAME.pem.
certify() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/$1.key" -out "$work/$1.pem" "${@:2}" 2>"$work/err" || { cat "$work/err" >&2; exit 1; }
}
certify authority
for node in 1 2 3; do
  certify "$node" -CA "$work/authority.pem" -CAkey "$work/authority.key" -addext basicConstraints=CA:FALSE
done

node_settings() {
  printf '%s\n' security.mode=enforce tls.engine=boringssl kafka.tls.enable=true log.retention.check.interval.ms=10000 \
    "tls.certificate.file=$work/$1.pem" "tls.key.file=$work/$1.key" \
    "cluster.tls.certificate=$work/$1.pem" "cluster.tls.key=$work/$1.key" "cluster.tls.ca=$work/authority.pem"
}
start_millrace

deadline=$((SECONDS + 60))
until cat "$NODES_DIR"/data-*/admin.properties >"$work/client.properties" 2>/dev/null; do
  ((SECONDS < deadline)) || { echo "94-secure-load.sh: no node has written admin.properties; see $NODES_DIR" >&2; exit 1; }
  sleep 0.2
done
printf '%s\n' ssl.truststore.type=PEM "ssl.truststore.location=$work/authority.pem" >>"$work/client.properties"
export CLIENT_CONFIG=$work/client.properties

# shellcheck disable=SC2086  # lists of words
{
  $load create "$bootstrap" busy 12 3 segment.bytes=16000000 retention.bytes=32000000
  $load paced busy 2000 60 $((minutes * 60 - 60)) "$bootstrap=$(IFS=, && echo "${pids[*]}")" >"$work/out" 2>"$work/err" &
}
loader=$!
memory=()
for ((minute = 1; minute <= minutes; minute++)); do
  sleep 60
  memory[minute]=$(broker_mb)
  echo "minute $minute: ${memory[minute]} MB resident on three nodes"
done
wait "$loader" || { echo "94-secure-load.sh: the load failed: $(tail -n 3 "$work/err")" >&2; exit 1; }
read -r cpu _ reached p50 p99 _ <<<"$(result)"
echo "every record arrived: $reached a second, $cpu CPU s/GB, p50 $p50 ms, p99 $p99 ms"
((10 * memory[minutes] < 11 * memory[3])) || { echo "94-secure-load.sh: the memory has grown by a tenth or more" >&2; exit 1; }
