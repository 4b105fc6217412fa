# shellcheck shell=bash
# The programs in scripts/full.d/programs/queues, to be sourced after local-run.sh.

# The words before a program's class.
queue_java=(java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$NODES_DIR/queue-classes:target/millrace.jar")

compile_queue_programs() {
  javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp target/millrace.jar -d "$NODES_DIR/queue-classes" scripts/full.d/programs/queues/*.java
}

# queue_program CLASS ARGUMENT...: runs one; what its clients log is shown only if it fails.
queue_program() {
  "${queue_java[@]}" "$@" 2>"$NODES_DIR/program.log" || { tail -n 20 "$NODES_DIR/program.log" >&2 && return 1; }
}
