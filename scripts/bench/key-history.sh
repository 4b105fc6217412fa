#!/usr/bin/env bash
# Measures reads by key with the key history index, beside PostgreSQL and NATS JetStream. Each key has 50 records of 200 bytes, spread over
# the whole log. The broker has its shipped heap and 6 partitions. CPU times are the server's; latencies are means of one client.
#
#   scripts/bench/key-history.sh [CASE...]      all cases take about 8 minutes, and 20 GB of disk
#
# Cases:  read      a key's records: with the index, in a tenth of the data, and by scanning
#         tables    1,000 pages open their prefix of ten keys as a table
#         old       three such pages with OLD_JAR, a build without the index
#         large     batches of 1 MB          distinct  each record has its own key
#         postgres  COPY and pgbench, with an index on (key, id)          nats  a subject for each key
#
# A case loads its data, and reports that ingest, unless an earlier run has loaded it. FRESH=yes loads again.
# Environment:  RECORDS (10000000; a multiple of 5000)   READ_SECONDS (5, after a warm-up)   WORK (target/key-history)
#               MILLRACE_JAR   OLD_JAR   PORT (23100, and the next four)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
cases=${*:-read tables ${OLD_JAR:+old} large distinct postgres nats}
[[ "$cases " =~ ^((read|tables|old|large|distinct|postgres|nats)\ +)+$ ]] || { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 2; }
records=${RECORDS:-10000000}
seconds=${READ_SECONDS:-5}
port=${PORT:-23100}
jar=${MILLRACE_JAR:-$root/target/millrace.jar}
work=${WORK:-$root/target/key-history}/$records
PATH=$(find /usr/lib/postgresql -maxdepth 2 -name bin 2>/dev/null | sort -V | tail -n 1 || :):$PATH:/usr/sbin # Where Debian has them.
PATH=${PATH#:}

mkdir -p "$work/classes"
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$jar" -d "$work/classes" "$root"/scripts/bench/keys/*.java "$root/scripts/bench/load/CpuTime.java"

server=
stop() {
  [[ -z $server ]] || { kill "$server"; wait "$server"; } || :
  server=
}
trap stop EXIT

# start READY_TEXT COMMAND...: starts the one server that runs at a time.
start() {
  local deadline=$((SECONDS + 120))
  : >"$work/server.log"
  "${@:2}" >>"$work/server.log" 2>&1 </dev/null &
  server=$!
  until grep -q "$1" "$work/server.log"; do
    if ((SECONDS > deadline)) || ! kill -0 "$server"; then tail "$work/server.log" >&2; exit 1; fi
    sleep 0.1
  done
}

# folder NAME: sets data, whose files TOPIC.loaded say what it holds.
folder() {
  data=$work/$1
  [[ ${FRESH:-no} != yes ]] || rm -rf "$data"
  mkdir -p "$data"
}

# client CLASS PORT CASE...: after a failure, the other servers are still measured.
status=0
client() {
  java -Xmx512m -XX:+UseSerialGC -cp "$work/classes:$jar" "$1" "$2" "$server" "$data" "$records" "$seconds" "${@:3}" | tee -a "$work/results.txt" || status=1
  stop
}

# millrace NAME JAR CASE...
millrace() {
  folder "$1"
  start 'is ready' env MILLRACE_JAR="$2" "$root/scripts/millrace" serve --data "$data/data" \
    --set "tcp.port=$port" --set "http.port=$((port + 1))" --set "kafka.port=$((port + 2))"
  client MillraceKeys "$port" "${@:3}"
}

postgres_case() {
  local user=(env)
  folder postgres
  if ((EUID == 0)); then
    user=(setpriv --reuid postgres --regid postgres --init-groups)
    chown postgres "$data"
  fi
  [[ -d $data/data ]] || "${user[@]}" initdb --no-sync --locale C --auth trust --username bench "$data/data" >/dev/null
  postgres --version
  # Like the broker, it has 256 MB and does not wait for the disk.
  start 'ready to accept' "${user[@]}" postgres -D "$data/data" -h 127.0.0.1 -p $((port + 3)) -k '' \
    -c shared_buffers=256MB -c synchronous_commit=off -c max_wal_size=4GB
  client PostgresKeys $((port + 3))
}

own=()
for each in $cases; do [[ $each =~ old|postgres|nats ]] || own+=("$each"); done
((${#own[@]} == 0)) || millrace millrace "$jar" "${own[@]}"
[[ $cases != *old* ]] || millrace old "${OLD_JAR:?the case old needs it}" old
[[ $cases != *postgres* ]] || postgres_case
if [[ $cases == *nats* ]]; then
  folder nats
  nats-server --version
  start 'Server is ready' nats-server --addr 127.0.0.1 --port $((port + 4)) --jetstream --store_dir "$data/data"
  client NatsKeys $((port + 4))
fi
exit "$status"
