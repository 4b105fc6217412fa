#!/usr/bin/env bash
# The configurations of docs/build/collecting-logs-and-metrics.md with Debian's rsyslog, syslog-ng and collectd, against a broker that demands authentication.
# Both shippers must deliver every line of a log, also those that are written while the broker restarts.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-28300}
source scripts/lib/local-run.sh
source scripts/lib/unpack.sh
if ! command -v apt-get >/dev/null; then
  echo 'not run: rsyslog, syslog-ng and collectd (needs Debian)'
  exit 0
fi
can_run 'rsyslog, syslog-ng and collectd' kcat || exit 0
require_run
readonly LINES_PER_STEP=2000 PASSWORD=change-this-password
programs=$NODES_DIR/programs
shippers=()
trap 'kill "${shippers[@]}" 2>/dev/null || :; wait "${shippers[@]}" 2>/dev/null || :; end_run' EXIT

unpack_packages "$programs" rsyslog rsyslog-kafka
unpack_packages "$programs" syslog-ng-core syslog-ng-mod-http
unpack_packages "$programs" collectd-core librdkafka1 libyajl2
library_path=$(libraries_in "$programs")

NODES_ALONE=yes
echo "$PASSWORD" >"$NODES_DIR/password"
SETTINGS=(security.mode=enforce "security.admin.password.file=$NODES_DIR/password")
start_nodes 1 1
cat >"$NODES_DIR/admin.properties" <<END
security.protocol=SASL_PLAINTEXT
sasl.mechanism=SCRAM-SHA-256
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="$PASSWORD";
END
as_admin() { scripts/millrace "$@" -b "127.0.0.1:$(node_port 1 tcp)" --login "$NODES_DIR/admin.properties"; }
as_admin topic create logs-rsyslog logs-syslog-ng metrics
as_admin user create ship --password-file "$NODES_DIR/password"
for topic in logs-rsyslog logs-syslog-ng metrics; do as_admin acl add ship write "$topic"; done

# configure NAME FIRST-LINE: the guide's file, with this run's ports and log file, and a topic of its own.
configure() {
  mkdir "$NODES_DIR/$1"
  {
    echo "$2"
    sed "s|:9092|:$(node_port 1 kafka)|; s|:8080|:$(node_port 1 http)|; s|/var/log/shop|$NODES_DIR|; s|\([\"/]logs\)\([\"/]\)|\1-$1\2|" \
      "docs/examples/collecting/$1.conf"
  } >"$NODES_DIR/$1.conf"
}

# ship NAME ARGUMENT...: starts an unpacked program.
ship() {
  LD_LIBRARY_PATH=$library_path "$programs/usr/sbin/$1" "${@:2}" >"$NODES_DIR/$1.out" 2>&1 &
  shippers+=($!)
}

# write_log STEP: lines with quotes, a backslash and a letter beyond ASCII.
write_log() { seq -f "step $1 line %.0f: \"Zürich\" C:\\shop" $LINES_PER_STEP >>"$NODES_DIR/app.log"; }

values() {
  kcat -b "127.0.0.1:$(node_port 1 kafka)" -C -t "$1" -o beginning -e -q -X security.protocol=sasl_plaintext \
    -X sasl.mechanisms=PLAIN -X sasl.username=admin -X "sasl.password=$PASSWORD"
}
has_log() { cmp -s <(values "logs-$1" | jq -r .message | sort -u) <(sort "$NODES_DIR/app.log"); }
has_load() { values metrics | jq -es 'any(.[][]; .plugin == "load")' >/dev/null; }

write_log 1
configure rsyslog "global(workDirectory=\"$NODES_DIR/rsyslog\")"
ship rsyslogd -n -f "$NODES_DIR/rsyslog.conf" -i NONE -M "$(dirname "$(find "$programs" -name omkafka.so)")"
configure syslog-ng '@version: current'
ship syslog-ng --foreground --stderr --no-caps --cfgfile "$NODES_DIR/syslog-ng.conf" --persist-file "$NODES_DIR/syslog-ng/persist" \
  --pidfile "$NODES_DIR/syslog-ng/pid" --control "$NODES_DIR/syslog-ng/control" --module-path "$(dirname "$(find "$programs" -name libhttp.so)")"
configure collectd "$(printf '%s\n' 'Hostname "web-1"' 'Interval 1' "BaseDir \"$NODES_DIR/collectd\"" \
  "PluginDir \"$programs/usr/lib/collectd\"" "TypesDB \"$programs/usr/share/collectd/types.db\"")"
ship collectd -f -C "$NODES_DIR/collectd.conf"
for name in rsyslog syslog-ng; do await_that 60 "$name has delivered $LINES_PER_STEP lines" has_log $name; done
await_that 60 'collectd has delivered the load' has_load

write_log 2
stop_node 1
write_log 3
start_nodes 1 1
for name in rsyslog syslog-ng; do
  await_that 90 "$name has delivered every line through a restart" has_log $name
  say "$name: $(values "logs-$name" | jq -s length) records for $((3 * LINES_PER_STEP)) lines"
done
run_held=yes
