#!/usr/bin/env bash
# Runs the checks with clients that others wrote against the jar in target/, KafkaJS beside kcat, the others one after the other.
#   scripts/compat/run.sh quick     kcat, KafkaJS, an old Java client for some seconds, and one group of four kinds of members: a minute and a half
#   scripts/compat/run.sh light     the first three of these, which need little CPU
#   scripts/compat/run.sh group     the last of them
#   scripts/compat/run.sh all       and aiokafka, kafka-python, clients of the schema registry; Apache Kafka's own: its Java client of six releases, log-ins, its command-line tools, also on three nodes; transactions; the group for longer
#   scripts/compat/run.sh only FOLDER [ARGUMENT...]   one of them
# Says what ran and what did not; exit code 1 if a check failed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/prerequisites.sh

case "${1:-}" in
  quick) clients=(kcat kafkajs kafka-clients mixed-group) ;;
  light) clients=(kcat kafkajs kafka-clients) ;;
  only) clients=("${2:?name a folder of scripts/compat}") ;;
  group) clients=(mixed-group) ;;
  all) clients=(kcat kafkajs python schemas mixed-group kafka-clients log-in kafka-tools kafka-cluster transactions) ;;
  *)
    sed -n '2,8p' "${BASH_SOURCE[0]}" | cut -c3-
    exit 2
    ;;
esac

# needs CLIENT: whether all is there that it runs with, after an attempt to install it; else it says so.
needs() {
  local commands
  case $1 in
    kcat) commands=(kcat) ;;
    python) commands=(bash) ;; # It brings its own Python.
    kafkajs | schemas | mixed-group) commands=(npm) ;;
    log-in | transactions) commands=(mvn:maven kcat npm) ;;
    *) commands=(mvn:maven) ;;
  esac
  can_run "the checks of $1" "${commands[@]}" timeout:coreutils
}

result=0
runnable=()
for client in "${clients[@]}"; do
  if needs "$client"; then runnable+=("$client"); fi
done
[ ${#runnable[@]} -gt 0 ] || exit 0

# KafkaJS mostly waits, so it starts first, with a broker of its own, and what it says is shown in its turn, after kcat.
beside=
said=$(mktemp)
end() {
  [ -z "$beside" ] || kill "$beside" 2>/dev/null || :
  rm -f "$said"
}
trap end EXIT
if [[ " ${runnable[*]} " == *' kafkajs '* ]]; then
  scripts/compat/kafkajs/run.sh >"$said" 2>&1 &
  beside=$!
fi

for client in "${runnable[@]}"; do
  if [ "$client" = kafkajs ]; then
    wait "$beside" || result=1
    beside=
    cat "$said"
    continue
  fi
  form=()
  case $client-$1 in
    *-only) form=("${@:3}") ;;
    mixed-group-all) form=(long) ;;
    kafka-clients-quick | kafka-clients-light) form=(quick) ;;
  esac
  "scripts/compat/$client/run.sh" ${form[@]+"${form[@]}"} || result=1
done
exit "$result"
