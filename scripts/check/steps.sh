#!/usr/bin/env bash
# Prints the steps of "check.sh --short", "--release" or "--full", for run-steps.sh. The long runs come from their table in the manual.
#
#   scripts/check/steps.sh short|release|full
#
# With CHECK_SHARD=2/4, "short" has only the second of every four runs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

readonly TABLE=docs/internals/long-runs.md

# step NAME LIMIT-IN-MINUTES COMMAND...
step() { echo "$1 $(($2 * 60)) scripts/check/maven.sh build && ${*:3}"; }

# long_run NAME LIMIT-IN-MINUTES [FORM]: the form has variables, and then arguments.
long_run() {
  local word variables='' arguments='' form=${3:-}
  for word in $form; do
    if [[ $word == *=* ]]; then variables+="$word "; else arguments+=" $word"; fi
  done
  step "$1" "$2" "${variables}scripts/full.d/$1.sh$arguments"
}

# rows: NAME|TIER|MINUTES|MINUTES-IN-FULL|SHORT-FORM of each long run.
rows() {
  awk -F' *[|] *' -v OFS='|' '/^## / { isTable = $0 == "## The runs" }
    isTable && /^[|] `/ { gsub(/`/, ""); sub(/ \/ /, "|", $6); print $2, $4, $6, $7 }' "$TABLE"
}

# client FOLDER ARGUMENT...
client() { step "$1" 10 scripts/compat/run.sh only "$@"; }

# usual: check.sh comes first, since it builds from scratch.
usual() {
  echo check $((45 * 60)) CHECK_ALL_FILES=yes scripts/check.sh
  step long-tests 60 scripts/check/maven.sh long-tests
}

dependencies() { step dependencies 10 scripts/check/maven.sh newer-dependencies; }

short() {
  local name minutes form shard=${CHECK_SHARD:-1/1}
  if ! [[ $shard =~ ^[1-9][0-9]*/[1-9][0-9]*$ && ${shard%/*} -le ${shard#*/} ]]; then
    echo "CHECK_SHARD is '$shard'; expected a part such as 2/4" >&2
    exit 2
  fi
  rows | awk -v part="${shard%/*}" -v parts="${shard#*/}" '(NR - part) % parts == 0' | while IFS='|' read -r name _ minutes _ form; do
    long_run "$name" "$minutes" "$form"
  done
}

release() {
  local name tier minutes form
  usual
  client python
  client schemas
  client kafka-clients 2.8.2 4.4.0
  client kafka-tools
  rows | while IFS='|' read -r name tier minutes _ form; do
    case $tier in
      release) long_run "$name" "$minutes" ;;
      'release (short)') long_run "$name" "$minutes" "$form" ;;
    esac
  done
  dependencies
}

full() {
  local name minutes
  usual
  step long-simulations 480 scripts/check/maven.sh long-simulations
  rows | while IFS='|' read -r name _ _ minutes _; do
    long_run "$name" "$minutes"
  done
  dependencies
}

case $1 in short) short ;; release) release ;; full) full ;; *) exit 2 ;; esac
