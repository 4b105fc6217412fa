#!/usr/bin/env bash
# Measures the figures of docs/reference/benchmarks.md, in about an hour on two cores. Nothing else should run meanwhile.
# After each case it updates scripts/bench/figures.tsv, and rewrites the page's tables and its chart from that file.
#
#   scripts/bench/all.sh [CASE...]           all cases by default; the others keep their figures, if release and machine are the same
#   scripts/bench/all.sh --short [CASE...]   one brief round, which only shows that the cases work; writes only below target/
#   scripts/bench/all.sh --list              the cases, their minutes and their commands
#   scripts/bench/all.sh --pages             measures nothing, and rewrites the pages from the file
#
# Each case has its own namespaces for the network and for processes, so nothing that it starts outlives it. A case fails if it lacks
# a round, or takes three times its minutes. The others still run, and the exit code is 1. The logs are in target/benchmarks.
# Needs Linux, target/millrace.jar, gcc, ip, jq, kcat, nats-server, openssl and 30 GB of disk. The page names NATS's version:
# put the newest on the PATH, such as that of Debian's unstable suite.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."
fail() { echo "all.sh: $*" >&2; exit 2; }

readonly CASES='start returning quiet everyday everyday-cluster steady producers sockets throughput partitions slow-disk cluster'
readonly LOGS=$PWD/target/benchmarks
PATH=$PATH:/usr/sbin

# choose_case CASE: sets its minutes, the other system, its script with arguments, and that script's settings in the long and the short form.
choose_case() {
  local paced='LONGEST_WARM_UP_SECONDS=0 MEASURED_SECONDS=8' brief='WARM_UP_SECONDS=3 MEASURED_SECONDS=2'
  other='Kafka 4.4.0'
  case $1 in
    start) minutes=3 script='starts.sh' long='' short='ARCHIVE_SECONDS=20' ;;
    returning) minutes=6 script='backlogs.sh catch-up' long='SCALE=0.4' short='SCALE=0.1 AGE_SECONDS=0' ;;
    quiet) minutes=3 script='quiet.sh' long='' short="PARTITIONS=30 $brief" ;;
    everyday) minutes=9 script='clients.sh tcp paced-10000 paced-50000 pacedmixed-10000' long='WARM_UP_SECONDS=40' short=$brief ;;
    everyday-cluster) minutes=5 script='clients.sh tcp paced-1000' long='NODES=3 WARM_UP_SECONDS=80' short="NODES=3 $brief" ;;
    steady) minutes=4 script='compare.sh kafka target/millrace.jar 12-partitions-tuned' long="$paced WARM_UP_SECONDS=60" short="$paced $brief RATE=500" ;;
    producers) minutes=2 script='clients.sh tcp apache-16' long='WARM_UP_SECONDS=25 MEASURED_SECONDS=4' short=$brief ;;
    sockets)
      minutes=6 script='fan-out.sh 15000' other="NATS JetStream $(nats-server --version 2>/dev/null | sed 's/.* v//' || :)"
      long="KEYED=yes SYSTEMS='nats millrace-json millrace-async' WARM_UP_SECONDS=20 SECONDS_EACH=5"
      short="$long WARM_UP_SECONDS=4 SECONDS_EACH=2 RATE=5000"
      ;;
    throughput) minutes=2 script='throughput.sh' other=- long='' short="RATE=20000 $brief" ;;
    partitions)
      minutes=6 script='clients.sh tcp through-1000 through-12 mixed-1000' long='WARM_UP_SECONDS=25' short=$brief
      ;;
    slow-disk) minutes=3 script='clients.sh tcp through-1000' long='FSYNC_MS=2 WARM_UP_SECONDS=30' short="FSYNC_MS=2 $brief" ;;
    cluster) minutes=5 script='clients.sh tcp through-12' long='NODES=3 WARM_UP_SECONDS=60' short="NODES=3 $brief" ;;
    *) fail "there is no case '$1'; choose from: $CASES" ;;
  esac
}

machine() {
  printf '%s cores (%s), %s GiB of memory, Linux, Java %s' "$(nproc)" "$(sed -n '/^model name/{s/.*: //p;q}' /proc/cpuinfo)" \
    "$(awk '/^MemTotal/ { printf "%.0f", $2 / 2^20 }' /proc/meminfo)" "$(java -version 2>&1 | sed -nE 's/.* version "([0-9]+).*/\1/p')"
}

# release: a snapshot's figures are those of the release that it becomes.
release() { scripts/millrace version | sed -nE 's/^millrace ([0-9.]+).*/\1/p'; }

publish() { java -XX:TieredStopAtLevel=1 -cp "$LOGS/classes" io.millrace.benchmarks.Publisher "$@"; }

compile_publisher() {
  local sources
  mapfile -t sources < <(find src/test/java/io/millrace/benchmarks -name '*.java' ! -name '*Test.java')
  javac -d "$LOGS/classes" "${sources[@]}"
}

# prepare: what needs the network, or would fail only after minutes.
prepare() {
  local program
  [[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: ./mvnw -q -Pquick package'
  for program in gcc ip jq kcat nats-server openssl; do command -v "$program" >/dev/null || fail "$program is missing"; done
  isolate=(setpriv --pdeathsig KILL unshare --net --pid --mount-proc --kill-child)
  ((EUID == 0)) || isolate+=(--map-root-user)
  "${isolate[@]}" true || fail 'this user cannot create namespaces; run it as root'
  CLIENT=all.sh bash -c 'source scripts/compat/lib.sh && source scripts/bench/kafka-libraries.sh'
}

# run_case CASE COMMAND: its results go to $LOGS/CASE.tsv. When the namespace's first process exits, Linux kills all others.
run_case() {
  local code=0
  rm -f "$LOGS/$1.tsv"
  # The case "start" leaves this to the launcher.
  [[ $1 = start ]] || scripts/class-archive.sh --if-needed &>"$LOGS/$1.log" || return
  sync
  # shellcheck disable=SC2016  # For the inner shell.
  ROUNDS=$rounds RESULTS=$LOGS/$1.tsv "${isolate[@]}" bash -c 'ip link set lo up && timeout -k 10 "$0" bash -c "$1"; exit' \
    $((3 * minutes))m "$2" &>"$LOGS/$1.log" </dev/null &
  running=$!
  wait "$running" || code=$?
  running=
  remove_data
  [[ $code -ne 124 ]] || echo "no result after $((3 * minutes)) minutes" >>"$LOGS/$1.log"
  # fan-out.sh reports a wrong delivery, and continues.
  [[ $code -eq 0 ]] && ! grep -q ' lost, ' "$LOGS/$1.log"
}

# remove_data: that of brokers which were killed with their script.
remove_data() {
  local name=${script%%.*}
  rm -rf target/"$name"{,/kafka,/millrace}/{kafka-[0-9],millrace*/data-*,nats,data}
}

end_case() {
  [[ -n $running ]] || return 0
  kill -KILL "$running"
  wait "$running" 2>/dev/null || :
  remove_data
}

rounds=3 tree=. form=long
case ${1:-} in
  -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' scripts/bench/all.sh && exit ;;
  --pages) compile_publisher; publish .; exit ;;
  --list)
    for name in $CASES; do
      choose_case "$name"
      printf '%-16s %s min  %s\n' "$name" "$minutes" "${long:+$long }scripts/bench/$script"
    done
    exit
    ;;
  --short) rounds=1 tree=$LOGS/short form=short && shift ;;
esac
read -ra cases <<<"${*:-$CASES}"
for name in "${cases[@]}"; do choose_case "$name"; done

prepare
compile_publisher
if [[ $form = short ]]; then
  mkdir -p "$tree"/docs/images
  cp --parents docs/reference/benchmarks.md scripts/bench/figures.tsv "$tree"
fi
release=$(release)
machine=$(machine)
echo "Millrace $release on $machine"

running='' failed=()
trap end_case EXIT
for name in "${cases[@]}"; do
  choose_case "$name"
  begun=$SECONDS settings=$long
  [[ $form = long ]] || settings=$short
  command="${settings:+$settings }scripts/bench/$script"
  echo "== $name: $command"
  if run_case "$name" "$command" && publish "$tree" "$release" "$machine" "$name" "$other" "$command" "$rounds" "$LOGS/$name.tsv"; then
    echo "ok      $name, $((SECONDS - begun)) s"
  else
    tail -n 5 "$LOGS/$name.log"
    echo "FAILED  $name, $((SECONDS - begun)) s; see $LOGS/$name.log"
    failed+=("$name")
  fi
done
[[ ${#failed[@]} -eq 0 ]] || { echo "all.sh: to repeat the failed cases, name them: ${failed[*]}" >&2 && exit 1; }
