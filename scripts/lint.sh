#!/usr/bin/env bash
# Runs ShellCheck on shell files, Flake8 on Python, ESLint on JavaScript, and tsc --checkJs on the JavaScript that ships (src/main and docs).
# mypy checks the Python examples. Files in
# scripts/check/older-files.txt are passed over. Installs what it lacks: ShellCheck, Flake8 and mypy with apt, the others into target/lint. Where it
# cannot, it says "not run". ShellCheck reads only what the changes since the last release can affect, unless CHECK_ALL_FILES is "yes".
#
#   scripts/lint.sh
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
source scripts/lib/changes.sh

readonly OLDER=scripts/check/older-files.txt
readonly TOOLS=target/lint

# new_files: every file of the project that is not on the list. Not by git, so that it works in a copy without history.
new_files() {
  find . \( -name .git -o -name node_modules -o -path ./target -o -path ./docs/examples/chat/dist -o -path './millrace-*' -o -path ./.cifuzz-corpus \) -prune -o -type f -print |
    cut -c3- | grep -vxFf "$OLDER" | sort
}

# is_shell FILE: by its name, or without an extension by its first line.
is_shell() {
  [[ $1 == *.sh || $1 == *.bash ]] || { [[ ${1##*/} != *.* ]] && head -n 1 "$1" | grep -aqE '^#!.*[/ ](ba|da)?sh( |$)'; }
}

# is_affected FILE: whether a shell file has changed since the last release, or sources one that has.
is_affected() {
  grep -qxF "$1" <<<"$unreleased" || grep -E '^ *(source|[.]) ' "$1" | grep -F "$unreleased_names" >/dev/null
}

install_tools() {
  mkdir -p "$TOOLS"
  # Beside node_modules, in which the configurations find their imports and types.
  cp scripts/check/{package.json,package-lock.json,eslint.config.mjs,tsconfig.base.json} "$TOOLS"
  if cmp -s "$TOOLS/package-lock.json" "$TOOLS/installed.json"; then return; fi
  npm --prefix "$TOOLS" ci --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null || fail 'npm could not fetch ESLint and TypeScript'
  cp "$TOOLS/package-lock.json" "$TOOLS/installed.json"
}

eslint() { "$TOOLS/node_modules/.bin/eslint" --config "$TOOLS/eslint.config.mjs" --max-warnings 0 "$@"; }

# check_types FILE...: tsc also reports on the older files that these import, which does not count.
check_types() {
  local output code=0
  # tsc takes "paths" only from a project, and a project's files only from its configuration.
  node -p 'JSON.stringify({ extends: "./tsconfig.base.json", files: process.argv.slice(1).map((file) => path.resolve(file)) })' "$@" >"$TOOLS/tsconfig.json"
  output=$("$TOOLS/node_modules/.bin/tsc" --project "$TOOLS" --pretty false 2>&1) || code=$?
  [[ $code -ne 0 ]] || return 0
  # A report begins with "FILE(LINE,COLUMN)", and goes on in indented lines.
  awk -F'(' 'NR == FNR { older[$0]; next } !/^ / { counts = !($1 in older) } counts { print; failed = 1 } END { exit failed }' "$OLDER" - <<<"$output"
}

# lint NAME COMMAND FILE...: runs the command on the files, if there are any.
lint() {
  if [[ $# -eq 2 ]] || "${@:2}"; then
    echo "ok      $1, files: $(($# - 2))"
  else
    echo "FAILED  $1"
    result=1
  fi
}

check_shell() { shellcheck --external-sources "$@"; }

check_python() { flake8 --max-line-length 140 "$@"; }

check_python_types() { mypy --strict --no-site-packages --ignore-missing-imports --no-error-summary --cache-dir=target/mypy "$@"; }

files=$(new_files)
unreleased=$files
checks_all_files || unreleased=$(unreleased_files)
unreleased_names=$(sed -n '/\.sh$/s|.*/|/|p' <<<"$unreleased")
shell=()
javascript=()
shipped=()
python=()
examples=()
while IFS= read -r file; do
  case $file in
    src/main/*.js | src/main/*.[cm]js | docs/*.js | docs/*.[cm]js) javascript+=("$file") shipped+=("$file") ;;
    *.js | *.[cm]js) javascript+=("$file") ;;
    docs/*.py) python+=("$file") examples+=("$file") ;;
    *.py) python+=("$file") ;;
    *) if is_shell "$file" && is_affected "$file"; then shell+=("$file"); fi ;;
  esac
done <<<"$files"

result=0
if can_run ShellCheck shellcheck; then
  lint ShellCheck check_shell ${shell[@]+"${shell[@]}"}
fi
if can_run Flake8 flake8; then
  lint Flake8 check_python ${python[@]+"${python[@]}"}
fi
if can_run mypy mypy; then
  lint mypy check_python_types ${examples[@]+"${examples[@]}"}
fi
if can_run 'ESLint and tsc' npm; then
  install_tools
  lint ESLint eslint ${javascript[@]+"${javascript[@]}"}
  lint 'tsc --checkJs' check_types ${shipped[@]+"${shipped[@]}"}
fi
[[ $result -eq 0 ]]
