#!/usr/bin/env bash
# Log-ins of Kafka's clients by each mechanism, over plain text and TLS: with the right password or token, a wrong password, an
# unknown user and an expired token.   scripts/compat/log-in/run.sh [VERSION of kafka-clients…]
set -euo pipefail
CLIENT=log-in
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
[ $# -gt 0 ] || set -- 3.7.2 4.4.0
kafkajs_modules
cp "$here/log-in.cjs" "$modules/"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost \
  -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout "$scratch/server.key" -out "$scratch/server.pem" 2>"$scratch/openssl.log"
coproc ISSUER { exec node "$here/issuer.cjs" "$scratch/jwks.json"; }
{ read -r token; read -r expired; read -r endpoint; } <&"${ISSUER[0]}"
tokens=(--set "sasl.oauthbearer.jwks.endpoint.url=file://$scratch/jwks.json" --set sasl.oauthbearer.expected.issuer=https://issuer.test
  --set sasl.oauthbearer.expected.audience=millrace)

# newer_librdkafka   has kcat use librdkafka 2.6.1 or later, which logs in by SCRAM and gets tokens itself: Debian's is older, conda-forge's is not.
newer_librdkafka() {
  local version into=$root/target/compat/librdkafka
  if command -v micromamba >/dev/null && [ ! -e "$into/lib/librdkafka.so.1" ]; then
    micromamba create --yes --quiet --prefix "$into" --channel conda-forge librdkafka >"$scratch/micromamba.log" 2>&1 || tail -n 3 "$scratch/micromamba.log"
  fi
  [ ! -e "$into/lib/librdkafka.so.1" ] || library=$into/lib
  version=$(LD_LIBRARY_PATH=$library kcat -V | sed -n 's/.*librdkafka \([0-9.]*\).*/\1/p')
  [ "$(printf '%s\n' 2.6.1 "$version" | sort -V | head -n 1)" = 2.6.1 ] && return
  echo "not run: kcat by SCRAM and with tokens of an issuer (librdkafka $version is too old: install 2.6.1 or later, or micromamba to get one here)"
  return 1
}
library=
newer=
if newer_librdkafka; then newer=yes; fi

# kcat_says TEXT OPTION…   whether kcat prints this when it asks for metadata
kcat_says() {
  local text=$1 said
  shift
  said=$(LD_LIBRARY_PATH=$library timeout 60 kcat -b "$bootstrap" -L -m 10 -X "security.protocol=$protocol" -X "ssl.ca.location=$scratch/server.pem" "$@" 2>&1) || :
  grep -q -- "$text" <<<"$said" || { echo "$said"; return 1; }
}

for protocol in SASL_PLAINTEXT SASL_SSL; do
  bootstrap=
  ca=
  tls=()
  if [ "$protocol" = SASL_SSL ]; then
    ca=$scratch/server.pem
    tls=(--set kafka.tls.enable=true --set "tls.certificate.file=$scratch/server.pem" --set "tls.key.file=$scratch/server.key")
  fi
  compat_start "${tokens[@]}" "${tls[@]}"
  [ -n "$ca" ] || MILLRACE_NEW_PASSWORD=secret "$root/scripts/millrace" user create ann -b "$tcp"
  for version in "$@"; do
    libraries=$root/target/compat/kafka-clients-$version
    maven_libraries "$libraries" "org.apache.kafka:kafka-clients:$version" org.slf4j:slf4j-nop:1.7.36
    mkdir -p "$libraries/classes"
    javac -nowarn -cp "$libraries/*" -d "$libraries/classes" "$here/LogIn.java" 2>"$scratch/javac.log" \
      || compat_fail "LogIn.java does not compile with $version: $(cat "$scratch/javac.log")"
    CLIENT=kafka-clients-$version
    run_java_checks 120 -cp "$libraries/classes:$libraries/*" LogIn "$bootstrap" "$protocol" "$scratch/server.pem" "$token" "$expired"
  done
  CLIENT=log-in
  for mechanism in PLAIN ${newer:+SCRAM-SHA-256 SCRAM-SHA-512}; do
    start_check "kcat: $mechanism with $protocol" kcat_says '1 brokers' -X "sasl.mechanisms=$mechanism" -X sasl.username=ann -X sasl.password=secret
    start_check "kcat: $mechanism with $protocol, wrong password" \
      kcat_says 'wrong user name or password' -X "sasl.mechanisms=$mechanism" -X sasl.username=ann -X sasl.password=guess
    start_check "kcat: $mechanism with $protocol, unknown user" \
      kcat_says 'wrong user name or password' -X "sasl.mechanisms=$mechanism" -X sasl.username=nobody -X sasl.password=secret
  done
  if [ -n "$newer" ]; then
    tokens_of=(-X sasl.mechanisms=OAUTHBEARER -X sasl.oauthbearer.method=oidc -X sasl.oauthbearer.client.id=ann -X sasl.oauthbearer.client.secret=secret)
    start_check "kcat: OAUTHBEARER with $protocol" kcat_says '1 brokers' "${tokens_of[@]}" -X "sasl.oauthbearer.token.endpoint.url=$endpoint/right"
    # An expired token librdkafka does not even send.
    start_check "kcat: OAUTHBEARER with $protocol, token for others" \
      kcat_says 'the token is for another audience' "${tokens_of[@]}" -X "sasl.oauthbearer.token.endpoint.url=$endpoint/other"
  fi
  # Without the right issuer, the token would be refused before its signature is checked.
  start_check "kcat: OAUTHBEARER with $protocol, unsigned token" \
    kcat_says 'not a JWT that its issuer has signed' \
    -X sasl.mechanisms=OAUTHBEARER -X enable.sasl.oauthbearer.unsecure.jwt=true \
    -X 'sasl.oauthbearer.config=principalClaimName=iss principal=https://issuer.test'
  for mechanism in scram-sha-256 scram-sha-512 plain; do
    start_check "KafkaJS: $mechanism with $protocol" \
      timeout 60 node "$modules/log-in.cjs" "$bootstrap" "$ca" "$mechanism" ann:secret ann:guess nobody:secret
  done
  start_check "KafkaJS: oauthbearer with $protocol" timeout 60 node "$modules/log-in.cjs" "$bootstrap" "$ca" oauthbearer "$token" "$expired"
  await_checks
  kill "$broker"
  wait "$broker" || :
done
CLIENT=log-in
compat_end
