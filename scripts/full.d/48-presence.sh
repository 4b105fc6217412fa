#!/usr/bin/env bash
# Runs presence in the example chat, and under load. Screenshots and logs go to target/chat.
#
#   scripts/full.d/48-presence.sh [build] [departures] [restarts] [connections] [churn]
#
# departures:  a closed tab, a silent one and one of a killed node, in Chromium on three nodes behind nginx.
# restarts:    a rolling restart shows no departure, and a restart of all nodes leaves no row behind.
# connections: 5,000 connections in 500 rooms on one node with the shipped heap.
# churn:       the CPU time of opening a room, with and without a million (VISITS) enters and as many leaves.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$PWD

for tool in nginx chromium openssl npm jcmd; do
  if ! command -v "$tool" >/dev/null; then
    echo "not run: presence (needs $tool)"
    exit 0
  fi
done

ulimit -n "$(ulimit -Hn)"
mkdir -p target/chat
cd target/chat
cp "$root"/scripts/full.d/programs/chat/site.mjs "$root"/src/test/resources/javascript/sites/presence-*.mjs .
export JAR=${JAR:-$root/target/millrace.jar}
[[ $# -gt 0 ]] || set -- build departures restarts connections churn
for part in "$@"; do
  case $part in
    build) "$root/scripts/full.d/48-chat.sh" build ;;
    departures | restarts) node presence-tabs.mjs "$part" ;;
    *) node presence-load.mjs "$part" ;;
  esac
done
