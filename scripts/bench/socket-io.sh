#!/usr/bin/env bash
# Measures Socket.IO with connection state recovery and its Redis Streams adapter. Each socket reads a key of its own, which is a room there.
# Counts the records that are lost, repeated or out of order. Needs Linux, Node and redis-server.
#
#   scripts/bench/socket-io.sh keyed 15000    the case of "KEYED=yes fan-out.sh", with one JavaScript load for Socket.IO and for this build
#   scripts/bench/socket-io.sh crowd 9000     the case of 49-crowd.sh, for Socket.IO alone: one of three servers with TLS is killed
#
# Environment:  RATE (10000 records/s of 256 bytes; 1000 for a crowd)
#               keyed: SYSTEMS (socket.io millrace)   WARM_UP_SECONDS (30)   MEASURED_SECONDS (10)
#               crowd: SIGNAL (KILL; with TERM, the server closes its sockets and saves their sessions)
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
case $#:${1:-} in
  2:keyed) nodes=1 rate=${RATE:-10000} ;;
  2:crowd) nodes=3 rate=${RATE:-1000} ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
esac

work=$root/target/socket-io
results=$work/results.txt
# shellcheck source=scripts/lib/prerequisites.sh
source "$root/scripts/lib/prerequisites.sh"
# shellcheck source=scripts/bench/measure.sh
source "$root/scripts/bench/measure.sh"
kill_servers() { kill -KILL "${pids[@]}" 2>/dev/null || :; stop_brokers; }
trap 'kill_servers; finish' EXIT
command -v redis-server >/dev/null || install_or_fail redis-server redis-server
[[ -d $work/node_modules ]] || npm install --silent --no-audit --ignore-scripts --prefix "$work" \
  socket.io{,-client}@4.8.4 @socket.io/redis-streams-adapter@0.3.1 ioredis@6.2.0
ulimit -n "$(ulimit -Hn)"

readonly REDIS_PORT=30010
programs=$root/scripts/bench/socket-io
node=(env "NODE_PATH=$work/node_modules" node --no-warnings --max-semi-space-size=64)

# start_socket_io SCHEME [CERTIFICATE KEY]: Redis and the servers; sets urls, and pids with Redis's at 0.
start_socket_io() {
  local i
  rm -f "$work"/{redis,server-?}.log
  redis-server --bind 127.0.0.1 --port "$REDIS_PORT" --dir "$work" --save '' >"$work/redis.log" 2>&1 &
  pids[0]=$!
  disown $!
  await_line 'Ready to accept' "$work/redis.log" 20
  urls=()
  for ((i = 1; i <= nodes; i++)); do
    "${node[@]}" "$programs/server.mjs" $((REDIS_PORT + i)) "$REDIS_PORT" "$rate" "${@:2}" >"$work/server-$i.log" 2>&1 &
    pids[i]=$!
    disown $!
    urls+=("$1://127.0.0.1:$((REDIS_PORT + i))")
    await_line '^ready' "$work/server-$i.log" 20
  done
}

if [[ $1 = crowd ]]; then
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key.pem" -out "$work/certificate.pem" 2>"$work/err" || fail "openssl made no certificate: $(<"$work/err")"
  start_socket_io https "$work/certificate.pem" "$work/key.pem"
  NODE_EXTRA_CA_CERTS=$work/certificate.pem "${node[@]}" "$programs/crowd.mjs" "$2" "$rate" "SIG${SIGNAL:-KILL}" "${urls[*]}" "${pids[*]}" | tee -a "$results"
  exit
fi
for system in ${SYSTEMS:-socket.io millrace}; do
  if [[ $system = socket.io ]]; then
    start_socket_io http
  else
    start_millrace
    "$root/scripts/millrace" topic create events -b "127.0.0.1:$(node_port 1 tcp)" >/dev/null
    urls=("http://127.0.0.1:$(node_port 1 http)")
  fi
  "${node[@]}" "$programs/keyed.mjs" "$system" "$2" "$rate" "${WARM_UP_SECONDS:-30}" "${MEASURED_SECONDS:-10}" "${urls[0]}" "${pids[@]}" | tee -a "$results"
  kill_servers
done
