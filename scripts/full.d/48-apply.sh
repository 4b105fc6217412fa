#!/usr/bin/env bash
# "millrace apply" takes at most fifteen times as long for 1,000 topics as for 100, and a killed run can be repeated.
# "serve --apply", with TLS and a log-in, is ready only when all exists, and does not start with a file that deletes records.
#
#   scripts/full.d/48-apply.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-24800}
# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh
can_run 'export and apply' jq curl openssl || exit 0
require_run
work=$NODES_DIR
at=(-b "127.0.0.1:$(node_port 1 tcp)")
http=127.0.0.1:$(node_port 1 http)

# topics COUNT: a file with so many topics.
topics() {
  echo topics:
  seq -f '  t%.0f: {partitions: 1, settings: {retention.ms: -1}}' "$1"
}

# serve OPTION...: starts a single broker.
serve() {
  setsid scripts/millrace serve --data "$(node_data 1)" --set "tcp.port=$(node_port 1 tcp)" --set "http.port=$(node_port 1 http)" \
    --set kafka.port=-1 "$@" &>"$work/1.log" &
  echo $! >"$work/1.pid"
}

serve_empty() {
  rm -rf "$(node_data 1)"
  serve
  await_that 60 'an empty broker is ready' curl -sfo /dev/null "http://$http/health/ready"
}

require_unchanged() { [[ $(scripts/millrace apply "$@" "${at[@]}") == 'no changes' ]] || fail "$1 was not applied whole"; }

took_ms=()
for count in 100 1000; do
  topics "$count" >"$work/$count.yaml"
  serve_empty
  began=$(date +%s%3N)
  scripts/millrace apply "$work/$count.yaml" "${at[@]}" | tail -n 1
  took_ms[count]=$(($(date +%s%3N) - began))
  say "$count topics take ${took_ms[count]} ms"
  require_unchanged "$work/$count.yaml"
  scripts/millrace export "${at[@]}" >"$work/exported.yaml"
  kill_node 1
done
scripts/lib/speed.sh '1,000 topics, against fifteen times 100' "${took_ms[1000]}" at-most $((15 * took_ms[100])) ms

serve_empty
scripts/millrace apply "$work/exported.yaml" "${at[@]}" >/dev/null &
applying=$!
await_that 60 'the first topic exists' curl -sfo /dev/null "http://$http/v1/topics/t1"
kill -KILL "$applying"
wait "$applying" && fail 'the run ended before it was killed'
scripts/millrace apply "$work/exported.yaml" "${at[@]}" | tail -n 1
scripts/millrace export "${at[@]}" | cmp - "$work/exported.yaml"
say 'after a killed and a repeated run, the export is the same file'
kill_node 1

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$work/key.pem" -out "$work/cert.pem" 2>/dev/null
secure=(--set security.mode=enforce --set tcp.tls.enable=true --set http.tls.enable=true
  --set "tls.certificate.file=$work/cert.pem" --set "tls.key.file=$work/key.pem" --apply "$work/start.yaml")
echo '"long"' >"$work/long.avsc"
{
  topics 200
  echo 'schemas: {subjects: {t1-value: {versions: [{type: avro, file: long.avsc}]}}}'
  echo 'users: {ann: {password-variable: ANN}}'
} >"$work/start.yaml"
export ANN=secret
rm -rf "$(node_data 1)"
serve "${secure[@]}"
await_that 90 'serve --apply is ready' curl -sfo /dev/null --cacert "$work/cert.pem" "https://$http/health/ready"
grep -qx 'made 202 changes' "$work/1.log" || fail 'the broker was ready before the file was applied'
require_unchanged "$work/start.yaml" --login "$(node_data 1)/admin.properties" --property "tls.trust.pem=$work/cert.pem"
kill_node 1

echo 'topics: {t1: {settings: {retention.ms: 1}}}' >"$work/start.yaml"
serve "${secure[@]}"
await_that 60 'a start that would delete records is refused' grep -q 'add --allow-deletion' "$work/1.log"
wait "$(<"$work/1.pid")" && fail 'the refused start ended with code 0'
run_held=yes
