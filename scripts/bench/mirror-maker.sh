# shellcheck shell=bash disable=SC2154
# MirrorMaker 2 as a process of its own. Sourced after measure.sh, whose root and work it reads.

mirror_maker_libraries=$root/target/compat/mirror-maker-4.3.2
maven_libraries "$mirror_maker_libraries" org.apache.kafka:connect-mirror:4.3.2 org.slf4j:slf4j-simple:1.7.36

# The pids of MirrorMaker and of brokers that were started before those in pids. All are killed, since MirrorMaker would wait for brokers
# that are gone.
others=()
trap 'pids+=("${others[@]}"); kill -KILL "${pids[@]}" 2>/dev/null || :; finish' EXIT

# start_mirror_maker SETTING...: what connect-mirror-maker.sh of the release runs, for clusters of one broker; does not wait. Sets
# mirror_maker, its pid. $work/mirror-maker.log has its warnings and errors.
start_mirror_maker() {
  printf '%s\n' "$@" {,checkpoints.topic.,heartbeats.topic.,offset-syncs.topic.,{offset,status,config}.storage.}replication.factor=1 \
    >"$work/mirror-maker.properties"
  java -Xms256M -Xmx2G "${KAFKA_JVM[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$mirror_maker_libraries/*" \
    org.apache.kafka.connect.mirror.MirrorMaker "$work/mirror-maker.properties" >"$work/mirror-maker.log" 2>&1 </dev/null &
  mirror_maker=$!
  others+=("$mirror_maker")
  disown "$mirror_maker"
}
