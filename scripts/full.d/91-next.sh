#!/usr/bin/env bash
# Checks the packed JavaScript client with publint and with TypeScript's node10 resolution. Then it builds a Next.js page from the components in
# docs/build/javascript-client.md, presence.md and outputs.md, and opens it in Chromium. Everything goes to target/next.
#
#   scripts/full.d/91-next.sh [install] [build] [open]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$PWD

for tool in chromium npm; do
  if ! command -v "$tool" >/dev/null; then
    echo "not run: the Next.js page (needs $tool)"
    exit 0
  fi
done

export npm_config_audit=false npm_config_fund=false npm_config_loglevel=error npm_config_update_notifier=false NEXT_TELEMETRY_DISABLED=1
export JAR=${JAR:-$root/target/millrace.jar} PORT=${PORT:-14700}

install() {
  rm -rf node_modules/millrace package-lock.json ./*.tgz
  echo '{"private":true,"type":"module"}' >package.json
  npm install "./$(npm pack "$root")" next@16.5.3 react@19.3.1 react-dom@19.3.1 @types/react@19.3.5 @types/node@26 typescript@7.1.2 publint@0.3 playwright-core@1.66.1
  npx --no -- publint run --strict ./*.tgz | tee publint.log
  grep -q 'All good' publint.log
}

build() {
  echo "export { Millrace } from 'millrace'; export { usePresence } from 'millrace/react';" >old.ts
  # TypeScript 7 has no such resolution.
  npx --yes --package typescript@5.9.3 -- tsc --noEmit --strict --skipLibCheck --target es2022 --module esnext --moduleResolution node10 old.ts
  timeout 600 npx --no -- next build 2>&1 | tee build.log
  if grep -Ei 'warn|⚠' build.log | grep -v 'No build cache'; then return 1; fi
}

mkdir -p target/next/app
cd target/next
cp "$root"/scripts/full.d/programs/chat/site.mjs "$root"/src/test/resources/javascript/sites/next-page.mjs .
cp "$root"/src/test/resources/javascript/sites/*.tsx app
# A block of the guides that begins with a file's name is that file.
sed "s|127.0.0.1:8080|127.0.0.1:$((PORT + 11))|" "$root"/docs/build/{javascript-client,presence,outputs}.md |
  awk '/^```/ { file = "" } /^\/\/ [A-Za-z\/]+\.(tsx?|mjs)$/ { file = $2 } file { print >file }'
[[ $# -gt 0 ]] || set -- install build open
for part in "$@"; do
  case $part in
    install) install ;;
    build) build ;;
    *) node next-page.mjs ;;
  esac
done
