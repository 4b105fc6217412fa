#!/usr/bin/env bash
# Builds the Java clients and the test broker from the compiled classes and target/millrace.jar, and installs them with the executions that
# "mvn -Pquick,client,test-broker install" runs.
#
#   scripts/check/client-artifacts.sh [REPOSITORY]   the Maven repository to install into (default: target/client-repository)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
repository=${1:-$PWD/target/client-repository}

fail() {
  echo "FAILED  $*"
  exit 1
}

# Unquoted on purpose: MAVEN_FLAGS is a list of words.
# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Pquick,client,test-broker -DlocalRepositoryPath="$repository" \
  antrun:run@{client,test-broker} shade:shade@client-shaded install:install-file@{client,client-shaded,test-broker} ||
  fail 'the Java clients and the test broker do not install'

version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
for artifact in millrace-client millrace-client-shaded millrace-test; do
  stem=$repository/io/millrace/$artifact/$version/$artifact-$version
  for file in "$stem"{.pom,.jar,-sources.jar,-javadoc.jar}; do
    [[ -s $file ]] || fail "$file was not installed"
  done
  if grep '[$]{' "$stem.pom"; then fail "the pom of $artifact names a property that pom.xml lacks"; fi
done

entries=$("${JAVA_HOME:+$JAVA_HOME/bin/}jar" tf target/client/shaded.jar)
grep -qx io/millrace/client/BlockingProducer.class <<<"$entries" || fail 'millrace-client-shaded lacks the client'
if grep -E '\.class$|^META-INF/services/.' <<<"$entries" | grep -vE '^(META-INF/services/)?io.millrace'; then
  fail "millrace-client-shaded has these files, which can clash with an application's"
fi
echo 'ok      the Java clients and the test broker install'
