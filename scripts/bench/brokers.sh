# Starts and stops brokers of Apache Kafka or of this build, on this machine. Sourced by measure.sh.
#
#   start_kafka, start_millrace    with empty data; set pids (from 1), bootstrap and started_ms, until the first Metadata answer that names a broker
#   restart_broker SYSTEM I        one that was ended
#   stop_brokers                   ends them and deletes their data
#
# Reads: nodes (their number), work (a directory), kafka_libraries (a directory of jars), load (the command of Load.java), root (of the project),
# flush (each system's default; async or ack sets it for both), tls (if set, a directory with certificate.pem and key.pem: clients
# need TLS then, and Millrace's start is not timed), millrace_ports and kafka_ports (32000 and 31000: where their ports
# begin), kafka_settings (more lines for Kafka's properties).
# shellcheck shell=bash disable=SC2154

pids=()
bootstrap=
kafka_ports=31000

# begin_ready PORT: a process that waits for a broker at that port; end_ready sets started_ms.
begin_ready() {
  coproc READY { $load ready 127.0.0.1 "$1" 2>&1; }
  local line
  read -r line <&"${READY[0]}"
  [ "$line" = waiting ] || { echo "$(basename "$0"): $line" >&2; exit 1; }
}
end_ready() {
  local line waiter=$READY_PID
  echo "$1" >&"${READY[1]}"
  read -r line <&"${READY[0]}"
  wait "$waiter" || { echo "$(basename "$0"): $line; see $work" >&2; exit 1; }
  started_ms=${line#RESULT }
}

# addresses PORT [COUNT]: of the first nodes; by default of all.
addresses() {
  local i all=
  for ((i = 1; i <= ${2:-$nodes}; i++)); do all+=${all:+,}127.0.0.1:$(($1 + 10 * i)); done
  echo "$all"
}

# up_to_three: the number of Kafka's controllers, and of the replicas of its internal topics. Further nodes are only brokers.
up_to_three() { echo $((nodes < 3 ? nodes : 3)); }

# What Kafka ships as config/server.properties, with loopback addresses.
kafka_properties() {
  local i=$1 listeners controller=
  ((i > 3)) || controller=,CONTROLLER://127.0.0.1:$((kafka_ports + 1 + 10 * i))
  listeners=PLAINTEXT://127.0.0.1:$((kafka_ports + 10 * i))$controller${tls:+,SSL://127.0.0.1:$((kafka_ports + 2 + 10 * i))}
  cat <<END
process.roles=broker${controller:+,controller}
node.id=$i
listeners=$listeners
advertised.listeners=$listeners
inter.broker.listener.name=PLAINTEXT
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
controller.quorum.bootstrap.servers=$(addresses $((kafka_ports + 1)) "$(up_to_three)")
num.network.threads=3
num.io.threads=8
socket.send.buffer.bytes=102400
socket.receive.buffer.bytes=102400
socket.request.max.bytes=104857600
log.dirs=$work/kafka-$i
num.partitions=1
num.recovery.threads.per.data.dir=2
offsets.topic.replication.factor=$(up_to_three)
share.coordinator.state.topic.replication.factor=$(up_to_three)
share.coordinator.state.topic.min.isr=1
transaction.state.log.replication.factor=$(up_to_three)
transaction.state.log.min.isr=1
log.retention.hours=168
log.segment.bytes=1073741824
log.retention.check.interval.ms=300000
${kafka_settings:-}
END
  [ "${flush:-}" != ack ] || echo log.flush.interval.messages=1
  if [ -n "${tls:-}" ]; then
    cat "$tls/key.pem" "$tls/certificate.pem" >"$work/kafka-$i.pem"
    printf '%s\n' ssl.keystore.type=PEM "ssl.keystore.location=$work/kafka-$i.pem"
  fi
}

# A directory id for each controller, so that three can be formatted as one quorum.
kafka_controllers() {
  local i all=
  for ((i = 1; i <= $(up_to_three); i++)); do
    all+=${all:+,}$i@127.0.0.1:$((kafka_ports + 1 + 10 * i)):AAAAAAAAQACAAAAAAAAA${i}Q
  done
  echo "$all"
}

KAFKA_JVM=(-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent
  -XX:MaxInlineLevel=15 -Djava.awt.headless=true)
# Millrace's launcher asks for huge pages, so Kafka gets them too.
KAFKA_JVM+=(-XX:+UseTransparentHugePages)

# run_kafka I [WRAPPER...]: what kafka-run-class.sh of the release runs, in the background.
run_kafka() {
  "${@:2}" java -Xmx1G -Xms1G "${KAFKA_JVM[@]}" -Dlog4j2.level=ERROR \
    -cp "$kafka_libraries/*" kafka.Kafka "$work/kafka-$1.properties" >"$work/kafka-$1.log" 2>&1 </dev/null &
  pids[$1]=$!
  disown "$!"
}

format_kafka() {
  local i quorum
  for ((i = 1; i <= nodes; i++)); do
    rm -rf "$work/kafka-$i"
    kafka_properties "$i" >"$work/kafka-$i.properties"
    quorum=(--no-initial-controllers)
    ((i > 3)) || quorum=(--initial-controllers "$(kafka_controllers)")
    java -XX:TieredStopAtLevel=1 -cp "$kafka_libraries/*" kafka.tools.StorageTool format -t AAAAAAAAQACAAAAAAAAAAQ \
      "${quorum[@]}" -c "$work/kafka-$i.properties" >"$work/format-$i.log" 2>&1 ||
      { tail -n 3 "$work/format-$i.log" >&2; exit 1; }
  done
}

start_kafka() {
  local i
  format_kafka
  bootstrap=$(addresses "$kafka_ports")
  [ -z "${tls:-}" ] || bootstrap=$(addresses $((kafka_ports + 2)))
  begin_ready $((kafka_ports + 10))
  local begun
  begun=$(date +%s%3N)
  for ((i = 1; i <= nodes; i++)); do run_kafka "$i"; done
  end_ready "$begun"
}

# Below 32768, where Linux begins to hand out ports to the thousands of consumers.
NATS_PORT=30001
NATS_WEBSOCKET_PORT=30002

require_nats() {
  PATH=$PATH:/usr/sbin # Where Debian has it.
  command -v nats-server >/dev/null || install_or_fail nats-server nats-server
}

# start_nats: one server with JetStream, and with the settings in nats_tls for its WebSockets.
start_nats() {
  rm -rf "$work/nats" "$work/nats.log"
  mkdir -p "$work/nats"
  cat >"$work/nats.conf" <<END
listen: 127.0.0.1:$NATS_PORT
jetstream { store_dir: "$work/nats" }
websocket { listen: "127.0.0.1:$NATS_WEBSOCKET_PORT", ${nats_tls:-no_tls: true} }
END
  nats-server -c "$work/nats.conf" >"$work/nats.log" 2>&1 </dev/null &
  pids[1]=$!
  disown "$!"
  await_line 'Server is ready' "$work/nats.log" 20
}

NODES_DIR=$work/millrace
millrace_ports=32000
node_host() { echo 127.0.0.1; }
node_port() { local_port "$millrace_ports" "$@"; }
node_data() { echo "$NODES_DIR/data-$1"; }
# A node has a session of its own, and would outlive a script that is killed.
node_command() { printf '%s\n' setpriv --pdeathsig KILL; }
node_settings() {
  [ -z "${flush:-}" ] || echo "topic.defaults.flush.mode=$flush"
  [ -z "${tls:-}" ] || printf '%s\n' kafka.tls.enable=true "tls.certificate.file=$tls/certificate.pem" "tls.key.file=$tls/key.pem"
}
# shellcheck source=scripts/lib/nodes.sh
source "$root/scripts/lib/nodes.sh"

start_millrace() {
  local i begun
  rm -rf "$NODES_DIR"
  bootstrap=$(addresses $((millrace_ports + 2)))
  [ -n "${tls:-}" ] || begin_ready "$(node_port 1 kafka)"
  begun=$(date +%s%3N)
  for ((i = 1; i <= nodes; i++)); do begin_node "$i"; done
  [ -n "${tls:-}" ] || end_ready "$begun"
  for ((i = 1; i <= nodes; i++)); do
    await_node "$i" 120
    pids[i]=$(node_pid "$i")
  done
}

begin_node() {
  NODES_ALONE=$([ "$nodes" -gt 1 ] && echo no || echo yes) start_node "$1" "$nodes"
  disown "$!" 2>/dev/null || : # Where it is a job at all: the shell says nothing when it is killed.
}

# restart_broker SYSTEM I: after a kill.
restart_broker() {
  if [ "$1" = kafka ]; then
    run_kafka "$2"
  else
    begin_node "$2"
    await_node "$2" 120
    pids[$2]=$(node_pid "$2")
  fi
}

stop_brokers() {
  local pid
  for pid in "${pids[@]}"; do kill "$pid" 2>/dev/null || :; done
  for pid in "${pids[@]}"; do tail --pid="$pid" -f /dev/null; done
  pids=()
  rm -rf "$work"/kafka-[0-9] "$NODES_DIR" "$work/nats"
}
