# shellcheck shell=bash
# Processes on Linux and macOS, to be sourced. macOS has no /proc and no setsid, and a small Linux has no ps.

has_proc() { [[ -r /proc/self/cmdline ]]; }

# command_of PID: the words of its command with blanks between them; nothing if it has ended.
command_of() {
  if has_proc; then tr '\0' ' ' <"/proc/$1/cmdline" || :; else ps -ww -o args= -p "$1" || :; fi
} 2>/dev/null

# is_closing PID: whether it still closes its files and ports; its command line is gone before them. A zombie has closed them.
is_closing() {
  if has_proc; then
    [[ -z $(command_of "$1") ]] &&
      awk '/^State:/ { zombie = $2 == "Z" } /^Threads:/ { threads = $2 } END { exit zombie && threads <= 1 }' "/proc/$1/status"
  else
    # Without a command line, ps shows the program's name in brackets.
    [[ $(command_of "$1") == '(java)'* && $(ps -o stat= -p "$1") != Z* ]]
  fi
} 2>/dev/null

# cpu_ticks PID: the CPU time that it has used, in clock ticks. Linux only.
cpu_ticks() { sed 's/.*) //' "/proc/$1/stat" | awk '{ print $12 + $13 }'; }

# detach LOG COMMAND...: starts a command that neither Ctrl-C nor a closed terminal ends; $! is its pid.
detach() {
  if command -v setsid >/dev/null; then
    setsid "${@:2}" >>"$1" 2>&1 </dev/null &
  else
    set -m
    nohup "${@:2}" >>"$1" 2>&1 </dev/null &
    set +m
  fi
  # The shell is not to report that it was killed.
  disown $!
}
