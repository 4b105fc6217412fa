#!/usr/bin/env bash
# Links to an Apache Kafka that demands TLS, log-ins and ACLs, with only the rights that the manual names: a wrong password and its
# correction, SCRAM, a client certificate, copy-acls, the schemas of another registry, and the rate limit.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
BASE_PORT=${BASE_PORT:-29100}
source scripts/lib/link-run.sh
require_link_run
command -v openssl >/dev/null || install_or_fail openssl OpenSSL
readonly RATE_BYTES=1000000 BULK_SECONDS=12
files=$NODES_DIR/links
kafka=$(kafka_address 1)
with_password=$(kafka_address 1 2)
with_certificate=$(kafka_address 1 3)
here=$(addresses kafka 1)

# PLAINTEXT is the script's own way in.
kafka_settings() {
  cat <<END
listeners=PLAINTEXT://$kafka,CONTROLLER://$(kafka_address 1 1),SASL_SSL://$with_password,SSL://$with_certificate
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
ssl.keystore.type=PEM
ssl.keystore.location=$files/broker.pem
ssl.truststore.type=PEM
ssl.truststore.location=$files/ca.crt
ssl.client.auth=required
ssl.principal.mapping.rules=RULE:^CN=(.*)\$/\$1/
END
}

# certify NAME OPTION...: NAME.pem gets a key and its certificate.
certify() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" -keyout "$files/$1.key" -out "$files/$1.crt" \
    "${@:2}" 2>>"$NODES_DIR/openssl.log"
  cat "$files/$1.key" "$files/$1.crt" >"$files/$1.pem"
}

# client_file NAME PROTOCOL AUTHORITY SETTING...
client_file() { printf '%s\n' "security.protocol=$2" ssl.truststore.type=PEM "ssl.truststore.location=$files/$3.crt" "${@:4}" >"$files/$1"; }

password_file() {
  client_file password SASL_SSL ca sasl.mechanism=SCRAM-SHA-512 \
    "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"link\" password=\"$1\";"
}

allow() { kafka_tool AclCommand --add --allow-principal "User:$1" "${@:2}"; }

# registry PATH OPTION...: the answer of the registry here.
registry() { ask 1 "/registry$1" -H 'Content-Type: application/vnd.schemaregistry.v1+json' "${@:2}"; }
registry_says() { registry "$1" "${@:3}" | jq -e "$2" >/dev/null; }

mkdir "$files"
certify ca
certify stranger
certify broker -CA "$files/ca.crt" -CAkey "$files/ca.key" -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE
certify link -CA "$files/ca.crt" -CAkey "$files/ca.key" -addext basicConstraints=CA:FALSE
start_kafka 1 --add-scram 'SCRAM-SHA-512=[name=link,password=right-horse]'
SETTINGS+=("link.config.dir=$files")
NODES_ALONE=yes start_nodes 1 1
await_that 120 "Kafka $KAFKA serves" kafka_says 1 '.brokers | length == 1'
for topic in orders bulk; do kafka_tool TopicCommand --create --topic $topic --partitions 3; done
kafka_tool TopicCommand --create --topic _schemas --config cleanup.policy=compact
allow link --operation Read --operation DescribeConfigs --topic orders --topic bulk --topic _schemas
allow link --operation Describe --group '*'
allow ann --consumer --topic orders --group billing
allow bob --consumer --topic other --group others
seq 100 | kcat -b "$kafka" -P -t orders
timeout 60 kcat -b "$kafka" -G billing -X auto.offset.reset=earliest -e -q orders >/dev/null
kcat -b "$kafka" -P -t _schemas -K '|' -Z <<'END'
{"keytype":"NOOP","magic":0}|
{"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1}|{"subject":"orders-value","version":1,"id":41,"schema":"\"long\"","deleted":false}
END

password_file wrong-horse
expect_failure 'cannot log in at .*invalid credentials' millrace_at 1 link create old --from "$with_password" --topics orders --client-config password
password_file right-horse
await_that 60 'with the password corrected, the orders arrive by SCRAM' has_records "$here" orders "$(records "$kafka" orders)"
await_that 60 'the group has arrived' link_says 1 old '.groups == 1 and .cause == ""'

expect_failure CLUSTER_AUTHORIZATION_FAILED millrace_at 1 link copy-acls old
allow link --operation Describe --cluster
run_and_say millrace_at 1 link copy-acls old
acls=$(millrace_at 1 acl list)
[[ $(grep -c ann <<<"$acls") -eq 3 && $acls != *bob* ]] || fail "expected the three ACLs of ann and none of bob, got: $acls"

await_that 60 'the registry here serves schema 41' registry_says /schemas/ids/41 '.schema == "\"long\""'
registration=(-d '{"schema":"\"string\""}')
registry_says /subjects/names-value/versions 'has("error_code")' "${registration[@]}" || fail 'a schema was registered in a mirror'
say "refused: $(registry /subjects/names-value/versions "${registration[@]}")"
run_and_say millrace_at 1 link promote old --timeout 60
await_that 60 'the next schema gets id 42' registry_says /subjects/names-value/versions '.id == 42' "${registration[@]}"

head -c $((RATE_BYTES * BULK_SECONDS * 3 / 4)) /dev/urandom | base64 -w 1000 | kcat -b "$kafka" -P -t bulk -X batch.size=100000
create_bulk=(millrace_at 1 link create bulk --from "$with_certificate" --topics bulk --set schemas=false --rate "$RATE_BYTES")
client_file certificate SSL stranger ssl.keystore.type=PEM "ssl.keystore.location=$files/link.pem"
expect_failure 'cannot log in at .*SSL handshake failed' "${create_bulk[@]}" --client-config certificate
client_file certificate SSL ca ssl.keystore.type=PEM "ssl.keystore.location=$files/link.pem"
await_that 60 'with a certificate, the link reaches its rate limit' link_says 1 bulk 'any(.mirrors[].partitions[]; .cause == "rate_limit")'
copied_bytes() { cat "$(node_data 1)"/bulk-*/*.log | wc -c; }
began_ms=$(date +%s%3N)
began_bytes=$(copied_bytes)
await_that 60 'it has copied all' link_says 1 bulk '.lag == 0'
measured=$((($(copied_bytes) - began_bytes) * 1000 / ($(date +%s%3N) - began_ms)))
say "$measured bytes a second, at a limit of $RATE_BYTES"
[[ $measured -le $((RATE_BYTES * 5 / 4)) ]] || fail 'that is more than a quarter above it'
scripts/lib/speed.sh "the link's rate" "$measured" at-least $((RATE_BYTES * 3 / 4)) bytes/s
has_records "$here" bulk "$(records "$kafka" bulk)" || fail 'the copy of bulk differs'

! grep -r -a -l -e -horse "$NODES_DIR/1.log" "$(node_data 1)" || fail 'these files hold a password'
run_held=yes
