#!/usr/bin/env bash
# Measures lookups and conditional appends with far more keys than the heap holds. The broker has its shipped heap, 6 partitions and
# flush.mode=ack. Each figure is the median of three rounds, with its range. Needs Linux, and 10 GB of disk.
#
#   scripts/bench/many-keys.sh [CASE...]      all cases take about 10 minutes
#
# Cases:  postgres  32 writers, half of them to new keys, and random lookups; PostgreSQL has a unique index on (key, version)
#         kill      the time from a kill to the first conditional write, beside a tenth of the keys
#         cpu       the CPU time of both calls with 100,000 keys, beside OLD_JAR
#
# PostgreSQL's table is kept for the next run.
# Environment:  KEYS (20000000)   ROUND_SECONDS (4)   WORK (target/many-keys)   MILLRACE_JAR   OLD_JAR   PORT (23200, and the next six)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
read -ra cases <<<"${*:-postgres kill ${OLD_JAR:+cpu}}"
[[ "${cases[*]} " =~ ^((postgres|kill|cpu)\ )+$ ]] || { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 2; }
[[ ${cases[*]} != *cpu* ]] || : "${OLD_JAR:?the case cpu needs it}"
export KEYS=${KEYS:-20000000} ROUND_SECONDS=${ROUND_SECONDS:-4} PORT=${PORT:-23200} LAUNCHER=$root/scripts/millrace
export MILLRACE_JAR=${MILLRACE_JAR:-$root/target/millrace.jar} WORK=${WORK:-$root/target/many-keys}/$KEYS
export PGHOST=127.0.0.1 PGPORT=$((PORT + 6)) PGUSER=bench PGDATABASE=postgres
PATH=$PATH:$(find /usr/lib/postgresql -maxdepth 2 -name bin 2>/dev/null | sort -V | tail -n 1 || :) # Where Debian has it.

rm -rf "$WORK/brokers"
mkdir -p "$WORK/brokers" "$WORK/classes"
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$MILLRACE_JAR" -d "$WORK/classes" "$root"/src/test/java/io/millrace/{manykeys/*,testing/Programs}.java

postgres=
trap '[[ -z $postgres ]] || { kill -INT "$postgres"; wait "$postgres"; }' EXIT

# Like the broker, it has 256 MB, and syncs each write before it answers.
start_postgres() {
  local user=(env) data=$WORK/postgres
  mkdir -p "$data"
  if ((EUID == 0)); then
    user=(setpriv --reuid postgres --regid postgres --init-groups)
    chown postgres "$data"
  fi
  [[ -f $data/PG_VERSION ]] || "${user[@]}" initdb --no-sync --locale C --auth trust --username "$PGUSER" "$data" >/dev/null
  postgres --version
  "${user[@]}" postgres -D "$data" -h "$PGHOST" -p "$PGPORT" -k '' -c shared_buffers=256MB -c maintenance_work_mem=1GB \
    -c max_wal_size=8GB -c wal_level=minimal -c max_wal_senders=0 >"$WORK/postgres.log" 2>&1 </dev/null &
  postgres=$!
  until pg_isready -q; do
    kill -0 "$postgres" || { tail "$WORK/postgres.log" >&2; exit 1; }
    sleep 0.1
  done
}

[[ ${cases[*]} != *postgres* ]] || start_postgres
java -Xmx1g -XX:+UseSerialGC -cp "$WORK/classes:$MILLRACE_JAR" io.millrace.manykeys.ManyKeysBenchmark "${cases[@]}"
