#!/usr/bin/env bash
# The Debezium recipe of docs/build/integrations.md, with Debian's PostgreSQL and Kafka Connect. Its lookup must follow a row through the snapshot,
# an update and a deletion. All runs in namespaces that end with the script, so the recipe keeps its ports. It needs root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export CLIENT=debezium
readonly DEBEZIUM=3.7.1.Final CONNECT=4.3.1
plugin=$PWD/target/compat/debezium-$DEBEZIUM
worker=$PWD/target/compat/connect-runtime-$CONNECT
postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)

if [[ ${1:-} != --inside ]]; then
  source scripts/lib/prerequisites.sh
  source scripts/compat/lib.sh
  not_run() { echo "not run: Debezium (needs $1)" && exit 0; }
  unshare --net true 2>/dev/null || not_run 'root on Linux'
  # Debian's package would start a server, so it is not installed unasked.
  [[ -x $postgres/initdb ]] || not_run postgresql
  can_run Debezium jq curl ip:iproute2 || exit 0
  maven_libraries "$plugin" "io.debezium:debezium-connector-postgres:$DEBEZIUM"
  maven_libraries "$worker" "org.apache.kafka:connect-runtime:$CONNECT" org.slf4j:slf4j-simple:1.7.36
  unshare --net --pid --mount-proc --kill-child scripts/full.d/51-debezium.sh --inside
  exit
fi

source scripts/lib/local-run.sh
trap end_run EXIT
trap 'exit 130' INT TERM HUP
PATH=$PWD/scripts:$postgres:$PATH
recipe=$(sed -n '/^## Change data capture/,/^## Exactly/p' docs/build/integrations.md)
cd "$NODES_DIR"
ip link set lo up

# block LANGUAGE: the recipe's code in that language.
block() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`/!p}" <<<"$recipe"; }
as_postgres() { runuser -u postgres -- "$@"; }
sql() { psql --quiet --no-psqlrc -v ON_ERROR_STOP=1 -h "$PWD/database" -U postgres "$@"; }
node_port() { case $2 in tcp) echo 7070 ;; http) echo 8080 ;; kafka) echo 9092 ;; esac; }

# lookup_has FILTER: whether a jq filter holds of the HTTP lookup of row 5.
lookup_has() {
  if grep -m 1 -A 5 ' ERROR ' connect.log >&2; then fail 'Kafka Connect has logged an error'; fi
  [[ $(curl -sg --noproxy '*' 'http://127.0.0.1:8080/v1/topics/shop.public.customers/keys/%7B%22id%22:5%7D' | jq "$1") == true ]]
}

# expect_name NAME: the recipe's command prints the row with this name, and without a schema.
expect_name() {
  local printed
  await_that 90 "row 5 has the name $1" lookup_has "tostring | contains(\"$1\")"
  printed=$(bash -c "$(block sh)")
  [[ $(cut -f 3 <<<"$printed" | jq -r .after.name) == "$1" ]] || fail "the lookup prints $printed"
  say "the lookup prints ${#printed} characters"
}

chmod o+x .
install -d -o postgres database
as_postgres initdb --no-sync --auth-local=trust --auth-host=scram-sha-256 -D database >initdb.log
as_postgres pg_ctl start --silent -D database -l database/log -o "-c wal_level=logical -k $PWD/database"
trap 'as_postgres pg_ctl stop --silent -m immediate -D database; end_run' EXIT
sql -c 'CREATE DATABASE shop'
sql shop -c "CREATE TABLE customers (id int PRIMARY KEY, name text, city text); INSERT INTO customers VALUES (5, 'Annabel', 'Oslo')"
block sql | sql shop

NODES_ALONE=yes
start_nodes 1 1
mkdir plugins
ln -s "$plugin" plugins/debezium
block properties >connector.properties
# The converters are those of Kafka's sample configuration.
printf '%s\n' bootstrap.servers=localhost:9092 {key,value}.converter=org.apache.kafka.connect.json.JsonConverter listeners=http://localhost:8083 \
  "plugin.path=$PWD/plugins" plugin.discovery=service_load offset.storage.file.filename=offsets >worker.properties
touch connect.log
java -Xmx256m -XX:TieredStopAtLevel=1 -cp "$worker/*" org.apache.kafka.connect.cli.ConnectStandalone worker.properties connector.properties \
  >connect.log 2>&1 &

expect_name Annabel
sql shop -c "UPDATE customers SET name = 'Beatrix'"
expect_name Beatrix
sql shop -c 'DELETE FROM customers'
await_that 30 'row 5 is deleted' lookup_has '.error.name == "NOT_FOUND"'
run_held=yes
