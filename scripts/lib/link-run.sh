# shellcheck shell=bash
# Apache Kafka beside the nodes of local-run.sh, and questions about links; to be sourced from the project's root in its place.
# Kafka's brokers are numbered from 1. Broker I listens at BASE_PORT + 100 + 10 I, and has the next nine ports too.
# The caller may define kafka_settings I, whose lines replace the settings here.

# shellcheck source=scripts/lib/local-run.sh
source scripts/lib/local-run.sh

KAFKA=${KAFKA:-4.4.0}
kafka_jars=$PWD/target/compat/kafka-tools-$KAFKA
small_java=(java -Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
export MILLRACE_JAVA_OPTS="-XX:TieredStopAtLevel=1 ${MILLRACE_JAVA_OPTS:-}" # Many short processes share the machine.
declare -A process_ids=() # of Kafka's brokers and of programs, by a name
SETTINGS=(offsets.topic.num.partitions=3 transaction.state.log.num.partitions=3 group.initial.rebalance.delay.ms=0
  log.cleaner.backoff.ms=500 log.retention.check.interval.ms=500)

kafka_settings() { :; }

# with_compat COMMAND...: a function of scripts/compat/lib.sh.
with_compat() (
  export CLIENT=${0##*/}
  # shellcheck source=/dev/null
  source scripts/compat/lib.sh
  "$@"
)

# require_link_run: as require_run, with Kafka's jars and kcat.
require_link_run() {
  require_run
  trap end_link_run EXIT
  command -v kcat >/dev/null || install_or_fail kcat kcat
  with_compat maven_libraries "$kafka_jars" "org.apache.kafka:kafka-tools:$KAFKA" "org.apache.kafka:kafka_2.13:$KAFKA" org.slf4j:slf4j-nop:1.7.36
}

end_link_run() {
  local name
  for name in "${!process_ids[@]}"; do kill_process "$name" || :; done
  end_run
}

# start_process NAME COMMAND...: in the background; NODES_DIR/NAME.log holds what it prints.
start_process() {
  "${@:2}" >>"$NODES_DIR/$1.log" 2>&1 </dev/null &
  process_ids[$1]=$!
  disown $!
}

# kill_process NAME: SIGKILL, and waits for its end.
kill_process() {
  local pid=${process_ids[$1]}
  unset "process_ids[$1]"
  kill -KILL "$pid"
  tail --pid="$pid" --sleep-interval=0.1 -f /dev/null
}

# kafka_port I [N]: the port of broker I for clients, or the Nth after it; the first after it is the controller's.
kafka_port() { echo $((BASE_PORT + 100 + 10 * $1 + ${2:-0})); }
kafka_address() { echo "127.0.0.1:$(kafka_port "$@")"; }

# start_kafka COUNT OPTION...: a new cluster, formatted with these options; does not wait.
start_kafka() {
  local count=$1 i voters=
  for ((i = 1; i <= count; i++)); do voters+=${voters:+,}$i@$(kafka_address "$i" 1); done
  for ((i = 1; i <= count; i++)); do
    cat >"$NODES_DIR/kafka-$i.properties" <<END
$(node_settings "$i")
process.roles=broker,controller
node.id=$i
listeners=PLAINTEXT://$(kafka_address "$i"),CONTROLLER://$(kafka_address "$i" 1)
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,RELAYED:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
controller.listener.names=CONTROLLER
controller.quorum.voters=$voters
log.dirs=$NODES_DIR/kafka-$i
auto.create.topics.enable=false
default.replication.factor=$count
offsets.topic.replication.factor=$count
transaction.state.log.replication.factor=$count
transaction.state.log.min.isr=1
log.cleaner.dedupe.buffer.size=4194304
log.initial.task.delay.ms=0
group.consumer.assignment.interval.ms=0
$(kafka_settings "$i")
END
    "${small_java[@]}" -cp "$kafka_jars/*" kafka.tools.StorageTool format -t AAAAAAAAQACAAAAAAAAAAQ \
      -c "$NODES_DIR/kafka-$i.properties" "${@:2}" >"$NODES_DIR/kafka-$i.log" 2>&1 || fail "Kafka: $(head -n 1 "$NODES_DIR/kafka-$i.log")"
  done
  for ((i = 1; i <= count; i++)); do run_kafka "$i"; done
}

run_kafka() { start_process "kafka-$1" "${small_java[@]}" -cp "$kafka_jars/*" kafka.Kafka "$NODES_DIR/kafka-$1.properties"; }

# kafka_says I FILTER: whether a jq filter holds of the metadata that broker I gives.
kafka_says() { kcat -b "$(kafka_address "$1")" -L -J -m 2 2>/dev/null | jq -e "$2" >/dev/null; }

# kafka_tool CLASS ARGUMENT...: one of Kafka's tools, at broker 1.
kafka_tool() { "${small_java[@]}" -cp "$kafka_jars/*" "org.apache.kafka.tools.$1" --bootstrap-server "$(kafka_address 1)" "${@:2}" >/dev/null; }

# millrace_at I ARGUMENT...: a command, at node I.
millrace_at() { scripts/millrace "${@:2}" -b "$(bootstrap "$1")"; }

# link_says I LINK FILTER: whether a jq filter holds of the link as node I describes it.
link_says() { ask "$1" "/v1/links/$2" | jq -e "$3" >/dev/null 2>&1; }

# run_and_say COMMAND...: the command must succeed; says the beginning of what it prints.
run_and_say() {
  local told
  told=$("$@")
  say "$(tr -s '\n ' ' ' <<<"${told:0:200}")"
}

# expect_failure PATTERN COMMAND...: the command must fail, and say this.
expect_failure() {
  local told
  if told=$("${@:2}" 2>&1) || ! grep -qE -- "$1" <<<"$told"; then fail "expected a failure with '$1', got: $told"; fi
  say "refused: $told"
}

# records ADDRESS TOPIC: the committed records as kcat reads them, each as partition, offset and value.
records() { timeout 60 kcat -b "$1" -C -t "$2" -e -q -X check.crcs=true -X fetch.wait.max.ms=20 -f '%p %o %s\n' | sort -k1,1n -k2,2n; }

# has_records ADDRESS TOPIC RECORDS: whether the topic has exactly these.
has_records() { [[ $(records "$1" "$2" 2>/dev/null) == "$3" ]]; }

# start_clients GROUPS: programs/links/Clients.java, built with the clients of this Kafka.
start_clients() {
  local protocol=consumer libraries="$kafka_jars/*:target/millrace.jar"
  [[ $KAFKA != 3.* ]] || protocol=classic
  javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp "$libraries" -d "$NODES_DIR/classes" scripts/full.d/programs/links/*.java
  coproc CLIENTS { exec "${small_java[@]}" -cp "$NODES_DIR/classes:$libraries" links.Clients "$1" "$protocol" 2>"$NODES_DIR/clients.log"; }
  process_ids[clients]=$CLIENTS_PID
  disown "$CLIENTS_PID"
}

# clients COMMAND...: has them carry it out, and says what they saw.
clients() {
  local answer
  echo "$*" >&"${CLIENTS[1]}"
  read -r answer <&"${CLIENTS[0]}" || fail "the clients failed at '$*': $(grep -v '^\s' "$NODES_DIR/clients.log")"
  say "$answer"
}

# promote I LINK SOURCE COPY: stops the clients and switches; the copy must then have all records and offsets.
promote() {
  clients stop
  run_and_say millrace_at "$1" link promote "$2" --records --timeout 60
  clients check "$4"
  clients compare "$3" "$4"
}

# require_same_bytes DIRECTORY COPY: the segments of a partition must be the beginning of its copy's.
require_same_bytes() {
  local bytes
  bytes=$(cat "$1"/*.log | wc -c)
  [[ $bytes -gt 0 ]] || fail "$1 is empty"
  cmp -n "$bytes" <(cat "$1"/*.log) <(cat "$2"/*.log)
  say "${2#"$NODES_DIR"/} has the $bytes bytes of ${1#"$NODES_DIR"/}"
}
