#!/usr/bin/env bash
# Retakes docs/images/console.png, with a broker of its own on free ports. It needs Chromium, the jar and the tests' classes (mvn package -DskipTests).
#   scripts/screenshot.sh
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."

work=$(mktemp -d)
export MILLRACE_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${MILLRACE_JAVA_OPTS:-}"
: >"$work/log"
scripts/millrace serve --data "$work/data" --set tcp.port=0 --set http.port=0 --set kafka.port=0 >>"$work/log" 2>&1 &
broker=$!
trap 'kill "$broker" && wait "$broker" || :; rm -rf "$work"' EXIT
until [[ $(<"$work/log") =~ ready:\ tcp\ ([^,]+),\ http\ ([^,]+), ]]; do
  if ! kill -0 "$broker" || ((SECONDS > 120)); then
    cat "$work/log" >&2
    exit 1
  fi
  sleep 0.2
done
tcp=${BASH_REMATCH[1]}
http=${BASH_REMATCH[2]}

scripts/millrace topic create flights --partitions 3 -b "$tcp"
scripts/millrace produce flights --key-field origin data/flights.ndjson.gz -b "$tcp"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp target/millrace.jar:target/test-classes \
  io.millrace.process.ConsolePicture "http://$http" "$work/browser" docs/images/console.png
