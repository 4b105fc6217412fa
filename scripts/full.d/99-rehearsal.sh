#!/usr/bin/env bash
# The production rehearsal, in up to twenty minutes. Three nodes from "millrace cluster setup" are a round trip of 10 ms apart. They serve:
#
#   tabs (Chromium) <-> nginx <-> the example chat's backend, and its topics
#   shop (Python) -> orders -> shipping (Java, a group) -> mails -> mailer (JavaScript, a queue)
#                    orders -> billing (verticles, a group) -> invoices
#                    orders -> board (a plain WebSocket)
#   bank (Java, event sourcing) <-> accounts
#   old-prices, new-prices (verticles, Avro) -> prices -> nginx -> pages (a crowd of JavaScript clients)
#
# The cluster begins with 300 partitions of old records. It goes through a crowd, a change of schema, a split, a frozen node, a rolling
# restart, two minutes without a killed node, a replaced disk, a fourth node, and a quiet period that outlasts its expirations. Then come
# an erasure, a backup, the loss of all disks and a restore.
# No application may exit or see a call fail, each record is stored once and reaches its consumer, and "why" ends with no problem.
# The prices of each product keep their order through the split. With SHORT=yes, the run ends before the rolling restart.
# The load is set by PAGES (500), ORDERS_PER_SECOND (20) and MILLRACE_EVENT_LOOPS (2).
#
# Each application prints a journal, with lines of "EVENT ID [DETAIL]". Except for prices, producers write only while the file "busy" exists.
# It needs root on Linux, the jar and the tests' classes (mvn package -DskipTests). All runs in namespaces that end with the script.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$PWD
programs=$root/scripts/full.d/programs/rehearsal
chat=$root/target/chat
python=$root/target/compat/python

if [[ ${1:-} != --inside ]]; then
  source scripts/lib/prerequisites.sh
  source scripts/lib/python.sh
  not_run() { echo "not run: the production rehearsal (needs $1)" && exit 0; }
  unshare --net true 2>/dev/null || not_run 'root on Linux'
  [[ -c /dev/net/tun ]] || not_run /dev/net/tun
  [[ -x $python/bin/python ]] || command -v micromamba >/dev/null || not_run micromamba
  # Debian's package would start a web server, so it is not installed unasked.
  command -v nginx >/dev/null || not_run nginx
  can_run 'the production rehearsal' chromium openssl npm curl jq ip:iproute2 sysctl:procps || exit 0
  [[ -f target/millrace.jar && -d target/test-classes ]] || fail "build the jar and the tests' classes first: mvn package -DskipTests"
  install_python_clients "$python"
  scripts/full.d/48-chat.sh build
  scripts/class-archive.sh --if-needed
  exec unshare --net --pid --mount-proc --kill-child scripts/full.d/99-rehearsal.sh --inside
fi

# Each loop has an HTTP loop beside it, and connections of its own to the other nodes. Four of each are too many for two cores.
export MILLRACE_EVENT_LOOPS=${MILLRACE_EVENT_LOOPS:-2}
source scripts/lib/local-run.sh
source scripts/lib/netlab.sh
trap end_run EXIT
trap 'exit 130' INT TERM HUP
cd "$NODES_DIR"

readonly QUIET_SECONDS=70 DOWN_SECONDS=120 FROZEN_SECONDS=20 PAGES=${PAGES:-500} PRICE_PARTITIONS=3 SECRET=address-of-carol
expirations=(producer.id.expiration.ms=45s connections.max.idle.ms=30s offsets.retention.minutes=1 offsets.retention.check.interval.ms=1s)
PASSWORD=$(openssl rand -hex 16)
export PASSWORD TICKET_SECONDS=30 NODE_EXTRA_CA_CERTS=$PWD/clients/ca.pem
# The machine's few cores are better spent on four nodes and a browser than on the second compiler.
export MILLRACE_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${MILLRACE_JAVA_OPTS:-}"
declare -A pids=()
ulimit -n "$(ulimit -Hn)" # nginx has two connections for each page.

node_host() { lab_host "$1"; }
node_port() { sed -n "s/^$2\.port: //p" "secure/node-$1/server.yaml"; }
client_command() { lab_enter "$LAB_CLIENT"; }

# start_node I: with its generated settings, in place of those that nodes.sh would give it.
start_node() {
  local words
  mapfile -t words < <(lab_enter "$1")
  printf -- '---- start\n' >>"$1.log"
  detach "$1.log" "${words[@]}" "$root/scripts/millrace" serve --data "$(node_data "$1")" --config "secure/node-$1/server.yaml" \
    "${expirations[@]/#/--set=}"
  echo $! >"$1.pid"
}

# set_up ARGUMENT...: creates or extends the folder "secure".
set_up() { "$root/scripts/millrace" cluster setup --out secure "$@" >>setup.log || fail "the setup has failed: $(tail -n 3 setup.log)"; }

url() { echo "https://$(addresses http "$1")"; }
ask() { client_run curl -fs -m 10 --noproxy '*' --cacert clients/ca.pem -u "admin:$(<secure/admin.password)" "$(url "$1")$2"; }
answers() { [[ $(ask "$1" "$2" | jq "$3") == true ]]; }
cluster_says() { answers "$1" /v1/cluster "$2"; }

# millrace ARGUMENT...: in a session of its own, like an application. In this script's, it would share the cores with its checks.
millrace() { client_run setsid --wait "$root/scripts/millrace" "$@" -b "$(bootstrap 1 2 3)" --login secure/admin.properties; }

# operate ARGUMENT...: runs a command of millrace that must succeed.
operate() { millrace "$@" || give_up "'millrace $*' has exited with $?"; }

# give_up WHAT: fails with the cluster's own diagnosis.
give_up() {
  millrace why >&2 || :
  fail "$1"
}

# find_fault WHAT: fails the run at its end, so that the later steps still show their results.
find_fault() { say "FAULT: $1" | tee -a faults; }

# Each node is a round trip of 5 ms from the switch, at which the applications are.
# The delays run in real time. Linux shares busy cores by session, so with "nice" the whole network would get as much as one application.
make_network() {
  local i
  mkdir -p /run/netns
  mount -t tmpfs tmpfs /run/netns
  lab_up 4
  lab_on sw sysctl -qew net.ipv6.conf.default.disable_ipv6=1 # A tap would send before the other is up.
  for i in 1 2 3 4; do
    lab_on sw chrt --fifo 1 "$python/bin/python" "$root/scripts/bench/programs/network.py" delay 5 &
    await_that 20 'the taps exist' lab_on sw ip link show far &>/dev/null || fail "the delay of node $i does not start"
    printf 'link %s\n' "add br$i up type bridge" "set near name near$i" "set far name far$i" "set near$i up" "set far$i up" \
      "set near$i master br0" "set far$i master br$i" "set p$i master br$i" | lab_on sw ip -batch -
  done
}

start_empty_nodes() {
  start_nodes 3 1 2 3
  expect 60 'three nodes vote' cluster_says 1 '(.voters | length) == 3 and all(.brokers[]; .fenced | not)'
}

start_cluster() {
  local round_trip_ms
  set_up --set "http.trusted.proxies=$(lab_host "$LAB_CLIENT")" --set http.allowed.hosts=chat.example.org \
    --set "remote.storage.url=$NODES_DIR/store" --set topic.defaults.remote.storage.enable=true "$(node_host 1)" "$(node_host 2)" "$(node_host 3)"
  cp -r secure/clients clients # The applications keep this copy, so none is configured with the fourth node.
  mkdir store
  start_empty_nodes
  round_trip_ms=$(lab_on 1 curl -fsS --noproxy '*' --cacert clients/ca.pem -o /dev/null -w '%{time_connect}' "$(url 2)/health/live" | jq '. * 1000 | floor')
  say "node 1 connects to node 2 in $round_trip_ms ms"
  ((round_trip_ms >= 10)) || fail 'the network has no delay'
  operate apply "$programs/cluster.yaml" >apply.log
  operate cluster require-login
}

# archive COUNT AGE-IN-DAYS: writes records of 500 bytes, whose keys spread them over all partitions.
archive() {
  jq -nc --argjson count "$1" --argjson days "$2" \
    'range($count) | {key: "\($days)-\(.)", value: ("\(.)." * 250)[:500], timestampMs: ((now - $days * 86400) * 1000 | floor)}' >archive.jsonl
  operate produce archive --input records archive.jsonl
  jq -r '"\(.timestampMs) \(.key) \(.value)"' archive.jsonl >>archive.sent
}

write_the_past() {
  expect 90 'all partitions are in sync' is_whole 1
  archive 30000 365
  seq -f "$SECRET-%g" 20 >carol.txt
  operate produce accounts --key carol carol.txt
  # The erasure will have to replace objects too.
  operate cluster backup --timeout 180
}

# start_application NAME COMMAND...: without client_run, so that the pid is the application's own.
# Linux shares busy cores by session. In this script's, all applications together would get only as much as one node.
start_application() {
  local words
  mapfile -t words < <(client_command)
  setsid "${words[@]}" "${@:2}" >>"$1.journal" 2>>"$1.log" &
  pids[$1]=$!
}

# start_service NAME CLASS [ARGUMENT]...
start_service() {
  local settings
  mapfile -t settings < <(grep -v '^#' clients/millrace.properties)
  start_application "$1" "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$root/target/millrace.jar:$root/target/test-classes" "io.millrace.process.$2" \
    "${settings[@]}" "sasl.username=$1" "sasl.password=$PASSWORD" "${@:3}"
}

has_exited() { ! kill -0 "$1" 2>/dev/null; }

# stop_applications NAME...
stop_applications() {
  local name pid
  for name in "$@"; do
    pid=${pids[$name]}
    while_healthy kill "$pid"
    unset "pids[$name]"
    expect 60 "$name has stopped" has_exited "$pid" >/dev/null
  done
}

# The manual's configuration, with TLS to the nodes. nginx verifies one name for all, and each generated certificate has localhost.
nginx_configuration() {
  echo 'daemon off; master_process off; pid nginx-pid; events { worker_connections 8192; } http { access_log off; ssl_protocols TLSv1.2 TLSv1.3;'
  echo 'proxy_ssl_verify on; proxy_ssl_name localhost; proxy_ssl_trusted_certificate clients/ca.pem;'
  echo {client_body,proxy,fastcgi,uwsgi,scgi}'_temp_path tmp;'
  sed -e "s/10.0.2.1:8080/$(addresses http 1)/; s/10.0.2.2:8080/$(addresses http 2)/; s/10.0.2.3:8080/$(addresses http 3)/" \
    -e "s|http://millrace|https://millrace|; s|/etc/ssl|$chat|" "$root/docs/examples/nginx.conf"
  echo '}'
}

# is_idle APPLICATION: whether it uses less than a fifth of a core.
is_idle() {
  local before
  before=$(cpu_ticks "${pids[$1]}")
  sleep 0.5
  (($(cpu_ticks "${pids[$1]}") - before < 10))
}

# start_applications: in turn. Together they would starve the nodes, which have machines of their own in production.
start_applications() {
  local urls joined name
  : >backend.journal
  : >board.journal # It reads all orders again.
  touch tabs.journal
  joined=$(count tabs joined)
  urls=$(jq -r 'join(",")' clients/urls.json)
  cp "$programs"/*.mjs "$chat" # Beside the packages that they import.
  nginx_configuration >nginx.conf
  start_application nginx nginx -p "$PWD" -c nginx.conf -e stderr
  start_application backend env BROKERS="$urls" BROKER_USER=chat BROKER_PASSWORD="$PASSWORD" EVENTS_URL=/events/ \
    node "$chat/start.js"
  expect 60 'the chat is served' grep -q 'The chat is at' backend.journal
  start_application shop "$python/bin/python" "$programs/shop.py" "$(sed -n 's/^bootstrap\.servers=//p' clients/kafka.properties)"
  for name in shipping bank billing; do
    start_service "$name" "${name^}Service"
    expect 60 "$name has started" is_idle "$name" >/dev/null
  done
  start_application board node "$programs/board.mjs" "$urls"
  start_application mailer node "$chat/mailer.mjs" "$urls"
  expect 60 'mailer has started' is_idle mailer >/dev/null
  start_application tabs node "$chat/tabs.mjs" "$(command -v chromium)"
  expect 60 'two users have joined a room' has_noted $((joined + 2)) tabs joined
}

# noted APPLICATION EVENT: the ids of these lines of its journal, sorted.
noted() { awk -v event="$2" '$1 == event { print $2 }' "$1.journal" | sort; }
count() { noted "$@" | wc -l; }
has_noted() { (($(count "$2" "$3") >= $1)); }
has_noted_all() { [[ -z $(noted "$@" | comm -13 - expected) ]]; }

# while_healthy COMMAND...: runs it, unless an application has exited or has seen a call fail.
while_healthy() {
  local name
  for name in "${!pids[@]}"; do
    kill -0 "${pids[$name]}" 2>/dev/null || fail "$name has exited: $(tail -n 20 "$name.log")"
  done
  if grep -s -m 3 '^failed ' ./*.journal >&2; then fail 'an application has seen a failure'; fi
  "$@"
}

# expect SECONDS WHAT COMMAND...: waits until the command succeeds, or fails with the cluster's own diagnosis.
expect() {
  await_that "$1" "$2" while_healthy "${@:3}" || give_up "not seen in $1 s: $2"
}

# follow PRODUCER APPLICATION:EVENT...: waits until all that the producer has sent so far is noted in these ways.
# A job that was on its way to the worker at a kill stays locked for 33 s, counted from the latest change of its leader.
follow() {
  local each
  noted "$1" sent >expected
  for each in "${@:2}"; do expect 90 "$each for all records of $1" has_noted_all "${each%:*}" "${each#*:}" >/dev/null; done
}

follow_all() {
  follow shop shop:acknowledged shipping:handled billing:handled board:saw
  follow shipping shipping:acknowledged mailer:handled
  follow tabs tabs:ann-saw tabs:bob-saw
}

# expect_service WHEN: new records, and all earlier ones, reach their consumers.
expect_service() {
  local orders messages events
  orders=$(count shop sent) messages=$(count tabs sent) events=$(count bank sent)
  expect 60 'new orders' has_noted $((orders + 40)) shop sent >/dev/null
  expect 60 'new messages' has_noted $((messages + 4)) tabs sent >/dev/null
  expect 60 'a new event of each account' has_noted $((events + 10)) bank sent >/dev/null
  follow_all
  say "all applications work $1; the slowest order so far took $(slowest mailer) ms, and the slowest message $(slowest tabs) ms"
}

slowest() { awk '$3 > most { most = $3 } END { print most }' "$1.journal"; }

# expect_prices WHEN PRODUCER...: a new price of each product, and all earlier ones, reach all its pages.
expect_prices() {
  local producer began=$SECONDS
  for producer in "${@:2}"; do
    expect 60 "new records of $producer" has_noted $(($(count "$producer" sent) + 50)) "$producer" sent >/dev/null
    follow "$producer" pages:saw
  done
  say "$PAGES pages have all prices $1 (after $((SECONDS - began)) s); disconnections so far: $(count pages disconnected)"
}

# start_prices RELEASE
start_prices() {
  start_service "$1-prices" PriceService "release=$1"
  expect 60 "the $1 release has registered its schema" grep -qs '^sent ' "$1-prices.journal"
}

fencings() { awk '/fencing a node/ { count++ } END { print count + 0 }' ./?.log; }

start_crowd() {
  local before
  start_prices old
  before=$(fencings)
  start_application pages node "$programs/pages.mjs" "$PAGES" "$(url 1)" https://127.0.0.1/events/
  expect_prices 'after they have connected' old-prices
  [[ $(fencings) == "$before" ]] || find_fault 'a node was fenced while the crowd connected'
}

expect_new_schema() {
  expect 60 "the oldest price has the default of the schema's new field" \
    answers 1 '/v1/topics/prices/records?partition=0&offset=earliest&max=1&schemaVersion=2' '.records[0].valueJson.currency == "EUR"'
}

# freeze_a_node: Millrace's clients must continue meanwhile. The shop need not, since kafka-python waits 30 s for a response.
freeze_a_node() {
  local controller node thaws_at=$((SECONDS + FROZEN_SECONDS))
  controller=$(ask 1 /v1/cluster | jq .controller)
  node=$((controller % 3 + 1))
  signal_node "$node" STOP
  expect 30 "node $node is frozen and fenced" cluster_says "$controller" "any(.brokers[]; .nodeId == $node and .fenced)"
  expect 60 'a new event of each account' has_noted $(($(count bank sent) + 10)) bank sent
  expect_prices "while node $node is frozen" old-prices new-prices
  follow tabs tabs:ann-saw tabs:bob-saw
  while ((SECONDS < thaws_at)); do while_healthy sleep 1; done
  signal_node "$node" CONT
  expect 180 "node $node is in sync again" is_whole "$controller"
}

bring_back() {
  start_nodes 3 "$1"
  expect 180 "node $1 is back and in sync" is_whole "$1"
}

has_its_share() {
  cluster_says 4 '[.brokers[].replicas] | length == 4 and max - min <= 2' && answers 4 /v1/cluster/moves '.count == 0' &&
    cluster_says 4 'all(.brokers[]; .leads > 0)'
}

# read_all FILE: a line of "TOPIC PARTITION OFFSET TIME KEY VALUE" for each record, in the order of the logs.
read_all() {
  millrace consume archive accounts members messages orders mails invoices --template '%t %p %o %T %k %s\n' | LC_ALL=C sort -s -k1,1 -k2,2n >"$1"
}

# expect_same WHAT EXPECTED ACTUAL DIFF-FILE
expect_same() {
  if diff "$2" "$3" >"$4"; then
    say "$1"
  else
    find_fault "not seen: $1; $(grep -c '^<' "$4") records are missing, and $(grep -c '^>' "$4") are unexpected; see $4"
  fi
}

# read_prices FILE: a line of "PARTITION RELEASE-PRODUCT-ROUND" for each price, in the order of their delivery.
read_prices() { millrace consume prices --select id --template '%p %s\n' | sed 's/{"id":"\(.*\)"}$/\1/' >"$1"; }

# expect_prices_in_order STAGE: the pages were hardly behind at the split. This reader starts before it, with a backlog in all partitions.
expect_prices_in_order() {
  local moved
  expect 120 'the prices can be read' read_prices "$1.prices"
  moved=$(awk -v parents="$PRICE_PARTITIONS" '$1 >= parents' "$1.prices" | cut -d- -f2 | sort -u | wc -l)
  ((moved > 0)) || find_fault 'the split has moved no product to a new partition'
  cut -d' ' -f2 "$1.prices" >"$1.ids"
  expect_same "a reader from the beginning gets each product's prices once and in order; $moved products have moved" \
    <(noted pages saw | sort -u -t- -k1,1 -k2,2n -k3,3n - "$1.ids") <(sort -s -t- -k1,1 -k2,2n "$1.ids") "$1-prices.diff"
}

# expect_stored_once STAGE TOPIC PRODUCER
expect_stored_once() {
  # Erasure markers have no value.
  awk -v topic="$2" '$1 == topic && (topic != "accounts" || NF > 5) { print $6 }' "$1.records" | sed 's/^{"text":"\(.*\)"}$/\1/' >"$2.stored"
  expect_same "each of $(count "$3" sent) records of $2 is stored once" <(noted "$3" sent) <(sort "$2.stored") "$1-$2.diff"
}

# expect_all_stored STAGE: stops the writes, reads all records into STAGE.records, and compares them with the journals and the tabs.
expect_all_stored() {
  local user
  rm -f ./*.shown
  mv busy scroll
  expect 30 'both users have stopped typing' test -f ann.shown -a -f bob.shown
  follow_all
  read_all "$1.records" || give_up 'the topics cannot be read'
  expect_stored_once "$1" orders shop
  expect_stored_once "$1" mails shipping
  expect_stored_once "$1" invoices billing
  expect_same 'the WebSocket reader has got each order once' <(noted shop sent) <(noted board saw) "$1-board.diff"
  expect_stored_once "$1" messages tabs
  expect_stored_once "$1" accounts bank
  expect_same "each of $(wc -l <archive.sent) records of archive is stored once" <(sort archive.sent) \
    <(awk '$1 == "archive" { print $4, $5, $6 }' "$1.records" | sort) "$1-archive.diff"
  for user in ann bob; do expect 90 "$user's tab shows the stored messages, in order" cmp -s messages.stored "$user.shown"; done
  rm scroll # Otherwise the tabs would write into the directory while it is deleted.
  # Groups and queues deliver at least once.
  say "handled more than once: $(noted shipping handled | uniq -d | wc -l) orders, $(noted mailer handled | uniq -d | wc -l) mails"
}

# delete_unconfirmed NODE: the manual's step after a kill, for the writes that a leader had not replicated yet.
delete_unconfirmed() {
  local folder
  for folder in "$(node_data "$1")"/stray/*.unconfirmed; do
    [[ -d $folder ]] || continue
    say "the kill has left unconfirmed records in $folder"
    rm -r "$folder"
  done
}

# expect_no_problem: the node through which read_all has just read everything counts as busy for up to two minutes.
expect_no_problem() {
  expect 180 'no node is busy' answers 1 /v1/problems 'all(.problems[]; .id | startswith("busy-node:") | not)'
  operate why --output json >why.json
  [[ $(jq '.problems + .missing | length' why.json) == 0 ]] || find_fault "why reports: $(jq . why.json)"
  while_healthy say "why: $(jq -r .sentence why.json)"
}

# with_secret GREP-ARGUMENT...: the files that have one of carol's events.
with_secret() { LC_ALL=C grep -rlsaF "$SECRET" "$@" || :; }

# expect_erased GREP-OPTION...
expect_erased() {
  local files
  files=$(with_secret "$@" data-*)
  [[ -z $files ]] || find_fault "these files have erased events: $files"
  answers 1 /v1/topics/accounts/history/carol '.records == []' ||
    find_fault "the erased account's history is not empty: $(ask 1 /v1/topics/accounts/history/carol)"
}

expect_no_fault() {
  [[ ! -f faults ]] || fail "$(<faults)"
  run_held=yes
}

make_network
start_cluster
write_the_past
start_applications
touch busy
expect_service 'at the start'

start_crowd
start_prices new
expect_prices 'after the change of schema' old-prices new-prices
expect_new_schema
operate topic split prices --from "$PRICE_PARTITIONS"
expect_prices 'after the split' old-prices new-prices
freeze_a_node
expect_prices 'after the freeze' old-prices new-prices
expect_service 'after the freeze'
stop_applications pages old-prices new-prices
expect_prices_in_order original
if [[ ${SHORT:-no} == yes ]]; then
  expect_no_fault
  exit 0
fi

for node in 1 2 3; do
  expect 60 "node $node can stop" answers "$node" "/v1/cluster/brokers/$node/can-stop" .canStop
  signal_node "$node" TERM
  await_end "$node" 30 || fail "node $node does not stop"
  bring_back "$node"
done
expect_service 'after the rolling restart'

node=$(ask 1 /v1/cluster | jq .controller)
kill_node "$node"
returns_at=$((SECONDS + DOWN_SECONDS))
expect_service "after a kill of the controller, node $node"
archive 15000 0
while ((SECONDS < returns_at)); do while_healthy sleep 1; done
expect_service "after $DOWN_SECONDS s without node $node"
bring_back "$node"
delete_unconfirmed "$node" # The later comparisons show that no acknowledged record was among them.

node=$(ask 1 /v1/cluster | jq "[.brokers[] | select(.nodeId != $node)] | max_by(.leads).nodeId")
kill_node "$node"
rm -r "$(node_data "$node")"
bring_back "$node"
expect_service "after node $node has got an empty disk"

set_up "$(node_host 4)"
start_nodes 3 4
expect 240 'node 4 has its share of the replicas' has_its_share
expect 120 'node 4 has taken clients' cluster_says 4 'any(.brokers[]; .nodeId == 4 and .clients > 0)'
expect_service 'on four nodes'

rm busy
follow_all
say "nothing is sent for $QUIET_SECONDS s"
sleep "$QUIET_SECONDS"
touch busy
expect_service 'after the quiet period'

[[ -n $(with_secret data-*) && -n $(with_secret store) ]] || find_fault "the nodes or the store lack carol's events before the erasure"
operate erase accounts --key carol --yes --wait --timeout 120
# An erasure names the copies of former replicas, and leaves them.
expect_erased --exclude-dir={trash,stray,repair}
expect_service 'after the erasure'
expect_all_stored original
operate cluster backup --timeout 180
expect_no_problem

# The tabs stop first, or they would report the loss of their servers.
stop_applications tabs backend nginx shop shipping mailer bank billing board
for node in 1 2 3 4; do signal_node "$node" KILL; done
for node in 1 2 3 4; do
  await_end "$node" 30 || fail "node $node does not stop"
  rm -r "$(node_data "$node")"
done
say "all disks are lost; the store has $(du -sm store | cut -f1) MB"
expirations=() # The restored offsets must outlast the comparison.
start_empty_nodes
operate cluster restore
expect 180 'the restored partitions are in sync' is_whole 1
expect 120 'the restored topics can be read' read_all restored.records
expect_same "all $(wc -l <original.records) records are back at their offsets" original.records restored.records restored.diff
expect_new_schema
expect_prices_in_order restored

start_applications
touch busy
expect_service 'after the restore'
expect_erased
expect_all_stored continued
operate cluster backup --timeout 180
expect_no_problem
expect_no_fault
