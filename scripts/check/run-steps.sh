#!/usr/bin/env bash
# Runs the steps on standard input in the current directory, and prints a table of their results. A step that fails does not stop the others.
#
#   run-steps.sh FOLDER            all steps; FOLDER keeps the result and the log of each
#   run-steps.sh FOLDER --resume   only those that have not passed with their present command, at whichever commit
#   run-steps.sh FOLDER STEP...    only these; the others keep their results
#
# A step is a line of "NAME LIMIT-IN-SECONDS COMMAND". It has not passed if it prints a line that begins with "not run: ".
# The exit code is 0 if all steps have passed, 1 if one has failed, 3 if the rest was not run, and 130 after an interrupt.
set -euo pipefail

readonly CLEANUP_SECONDS=30
folder=$1
shift
names=() limits=() commands=()
while read -r name limit command; do names+=("$name") limits+=("$limit") commands+=("$command"); done
for name in "$@"; do
  [[ $* == --resume || " ${names[*]} " == *" $name "* ]] || { echo "expected --resume, or some of these steps: ${names[*]}" >&2 && exit 2; }
done

# revision: the commit that is checked out, with a plus if the files differ from it.
revision() {
  local commit
  commit=$(git rev-parse --short=8 HEAD 2>/dev/null) || { echo unknown && return; }
  if [[ -n $(git status --porcelain) ]]; then echo "$commit+"; else echo "$commit"; fi
}

clock() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

# save INDEX STATUS SECONDS COMMIT DETAIL
save() { printf '%s\n' "${commands[$1]}" "${@:2}" >"$folder/${names[$1]}.result"; }

# load INDEX: sets status, seconds, commit and detail.
load() {
  local file=$folder/${names[$1]}.result command
  [[ -f $file ]] && { read -r command && read -r status && read -r seconds && read -r commit && read -r detail; } <"$file" &&
    [[ $command == "${commands[$1]}" ]] && return
  status='not run' seconds=0 commit=- detail=
}

# show INDEX: loads a step's result, and prints its row.
show() {
  load "$1"
  printf '%-24s %-8s %6s  %-9s  %s\n' "${names[$1]}" "$status" "$(clock "$seconds")" "$commit" "$detail" | sed 's/ *$//'
}

# end_group PID: ends a step's processes. Its traps get time to stop the nodes that it has detached.
end_group() {
  local deadline=$((SECONDS + CLEANUP_SECONDS))
  kill -TERM -- "-$1" || return 0
  while ((SECONDS < deadline)) && kill -0 -- "-$1"; do sleep 0.1 || :; done
  kill -KILL -- "-$1" || :
} 2>/dev/null

run() {
  local log=$folder/${names[$1]}.log began=$SECONDS commit pid status=failed detail
  commit=$(revision)
  echo "== ${names[$1]} (after $(clock $SECONDS); log: $log)"
  save "$1" 'not run' 0 "$commit" interrupted
  rm -f "$log"
  set -m
  bash -c "${commands[$1]}" >"$log" 2>&1 </dev/null &
  pid=$!
  set +m
  # The child creates the log after it has reset our traps. Until then it would swallow a signal.
  while [[ ! -e $log ]] && kill -0 "$pid" 2>/dev/null; do sleep 0.01 || :; done
  while [[ $interrupted == no ]] && ((SECONDS - began <= limits[$1])) && kill -0 "$pid" 2>/dev/null; do sleep 0.1 || :; done
  if [[ $interrupted == yes ]]; then
    status='not run' detail=interrupted
  elif kill -0 "$pid" 2>/dev/null; then
    detail="over its limit of $(clock "${limits[$1]}")"
  elif wait "$pid"; then
    detail=$(awk 'sub(/^(\033\[0m)*not run: /, "") && !seen[$0]++ { printf "%s%s", count++ ? "; " : "", $0 }' "$log") # Maven leaves a colour code.
    if [[ -z $detail ]]; then status=passed; else status='not run'; fi
  else
    detail="exit code $?"
  fi
  end_group "$pid"
  [[ $(revision) == "$commit" ]] || commit=${commit%+}+
  save "$1" "$status" $((SECONDS - began)) "$commit" "$detail"
  [[ $status != failed ]] || tail -n 30 "$log"
  show "$1"
}

finish() {
  local i now passed=0 failed=0 elsewhere=0 total=0
  now=$(revision)
  printf '\n== Result\n'
  for i in "${!names[@]}"; do
    show "$i"
    total=$((total + seconds))
    [[ $status != failed ]] || failed=$((failed + 1))
    [[ $status != passed ]] || passed=$((passed + 1))
    [[ $status != passed || ($commit == "$now" && $now != *+) ]] || elsewhere=$((elsewhere + 1))
  done
  echo "$passed passed, $failed failed, $((${#names[@]} - passed - failed)) not run, in $(clock $total)"
  ((elsewhere == 0)) || echo "$elsewhere passed at another commit than ${now%+}, or with uncommitted changes (+)"
  ((passed < ${#names[@]})) || exit 0
  echo 'Add --resume to run only the steps that have not passed.'
  [[ $interrupted == no ]] || exit 130
  exit $((failed > 0 ? 1 : 3))
}

mkdir -p "$folder"
[[ $# -gt 0 ]] || rm -f "$folder"/*.result "$folder"/*.log
interrupted=no
trap 'interrupted=yes' INT TERM HUP
for index in "${!names[@]}"; do
  [[ $interrupted == no ]] || break
  load "$index"
  if [[ $# -eq 0 || ($1 == --resume && $status != passed) || " $* " == *" ${names[index]} "* ]]; then run "$index"; fi
done
finish
