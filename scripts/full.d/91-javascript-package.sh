#!/usr/bin/env bash
# Installs the JavaScript client from the file of "npm pack" and from a git URL. Each time an application in strict TypeScript runs in Node, and
# as a page that Vite has built in Chromium. The programs of docs/build/javascript-client.md run too, and so do its lines for Jest.
# The git URL gives the last commit.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export CLIENT=javascript-package
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh

if ! has_node; then
  echo 'not run: the JavaScript package, which needs Node 26 or later'
  exit 0
fi

readonly GUIDE=$root/docs/build/javascript-client.md
readonly BOOKED='3 seats, then APPEND_CONDITION_FAILED'
export npm_config_audit=false npm_config_fund=false npm_config_loglevel=error npm_config_update_notifier=false

in_node() { timeout 60 node "$@"; }
strict_tsc() { npx --no -- tsc --strict --exactOptionalPropertyTypes --verbatimModuleSyntax --target esnext "$@" bookings.ts; }

# install_from SPEC: in place of the package that is installed.
install_from() {
  npm uninstall millrace
  npm install "$1"
}

books_in_node() {
  strict_tsc --module nodenext --outDir out
  in_node -e "import('./out/bookings.js').then(({ book }) => book('http://$http', 'node-$1')).then(console.log)" | tee said
  grep -qx "$BOOKED" said
}

builds_with_vite() {
  strict_tsc --module esnext --moduleResolution bundler --noEmit
  npx --no -- vite build
}

books_in_chromium() {
  node show.mjs "http://$http" "page-$1" | tee said
  grep -qx "$BOOKED" said
}

# try_package WAY SPEC
try_package() {
  check "$1: it installs" install_from "$2"
  check "$1: strict TypeScript runs in Node" books_in_node "$1"
  check "$1: Vite builds the page" builds_with_vite
  if [[ -x /usr/bin/chromium ]]; then
    check "$1: the page runs in Chromium" books_in_chromium "$1"
  else
    echo 'not run: the page, which needs /usr/bin/chromium'
  fi
}

prepares_as_the_guide_says() {
  grep -E '^(millrace|echo) ' "$GUIDE" |
    PATH=$root/scripts:$PATH MILLRACE_BOOTSTRAP_SERVER=$tcp MILLRACE_REGISTRY=http://$http/registry bash -e
}

runs_the_guide() {
  local program
  sed "s|127.0.0.1:8080|$http|" "$GUIDE" | awk '/^```/ { file = /js$/ ? "guide-" ++count ".mjs" : ""; next } file { print >file }'
  for program in guide-*.mjs; do in_node "$program"; done >said
  printf '%s\n' 'JFK {"gate":"B7"}' started 'announcing JFK' 'ann 2' | diff - said
}

# block_of LANGUAGE: the block in that language from the guide's section on Jest.
block_of() { awk -v fence="\`\`\`$1" '/^##/ { section = /Jest/ } /^```/ { inside = section && $0 == fence; next } inside' "$GUIDE"; }

runs_in_commonjs() {
  mkdir "$scratch/commonjs"
  cd "$scratch/commonjs"
  echo '{"private":true}' >package.json
  npm install "./$(npm pack "$root")" typescript@7 vue@3
  block_of sh | bash -e
  block_of json >jest.config.json
  block_of js >jest.setup.js
  cp "$root"/scripts/full.d/programs/jest/client.test.js .
  for environment in node jsdom; do timeout 120 npx --no -- jest --runInBand --env="$environment"; done
  echo "import { Millrace } from 'millrace'; export const client = new Millrace('/');" >client.ts
  npx --no -- tsc --strict --skipLibCheck --target esnext --module nodenext --noEmit client.ts
}

# shellcheck disable=SC2119  # no settings
compat_start
cp -R scripts/full.d/programs/vite "$scratch/app"
cd "$scratch/app"
echo '{"private":true,"type":"module"}' >package.json
npm install typescript@7 vite@8
check 'the commands of the guide run' prepares_as_the_guide_says
try_package pack "./$(npm pack "$root")"
check 'the programs of the guide run' runs_the_guide
check 'Jest, Vue and TypeScript take it in a CommonJS project' runs_in_commonjs
if [[ -e $root/.git ]]; then
  try_package git "git+file://$root#$(git -C "$root" rev-parse HEAD)"
else
  echo 'not run: the git URL, which needs a clone'
fi
compat_end
