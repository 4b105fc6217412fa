#!/usr/bin/env bash
# Measures what access control costs: one broker under an even load, in which it is switched on and off ten times a second, by a user with
# rights among many ACLs. Nothing else should run meanwhile; about six minutes.
#
#   scripts/bench/access.sh     P1: one client writes 1 KiB records to one partition, in batches of 16 KiB. C1: it reads them, again and again.
#
# Prints the CPU time for a byte with access control on as a ratio to that with it off: of the whole run, and the lowest and highest of its
# tenths. Then it samples stacks, and prints the parts of the CPU time that the code of access control takes, and that of quotas, which the
# user has but never reaches. The compiler of the JVM never counts.
#
# Environment: ACLS (1000)   SECONDS_COUNTED (140: of each load)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac

nodes=1
seconds=${SECONDS_COUNTED:-140}
warm_up=15
sampled=10
work=$root/target/access
results=$work/results.tsv
export CLIENT_CONFIG=
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
# shellcheck source=scripts/bench/profiler.sh
source "$root/scripts/bench/profiler.sh"

start_broker() {
  local opened=() package
  for package in lang util util.concurrent util.concurrent.atomic; do opened+=(--add-opens "java.base/java.$package=ALL-UNNAMED"); done
  javac -cp "$work/classes:$root/target/millrace.jar" -d "$work/classes" "$root/scripts/bench/access/SwitchedBroker.java"
  rm -rf "$work/data"
  : >"$work/broker.log"
  # Few records are kept, so that they stay in the page cache: the disk has nothing to do with access control.
  exec {measures}> >(
    exec java @"$root/conf/server.jvm.options" -XX:+UseSerialGC "${opened[@]}" -cp "$work/classes:$root/target/millrace.jar" SwitchedBroker serve \
      --data "$work/data" --set security.mode=enforce --set tcp.port=32010 --set http.port=32011 --set kafka.port=32012 \
      --set topic.defaults.retention.bytes=1000000000 --set log.retention.check.interval.ms=1000 >"$work/broker.log" 2>&1
  )
  pids[1]=$!
  await_lines 1 'is ready'
}

# await_lines COUNT TEXT: with this text, in what the broker prints; sets line to the last.
await_lines() {
  until [ "$(grep -c "$2" "$work/broker.log")" = "$1" ]; do
    kill -0 "${pids[1]}" 2>/dev/null || { echo "access.sh: the broker has ended; see $work/broker.log" >&2; exit 1; }
    sleep 0.2
  done
  line=$(grep "$2" "$work/broker.log" | tail -n 1)
}

add_user() {
  local password=$RANDOM$RANDOM$RANDOM
  CLIENT_CONFIG=$work/data/admin.properties $load acls "$bootstrap" "${ACLS:-1000}" load "$password"
  sed "s/username=\"[^\"]*\" password=\"[^\"]*\"/username=\"load\" password=\"$password\"/; s/SHA-512/SHA-256/" "$work/data/admin.properties" \
    >"$work/client.properties"
  "$root/scripts/millrace" quota set -b 127.0.0.1:32010 --login "$work/data/admin.properties" --user load \
    producer_byte_rate=1000000000000 consumer_byte_rate=1000000000000 request_percentage=1000000 >/dev/null
}

# share FILE PLACES: the percentage of samples whose last frame of this program is in one of these places.
share() {
  awk -v places="^($2)" '!/Compiler/ { all += $NF; if (sub(/.*io\/millrace\//, "") && $0 ~ places) its += $NF } END { printf "%.1f %%", 100 * its / all }' "$1"
}

# run CASE COMMAND WARM_GB
cases=0
run() {
  local client all tenths
  heat "$3"
  $load "$2" "$bootstrap" p1 "${pids[1]}" 0 $((warm_up + seconds + sampled + 60)) >"$work/out" 2>&1 &
  client=$!
  sleep "$warm_up"
  echo "$seconds" >&"$measures"
  cases=$((cases + 1))
  await_lines "$cases" '^RESULT'
  read -r _ all tenths <<<"$line"
  begin_samples "${pids[1]}"
  sleep "$sampled"
  end_samples "${pids[1]}" "$work/$1.collapsed"
  kill "$client" || { echo "access.sh: the client has ended: $(tail -n 3 "$work/out")" >&2; exit 1; }
  wait "$client" || :
  cool
  printf '%s: access control on to off %s (%s); its own code %s, that of quotas %s\n' "$1" "$all" \
    "$(tr ' ' '\n' <<<"$tenths" | sort -n | sed -n '1p;$p' | paste -sd-)" \
    "$(share "$work/$1.collapsed" 'access|model/access|endpoint/(Access|ClientAccess|Decisions)')" "$(share "$work/$1.collapsed" 'quota|model/quota')"
}

bootstrap=127.0.0.1:32012
start_broker
add_user
export CLIENT_CONFIG=$work/client.properties
$load create "$bootstrap" p1 1 1
run P1 write 2.9
run C1 read 0.7
