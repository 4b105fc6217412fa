#!/usr/bin/env bash
# Runs the steps on standard input in the current directory, and prints a table of their results. A step that fails does not stop the others.
#
#   run-steps.sh FOLDER             the steps that have not passed at this commit; FOLDER keeps the result and the log of each
#   run-steps.sh FOLDER --resume    only those that have not passed with their present command, at whichever commit
#   run-steps.sh FOLDER --restart   all steps
#   run-steps.sh FOLDER STEP...     only these; the others keep their results
#
# A step is a line of "NAME LIMIT-IN-SECONDS COMMAND". It has not passed if it prints a line that begins with "not run: ". It is slow if
# it prints one that begins with "missed speed: ". That counts as passed, unless REQUIRE_SPEED is "yes".
# The exit code is 0 if all steps have passed, 1 if one has failed, 3 if the rest was not run, and 130 after an interrupt.
set -euo pipefail

readonly CLEANUP_SECONDS=30
folder=$1
shift
names=() limits=() commands=()
while read -r name limit command; do names+=("$name") limits+=("$limit") commands+=("$command"); done
for name in "$@"; do
  [[ $* == --resume || $* == --restart || " ${names[*]} " == *" $name "* ]] ||
    { echo "expected --resume, --restart, or some of these steps: ${names[*]}" >&2 && exit 2; }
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

# has_passed: whether the loaded step has.
has_passed() { [[ $status == passed || ($status == slow && ${REQUIRE_SPEED:-no} != yes) ]]; }

# missed_speeds INDEX: these lines of a step's log.
missed_speeds() { awk 'sub(/^(\033\[0m)*missed speed: /, "")' "$folder/${names[$1]}.log"; }

# show INDEX: loads a step's result, and prints its row.
show() {
  load "$1"
  printf '%-25s %-8s %6s  %-9s  %s\n' "${names[$1]}" "$status" "$(clock "$seconds")" "$commit" "$detail" | sed 's/ *$//'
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
    if [[ -n $detail ]]; then status='not run'; elif [[ -n $(missed_speeds "$1") ]]; then status=slow; else status=passed; fi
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
  local i now passed=0 failed=0 elsewhere=0 total=0 misses=''
  now=$(revision)
  printf '\n== Result\n'
  for i in "${!names[@]}"; do
    show "$i"
    total=$((total + seconds))
    [[ $status != failed ]] || failed=$((failed + 1))
    [[ $status != slow ]] || misses+=$(missed_speeds "$i" | sed "s/^/  ${names[i]}: /")$'\n'
    has_passed || continue
    passed=$((passed + 1))
    [[ $commit == "$now" && $now != *+ ]] || elsewhere=$((elsewhere + 1))
  done
  [[ -z $misses ]] || printf 'Missed speeds:\n%s' "$misses"
  echo "$passed passed, $failed failed, $((${#names[@]} - passed - failed)) not run, in $(clock $total)"
  ((elsewhere == 0)) || echo "$elsewhere passed at another commit than ${now%+}, or with uncommitted changes (+)"
  ((passed < ${#names[@]})) || exit 0
  echo 'Call it again to run the steps that have not passed. After a change, add --resume to keep those that have.'
  [[ $interrupted == no ]] || exit 130
  exit $((failed > 0 ? 1 : 3))
}

# keep_this_commits: discards all results but the passes of this commit. Uncommitted changes, or files without git, may have been any.
keep_this_commits() {
  local i now kept=0
  now=$(revision)
  for i in "${!names[@]}"; do
    load "$i"
    if has_passed && [[ $commit == "$now" && $now != *+ && $now != unknown ]]; then
      kept=$((kept + 1))
    else
      rm -f "$folder/${names[i]}".{result,log}
    fi
  done
  ((kept == 0)) || echo "Continuing: $kept of ${#names[@]} steps have passed at $now. Add --restart to run them again."
}

mkdir -p "$folder"
case ${1:-} in
  '') keep_this_commits ;;
  --restart) rm -f "$folder"/*.result "$folder"/*.log ;;
esac
interrupted=no
trap 'interrupted=yes' INT TERM HUP
for index in "${!names[@]}"; do
  [[ $interrupted == no ]] || break
  load "$index"
  if [[ $# -eq 0 || $1 == --* ]]; then
    has_passed || run "$index"
  elif [[ " $* " == *" ${names[index]} "* ]]; then
    run "$index"
  fi
done
finish
