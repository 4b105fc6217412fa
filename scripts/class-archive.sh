#!/usr/bin/env bash
# Makes two archives of the classes that a node and a command load as they start, already parsed and checked, beside the jar: millrace.jsa of a node by
# itself, millrace-cluster.jsa of a node with seeds, which loads half as many again. The command millrace uses the one that fits, as long as
# it is newer than the jar, and a node then starts with less than half of the CPU. They belong to this jar, at this path, and this JDK:
# the JVM takes no other, and starts without.
#
#   scripts/class-archive.sh               makes them anew
#   scripts/class-archive.sh --if-needed   only those that are missing or older than the jar
#
# Environment: MILLRACE_JAR (target/millrace.jar, or that of the package), JAVA_HOME.
set -euo pipefail
scripts=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
home=$(cd "$scripts/.." && pwd)
jar=$home/target/millrace.jar
# In a package the jar is beside the script's folder.
if [[ -f $home/millrace.jar ]]; then jar=$home/millrace.jar; fi
jar=${MILLRACE_JAR:-$jar}
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

if_needed=no
case ${1:-} in
  --if-needed) if_needed=yes ;;
  '') ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "${BASH_SOURCE[0]}"; exit 2 ;;
esac

node=
end() {
  [[ -z $node ]] || kill -9 "$node" 2>/dev/null || true
  rm -rf "$work" "$archive.$$"
}

fail() {
  echo "class-archive.sh: $1; the last it said:" >&2
  tail -n 5 "$work/log" >&2
  exit 1
}

# free_ports N: N ports next to each other that nobody listens on; a node of a cluster has to be told which.
free_ports() {
  local first port
  while :; do
    first=$((20000 + RANDOM % 10000))
    for ((port = first; port < first + $1; port++)); do
      if (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then continue 2; fi
    done
    echo "$first"
    return
  done
}

# list_classes PORT ARGUMENT...: runs a node that listens from PORT + 2 on, uses it a little, and lists its classes in $work/classes.
list_classes() {
  local port=$1 tcp=127.0.0.1:$(($1 + 2)) deadline=$((SECONDS + 120))
  shift
  : >"$work/log"
  # These processes end before the second compiler has paid for itself.
  local brief=-XX:TieredStopAtLevel=1
  local -x MILLRACE_JAVA_OPTS="$brief ${MILLRACE_JAVA_OPTS:-}"
  MILLRACE_JAVA_OPTS="$brief -XX:DumpLoadedClassList=$work/classes" "$scripts/millrace" serve --data "$work/data" --set "tcp.port=$((port + 2))" \
    --set "http.port=$((port + 3))" --set "kafka.port=$((port + 4))" "$@" >"$work/log" 2>&1 &
  node=$!
  until grep -q 'is ready: ' "$work/log"; do
    kill -0 "$node" 2>/dev/null || fail 'the node ended'
    [[ $SECONDS -lt $deadline ]] || fail 'the node is not ready after 120 s'
    sleep 0.1
  done
  MILLRACE_JAVA_OPTS="$MILLRACE_JAVA_OPTS -XX:DumpLoadedClassList=$work/command-classes" \
    "$scripts/millrace" topic create archive --bootstrap-server "$tcp" >/dev/null
  printf '{"a":1}\n{"a":2}\n' | "$scripts/millrace" produce archive --acks all --bootstrap-server "$tcp" >/dev/null 2>&1 || fail 'it takes no records'
  "$scripts/millrace" consume archive --from earliest --max 2 --bootstrap-server "$tcp" >/dev/null 2>&1 || fail 'it gives no records'
  kill "$node"
  wait "$node" || fail 'the node did not stop cleanly'
  node=
  rm -rf "$work/data"
  # Newer JDKs number the classes of each list, and refuse a number that comes twice. JDK 17 crashes on a lambda that both lists have.
  sed '/ source: /d; s/ id: [0-9]*$//' "$work/command-classes" | grep -vxFf "$work/classes" >"$work/more-classes"
  cat "$work/more-classes" >>"$work/classes"
}

# write_archive FILE: of the classes that were listed. It serves the serial collector and G1 alike.
write_archive() {
  "$java" @"$home/conf/server.jvm.options" -Xshare:dump -XX:SharedClassListFile="$work/classes" -XX:SharedArchiveFile="$1.$$" \
    -Xlog:cds=error -Xlog:cds+dynamic=error -cp "$jar" >"$work/log" 2>&1 || fail 'the JVM wrote no archive'
  mv "$1.$$" "$1"
}

# make_archive FILE PORT ARGUMENT...: of what a node loads that is started so, if it is wanted. Run it in a shell of its own.
make_archive() {
  archive=$1
  shift
  [[ $if_needed == no || ! $archive -nt $jar ]] || return 0
  work=$(mktemp -d)
  trap end EXIT
  rm -f "$archive"
  list_classes "$@"
  write_archive "$archive"
}

# Side by side, because the JVM writes an archive on one thread.
trap 'jobs -p | xargs kill 2>/dev/null || true' EXIT
port=$(free_ports 10)
make_archive "${jar%.jar}.jsa" $((port + 5)) &
alone=$!
# A cluster of one node, whose seed it is itself: so it comes to the classes that a node of a cluster needs.
make_archive "${jar%.jar}-cluster.jsa" "$port" --bootstrap --set "cluster.seeds=127.0.0.1:$port" --set cluster.host=127.0.0.1 \
  --set "cluster.port=$port" --set "cluster.bus.port=$((port + 1))" &
clustered=$!
wait "$alone"
wait "$clustered"
