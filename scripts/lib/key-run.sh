# shellcheck shell=bash
# The programs in scripts/full.d/programs/keys, and what their runs ask of nodes; to be sourced after local-run.sh.

# The words before a program's class.
key_java=(java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$NODES_DIR/key-classes:target/millrace.jar")

compile_key_programs() {
  javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp target/millrace.jar -d "$NODES_DIR/key-classes" scripts/full.d/programs/keys/*.java \
    src/test/java/io/millrace/testing/Speed.java
}

# key_program CLASS ARGUMENT...: runs one; what its clients log is shown only if it fails.
key_program() {
  "${key_java[@]}" "$@" 2>"$NODES_DIR/program.log" || { tail -n 20 "$NODES_DIR/program.log" >&2 && return 1; }
}

# send_topic METHOD TOPIC JSON: creates or changes a topic through node 1.
send_topic() { ask 1 "/v1/topics/$2" -f -m 30 -X "$1" -H 'Content-Type: application/json' -d "$3" >/dev/null; }

# metric I SERIES: its value on node I, as a whole number.
metric() { ask "$1" /metrics | awk -v series="$2" '$1 == series { printf "%d", $2 }'; }

# index_has I KEYS: whether the indexes of node I have at least so many keys, and none is being built.
index_has() { [[ $(metric "$1" millrace_key_index_keys) -ge $2 && $(metric "$1" 'millrace_key_index_partitions{state="building"}') -eq 0 ]]; }

# leader_of I TOPIC: the leader of the first partition, as node I sees it.
leader_of() { ask "$1" "/v1/topics/$2" | jq -e '.partitions[0].leader'; }
