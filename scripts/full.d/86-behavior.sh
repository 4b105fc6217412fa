#!/usr/bin/env bash
# Runs the same programs against the last release and this build, and compares what they saw. They use that release's Java and
# JavaScript clients, URLs, HTTP and kcat. Java's group members also run with the client of their node's jar.
# Each difference must be listed in src/test/resources/behavior/intended.json.
#
# Environment: RELEASE, the commit of another release; RELEASED_JAR, its jar (built from the commit if this is not set);
# CURRENT_JAR, a jar in place of this build; BASE_PORT (25100).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-25100}
source scripts/lib/local-run.sh
source scripts/lib/changes.sh
source scripts/lib/released.sh

readonly RELEASE=${RELEASE:-$LAST_RELEASE} PROGRAMS=src/test/resources/behavior
readonly WHAT="the comparison with $RELEASE"
export NODES_ALONE=yes MILLRACE_JAVA_OPTS='-XX:TieredStopAtLevel=1 -Xmx512m'

# Nodes 1 and 2 run the release, and 3 and 4 this build. The even ones demand authentication.
node_settings() {
  (($1 % 2)) || printf '%s\n' security.mode=enforce 'super.users=User:admin;User:ann' "sasl.oauthbearer.jwks.endpoint.url=file:$NODES_DIR/jwks.json" \
    sasl.oauthbearer.expected.issuer=https://login.example.org sasl.oauthbearer.expected.audience=millrace
}

# observe I J JAR: what the programs see of an open node and a secured one, which run that jar.
observe() {
  node --no-warnings $PROGRAMS/observe.mjs "$NODES_DIR" "$RELEASED_JAR" "$3" \
    "$(node_port "$1" tcp)" "$(node_port "$2" tcp)" "$(node_data "$2")/admin.properties"
}

can_run "$WHAT" node kcat curl || { rmdir "$NODES_DIR" && exit; }
if [[ -n ${CURRENT_JAR:-} ]]; then trap end_run EXIT; else require_run; fi
require_release "$WHAT"
CURRENT_JAR=${CURRENT_JAR:-$PWD/target/millrace.jar}
node $PROGRAMS/issuer.mjs "$NODES_DIR"
for i in 1 2; do MILLRACE_JAR=$RELEASED_JAR start_node "$i" 1; done
for i in 3 4; do MILLRACE_JAR=$CURRENT_JAR start_node "$i" 1; done
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$RELEASED_JAR" -d "$NODES_DIR/classes" src/test/java/io/millrace/server/Released{Programs,Members}.java
for i in 1 2 3 4; do await_node "$i" 90; done
curl -fsS "http://$(addresses http 1)/millrace.js" >"$NODES_DIR/millrace.mjs"

observe 1 2 "$RELEASED_JAR" >"$NODES_DIR/released.json" &
observe 3 4 "$CURRENT_JAR" >"$NODES_DIR/current.json"
wait $!
node $PROGRAMS/compare.mjs "$RELEASE" "$NODES_DIR/released.json" "$NODES_DIR/current.json"
say "programs see what they saw with $RELEASE, apart from the announced differences"
run_held=yes
