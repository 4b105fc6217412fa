# shellcheck shell=bash
# Starts and ends the nodes of a cluster on this machine, to be sourced. Nodes are numbered from 1. The caller sets NODES_DIR,
# and defines
#   node_host I       the address that node I binds and is reached at
#   node_port I WHAT  a port of node I: tcp, http, kafka, cluster or bus
#   node_data I       its data directory
#   node_command I    words to put before its command, one a line (a network namespace, a tracer); may print nothing
#   node_name I       the name by which other nodes reach it, where that is not its address; need not be defined
#   node_program I    words that replace scripts/millrace, one a line; need not be defined
#   node_settings I   more settings, name=value, one a line; may print nothing
# NODES_DIR/I.pid holds the pid of node I, NODES_DIR/I.log what it prints. Nothing is ever ended by name.

nodes_home=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=scripts/lib/processes.sh
source "$nodes_home/scripts/lib/processes.sh"

# local_port BASE I WHAT: the port of node I where all nodes share one address; fails if there is no such port.
local_port() {
  local offset
  case $3 in tcp) offset=0 ;; http) offset=1 ;; kafka) offset=2 ;; cluster) offset=3 ;; bus) offset=4 ;; *) return 1 ;; esac
  echo $(($1 + 10 * $2 + offset))
}

# seeds_of SIZE: the discovery addresses of the first nodes, kept from the first start, so that later nodes join and none founds.
seeds_of() {
  local i seeds=
  if [[ ! -f $NODES_DIR/seeds ]]; then
    for ((i = 1; i <= $1; i++)); do seeds+=${seeds:+,}$(node_host "$i"):$(node_port "$i" cluster); done
    echo "$seeds" >"$NODES_DIR/seeds"
  fi
  cat "$NODES_DIR/seeds"
}

# node_pid I: the pid of node I if it runs, else nothing.
node_pid() {
  local pid command data
  [[ -f $NODES_DIR/$1.pid ]] || return 0
  pid=$(<"$NODES_DIR/$1.pid")
  command=$(command_of "$pid")
  data=$(node_data "$1")
  # The pid may have been given to somebody else since; or it ends while this looks, and cannot be read any more.
  # The lock names the process also if its folder was spelt another way at the start.
  if [[ $command == *"serve --data $data "* || ($command == *"serve --data "* && -r $data/.lock && $(<"$data/.lock") == "$pid") ]]; then
    echo "$pid"
  fi
}

# start_node I SIZE: starts node I of a cluster that began with SIZE nodes; does not wait. With NODES_ALONE=yes it joins none.
start_node() {
  local i=$1 host name words=() settings=() line
  [[ -z $(node_pid "$i") ]] || return 0
  mkdir -p "$NODES_DIR" "$(node_data "$i")"
  host=$(node_host "$i")
  name=$host
  ! declare -F node_name >/dev/null || name=$(node_name "$i")
  settings=("node.id=$i" "tcp.host=$host" "http.host=$host" "kafka.host=$host")
  for line in tcp http kafka; do settings+=("$line.port=$(node_port "$i" "$line")"); done
  if [[ ${NODES_ALONE:-no} != yes ]]; then
    settings+=("cluster.seeds=$(seeds_of "$2")" "cluster.host=$name"
      "cluster.port=$(node_port "$i" cluster)" "cluster.bus.port=$(node_port "$i" bus)")
  fi
  while read -r line; do [[ -z $line ]] || settings+=("$line"); done < <(node_settings "$i")
  while read -r line; do [[ -z $line ]] || words+=("$line"); done < <(node_command "$i")
  if declare -F node_program >/dev/null; then
    while read -r line; do words+=("$line"); done < <(node_program "$i")
  else
    words+=("$nodes_home/scripts/millrace")
  fi
  words+=(serve --data "$(node_data "$i")")
  for line in "${settings[@]}"; do words+=(--set "$line"); done
  printf -- '---- start\n' >>"$NODES_DIR/$i.log"
  detach "$NODES_DIR/$i.log" "${words[@]}"
  echo $! >"$NODES_DIR/$i.pid"
}

# says_ready I: whether node I has said since its last start that it is ready. Not by a pipe into "grep -q", which ends before what
# writes into it, whose failure pipefail then takes for an answer.
says_ready() { awk '/^---- start$/ { ready = 0 } /is ready: / { ready = 1 } END { exit !ready }' "$NODES_DIR/$1.log"; }

# await_node I SECONDS: waits until node I says that it is ready.
await_node() {
  local deadline=$((SECONDS + $2))
  until says_ready "$1"; do
    if [[ -z $(node_pid "$1") ]]; then
      # The command may not have become the node yet.
      kill -0 "$(<"$NODES_DIR/$1.pid")" 2>/dev/null || { node_failed "$1" 'ended'; return 1; }
    fi
    [[ $SECONDS -lt $deadline ]] || { node_failed "$1" "is not ready after $2 s"; return 1; }
    sleep 0.1
  done
}

node_failed() {
  echo "$(basename "$0"): node $1 $2; $NODES_DIR/$1.log ends with:" >&2
  tail -n 4 "$NODES_DIR/$1.log" >&2
}

# signal_node I SIGNAL: by pid, if it runs.
signal_node() {
  local pid
  pid=$(node_pid "$1")
  [[ -n $pid ]] || return 0
  kill "-$2" "$pid"
}

# is_ending I: whether the process of node I still closes its files and ports.
is_ending() { is_closing "$(<"$NODES_DIR/$1.pid")"; }

# await_end I SECONDS: waits until node I has ended.
await_end() {
  local deadline=$((SECONDS + $2))
  [[ -f $NODES_DIR/$1.pid ]] || return 0
  while [[ -n $(node_pid "$1") ]] || is_ending "$1"; do
    [[ $SECONDS -lt $deadline ]] || return 1
    sleep 0.1
  done
}

# stop_node I: SIGTERM, and SIGKILL if that does not end it in 20 s.
stop_node() {
  signal_node "$1" TERM
  await_end "$1" 20 || { echo "$(basename "$0"): node $1 did not stop in 20 s and is killed" >&2; kill_node "$1"; }
}

# kill_node I: SIGKILL.
kill_node() {
  signal_node "$1" KILL
  await_end "$1" 10
}
