#!/usr/bin/env bash
# Runs the example chat behind nginx, with the configuration of docs/operate/reverse-proxy.md. Screenshots and logs go to target/chat.
#
#   scripts/full.d/48-chat.sh [build] [users] [crowd] [url]
#
# users: three tabs of Chromium on three nodes with a million messages, through renewals, a deleted message, a spell offline, a rolling restart and a kill.
# crowd: 2,000 connections and 300 equal live views on one node with the shipped heap, and a ticket for 1,000 rooms.
# url:   a topic's URL, as a WebSocket and as server-sent events. It needs no build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$PWD

for tool in nginx chromium openssl npm; do
  if ! command -v "$tool" >/dev/null; then
    echo "not run: the chat (needs $tool)"
    exit 0
  fi
done

build() {
  cp -R "$root"/docs/examples/chat/{src,*.js,*.json,index.html,.npmrc} .
  rm -rf node_modules/millrace
  npm pkg set "dependencies.millrace=file:$root/src/main/resources/io/millrace/javascript" devDependencies.playwright-core=1.66.1
  npm install --no-audit --no-fund --loglevel=error
  npm run build
}

mkdir -p target/chat
cd target/chat
cp "$root"/scripts/full.d/programs/chat/*.mjs "$root/docs/examples/nginx.conf" .
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=chat.example.org \
  -addext subjectAltName=DNS:chat.example.org,IP:127.0.0.1 -keyout chat.key -out chat.pem 2>/dev/null
[[ $# -gt 0 ]] || set -- build users crowd url
for part in "$@"; do
  if [[ $part == build ]]; then
    build
  else
    JAR=${JAR:-$root/target/millrace.jar} NODE_EXTRA_CA_CERTS=chat.pem node "$part.mjs"
  fi
done
