#!/usr/bin/env bash
# Runs src/it/spring-boot-client outside the clone, as the executable jar of Spring Boot 3.5 and 4.0, with TLS and a log-in. The shaded client
# writes and reads with each compression. The plain client works where its libraries allow that, and else names the version that it needs.
#
#   scripts/full.d/91-spring-boot.sh [REPOSITORY [PART...]]   with this Maven repository, only these of: install shaded plain
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
export CLIENT=spring-boot
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh

# Set by lib.sh.
# shellcheck disable=SC2154
work=$scratch
repository=${1:-$PWD/target/compat/spring-boot-repository}
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
parts=${*:2}
parts=${parts:-install shaded plain}
[[ $parts != *install* ]] || scripts/check/client-artifacts.sh "$repository"
[[ $parts != install ]] || exit 0

# application BOOT ARTIFACT   builds and starts it, until the end of the check's subshell; sets port
application() {
  local copy=$work/$1-$2 deadline
  cp -r src/it/spring-boot-client "$copy"
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Dmaven.repo.local="$repository" -f "$copy/pom.xml" \
    -Dboot.version="$1" -Dmillrace.artifact="$2" -Dmillrace.version="$version" package
  java -jar "$copy/target/echo-1.jar" --server.address=127.0.0.1 --server.port=0 &>"$copy/log" &
  # shellcheck disable=SC2064  # with the values of now
  trap "grep -E -m 8 'Error|Exception' '$copy/log' || :; kill $!" EXIT
  deadline=$((SECONDS + 90))
  until port=$(grep -so 'Netty started on port [0-9]*' "$copy/log"); do
    [[ $SECONDS -lt $deadline ]] || { cat "$copy/log"; return 1; }
    sleep 0.2
  done
  port=${port##* }
}

# answers PATTERN TEXT SETTING...   the application's answer, when it echoes the text with these settings, matches the pattern
answers() {
  local each query=()
  for each in "text=$2" "${@:3}" tls.enabled=true "tls.trust.pem=$work/cert.pem" "$(grep '^sasl.jaas.config=' "$work/data/admin.properties")"; do
    query+=(--data-urlencode "$each")
  done
  curl -sSG --max-time 30 -o "$work/answer" "${query[@]}" "http://127.0.0.1:$port/"
  has "$1" "$work/answer"
}

# Set by compat_start.
# shellcheck disable=SC2154
shaded() {
  application "$1" millrace-client-shaded
  for type in none gzip snappy lz4 zstd; do
    answers "^$1 $type\$" "$1 $type" "bootstrap.servers=$tcp" "compression.type=$type"
  done
  answers '^websocket$' websocket "bootstrap.servers=$http" via=websocket
}

plain_with_old_netty() {
  application 3.5.16 millrace-client
  answers '^refused: .*Netty 4\.2.*millrace-client-shaded' plain "bootstrap.servers=$tcp"
}

plain_with_old_kafka() {
  application 4.0.0 millrace-client
  answers '^plain$' plain "bootstrap.servers=$tcp"
  for type in gzip snappy lz4 zstd; do
    answers '^refused: .*kafka-clients 4\.4.*millrace-client-shaded' plain "bootstrap.servers=$tcp" "compression.type=$type"
  done
}

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$work/key.pem" -out "$work/cert.pem"
compat_start --set security.mode=enforce --set tcp.tls.enable=true --set http.tls.enable=true \
  --set "tls.certificate.file=$work/cert.pem" --set "tls.key.file=$work/key.pem"
scripts/millrace topic create echoes --partitions 1 -b "$tcp" --property tls.enabled=true --property "tls.trust.pem=$work/cert.pem" \
  --property "$(grep '^sasl.jaas.config=' "$work/data/admin.properties")"
if [[ $parts == *shaded* ]]; then
  check 'the shaded client under Spring Boot 3.5' shaded 3.5.16
  check 'the shaded client under Spring Boot 4.0' shaded 4.0.0
fi
if [[ $parts == *plain* ]]; then
  check 'the plain client names Netty 4.2 under Spring Boot 3.5' plain_with_old_netty
  check 'the plain client works under Spring Boot 4.0, and names kafka-clients 4.4 for compression' plain_with_old_kafka
fi
compat_end
