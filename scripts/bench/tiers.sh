#!/usr/bin/env bash
# Measures tiered topics with the clients of Apache Kafka, against S3Proxy on loopback. Brokers have the shipped heap, and topics keep
# 100 MB on them. Writes tables of medians and ranges. Nothing else should run meanwhile.
#
#   scripts/bench/tiers.sh join     a replica moves to a fourth node that has just started: with a tenth of the history, then with all
#   scripts/bench/tiers.sh replay   one node: the rate of a replay beside that of plain GETs, and the latency of a reader at the tail
#   scripts/bench/tiers.sh outage   one node: that latency before and while the store is down; afterwards all records are read
#
# Environment:  HISTORY_MB (join 5000, replay 2000: more than the cache holds)   ROUNDS (3)   RESULTS (target/tiers/CASE.tsv)
#               RATE (5000 records/s of 1 KiB at the tail)   WARM_UP_SECONDS (30)   MEASURED_SECONDS (of a phase: replay 5, outage 20)
#               DELAYS_MS (0 50: added to each request of the store, for replay)   OUTAGE_SECONDS (300)
#
# Latency runs from when a record was due until it is received, with the producer's linger.ms of 5. Store, clients and brokers share the
# processors: the latency during the plain GETs, which the broker has no part in, shows what that alone costs.
# shellcheck disable=SC2086  # load and client are lists of words
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
# shellcheck source=scripts/lib/maven.sh
source "$root/scripts/lib/maven.sh"
usage() { sed -n '2,/^# shellcheck/{/^# shellcheck/d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; }
case ${1:-} in
  join) nodes=3 ;;
  replay | outage) nodes=1 ;;
  -h | --help) usage; exit 0 ;;
  *) usage >&2; exit 2 ;;
esac

readonly LOCAL_MB=100
export AWS_EC2_METADATA_DISABLED=true
rounds=${ROUNDS:-3}
warm_up=${WARM_UP_SECONDS:-30}
work=$root/target/tiers
results=${RESULTS:-$work/$1.tsv}
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"

endpoint=http://127.0.0.1:$((millrace_ports + 90))
buckets=$work/buckets
store=
trap 'finish; stop_store; rm -rf "$buckets"' EXIT

node_settings() {
  printf '%s\n' remote.storage.url=s3://history/bench "remote.storage.s3.endpoint=$endpoint" remote.storage.s3.region=us-east-1 \
    remote.storage.s3.path.style=true "remote.storage.s3.credentials.file=$work/credentials" log.retention.check.interval.ms=1000
}

# start_store DELAY_MS: it checks no signature, so that plain GETs need none.
start_store() {
  local request
  {
    printf '%s\n' "s3proxy.endpoint=$endpoint" s3proxy.authorization=none jclouds.provider=filesystem "jclouds.filesystem.basedir=$buckets"
    for request in get put list remove; do (($1 == 0)) || echo "s3proxy.latency-blobstore.$request.latency=$1"; done
  } >"$work/s3proxy.properties"
  : >"$work/s3proxy.log"
  java -XX:+UseSerialGC -Xmx256m -jar "$root/target/s3proxy.jar" --properties "$work/s3proxy.properties" >"$work/s3proxy.log" 2>&1 &
  store=$!
  await_line 'Started .*Server@' "$work/s3proxy.log" 60
}

stop_store() {
  [[ -z $store ]] || { kill -KILL "$store"; wait "$store"; } 2>/dev/null || :
  store=
}

create_tiered() {
  $load create "$bootstrap" "$1" 1 "$nodes" remote.storage.enable=true "local.retention.bytes=${LOCAL_MB}000000" segment.bytes=16000000
}

# fill MB: returns when the disk is quiet again.
fill() {
  $load history "$bootstrap" history fill "$1" "$LOCAL_MB"
  sync --file-system "$work"
}

# figures NAME...: begins the results.
figures() { (IFS=$'\t' && echo "figures$IFS$*") >"$results"; }

# begin_tail TOPIC MAX_SECONDS: until end_tail, which adds the phases that were written to the descriptor phases to the results.
begin_tail() {
  : >"$work/tail.log"
  exec {phases}> >(exec $load tail "$bootstrap" "$1" "${RATE:-5000}" "$2" >>"$results" 2>"$work/tail.log")
  tail_reader=$!
  await_line flowing "$work/tail.log" 100
}
end_tail() {
  exec {phases}>&-
  wait "$tail_reader" || compat_fail "the reader at the tail failed: $(<"$work/tail.log")"
}

megabytes_on() { find "$(node_data "$1")" -ignore_readdir_race -type f -printf '%b\n' | awk '{ all += $1 } END { printf "%.0f", all * 512 / 1e6 }'; }

measure_join() {
  local history_mb=${HISTORY_MB:-5000} megabytes round before former rest
  figures 's until in sync' 'MB on the leader' 'MB not uploaded' 'MB that the new node gained'
  create_tiered history
  for megabytes in $((history_mb / 10)) "$history_mb"; do
    fill "$megabytes"
    for ((round = 1; round <= rounds; round++)); do
      restart_broker millrace 4
      before=$(megabytes_on 4)
      measured $load history "$bootstrap" history move 4
      read -r former rest <<<"$(result) $(($(megabytes_on 4) - before))"
      printf '%s\t%d\tjoin\t%s\n' "$megabytes MB" "$round" "${rest// /$'\t'}" | tee -a "$results"
      measured $load history "$bootstrap" history move "$former"
      stop_node 4
      unset 'pids[4]'
    done
  done
}

measure_replay() {
  local seconds=${MEASURED_SECONDS:-5} delay
  figures 'p50 ms' 'p99 ms' 'p99.9 ms' MB/s "share of the store's rate" 'MB/s that the broker downloads' "the broker's processors" \
    "the store's processors"
  create_tiered history
  fill "${HISTORY_MB:-2000}"
  # Not tiered: its uploads would fall into some phases and not into others.
  $load create "$bootstrap" tail 4 1
  heat 3
  for delay in ${DELAYS_MS:-0 50}; do
    stop_store
    start_store "$delay"
    begin_tail tail $((warm_up + 5 * rounds * (seconds + 5) + 60))
    $load replay "$bootstrap" history "http://127.0.0.1:$(node_port 1 http)/metrics=${pids[1]}" "$endpoint=$store" "$buckets" \
      "$delay ms added" "$warm_up" "$seconds" "$rounds" >&"$phases"
    end_tail
  done
}

# pass NAME SECONDS: so long, as a phase for each round.
pass() {
  local round begun
  for ((round = 1; round <= rounds; round++)); do
    begun=$(date +%s%3N)
    sleep "$(calculate "$2 / $rounds")"
    printf '%s\t%d\toutage\t%s\t%s\n' "$1" "$round" "$begun" "$(date +%s%3N)" >&"$phases"
  done
}

measure_outage() {
  local before=$((rounds * ${MEASURED_SECONDS:-20})) outage=${OUTAGE_SECONDS:-300} returned records remote
  figures 'p50 ms' 'p99 ms' 'p99.9 ms'
  create_tiered tail
  heat 2
  begin_tail tail $((warm_up + before + outage + 60))
  sleep "$warm_up"
  pass 'store up' "$before"
  stop_store
  pass 'store down' "$outage"
  end_tail
  grep -q 'cannot upload' "$NODES_DIR/1.log" || compat_fail 'no upload was due during the outage; raise RATE or OUTAGE_SECONDS'
  start_store 0
  returned=$SECONDS
  $load history "$bootstrap" tail uploaded
  echo "The uploads caught up $((SECONDS - returned)) s after the store was back."
  measured $load history "$bootstrap" tail verify
  read -r records remote <<<"$(result)"
  echo "All $records records were read in order, at least $remote of them from the store."
}

read -ra flags <<<"${MAVEN_FLAGS:-}"
[[ -f $root/target/s3proxy.jar ]] || mvn --batch-mode --quiet "${flags[@]}" -f "$root/pom.xml" dependency:copy@s3proxy
printf '%s\n' '[default]' 'aws_access_key_id = testkey' 'aws_secret_access_key = testsecret' >"$work/credentials"
rm -rf "$buckets"
mkdir -p "$buckets/history"
start_store 0
start_millrace
"measure_$1"
echo
$load table "$results"
