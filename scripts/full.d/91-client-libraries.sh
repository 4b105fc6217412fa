#!/usr/bin/env bash
# Packages the clients as docs/build/http-api.md says, and lets a program that depends on each write and read a record: the Java client from a Maven
# repository of its own, the JavaScript client from the file of "npm pack", with TypeScript's check of its types.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
export CLIENT=client-libraries
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh

# Set by lib.sh.
# shellcheck disable=SC2154
work=$scratch
maven() {
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Dmaven.repo.local="$work/repository" "$@"
}

maven -Pquick,client install
find "$work/repository/io/millrace" -name '*.jar' -printf '%f, %s bytes\n' | sort

# first_block LANGUAGE   of the guide to the Java client
first_block() { awk -v fence='```' -v language="$1" 'inside && $0 == fence { exit } inside; $0 == fence language { inside = 1 }' docs/build/java-client.md; }

# With the plain artifact: 91-spring-boot.sh runs the shaded one.
mkdir -p "$work/app/src/main/java"
first_block xml | sed 's/millrace-client-shaded/millrace-client/' >"$work/app/pom.xml"
first_block java >"$work/app/src/main/java/Hello.java"
maven -f "$work/app/pom.xml" package dependency:copy-dependencies -DincludeScope=runtime
echo "it needs: $(cd "$work/app/target/dependency" && printf '%s ' *.jar)"

in_java() {
  # shellcheck disable=SC2154
  java -cp "$work/app/target/classes:$work/app/target/dependency/*" Hello "$tcp" | tee "$work/said"
  grep -q '^ATL boarding$' "$work/said"
}

# The same program with the shaded artifact, as a module, started by the guide's command.
in_java_module() {
  local command
  command=$(grep '^java --module-path' docs/build/java-client.md)
  mkdir -p "$work/module/src/main/java/hello"
  first_block xml >"$work/module/pom.xml"
  { echo 'package hello;' && first_block java; } >"$work/module/src/main/java/hello/Hello.java"
  echo 'module hello { requires io.millrace.client; }' >"$work/module/src/main/java/module-info.java"
  maven -f "$work/module/pom.xml" dependency:copy-dependencies -DincludeScope=runtime
  javac --module-path "$work/module/target/dependency" -d "$work/module/target/classes" "$work"/module/src/main/java/{module-info,hello/Hello}.java
  (cd "$work/module" && bash -c "${command/127.0.0.1:7070/$tcp}") | tee "$work/said"
  grep -q '^ATL boarding$' "$work/said"
}

# The manual's program, with the package in place of the broker's address for it.
in_javascript() {
  npm pack --silent --pack-destination "$work" ./src/main/resources/io/millrace/javascript
  mkdir "$work/js" && cd "$work/js"
  npm install --silent --no-fund --no-audit "$work"/millrace-*.tgz typescript@7
  # shellcheck disable=SC2154
  sed -n '/^```js$/,/^```$/{/^```/!p}' "$root/docs/build/http-api.md" | sed "s|'http://.*/millrace.js'|'millrace'|; s|127.0.0.1:8080|$http|; \$aexport {};" >app.mts
  npx tsc --strict --module nodenext --target esnext app.mts
  timeout 20 node app.mjs >said || [[ $? -eq 124 ]] # It would go on.
  grep '^JFK boarding$' said
}

compat_start
scripts/millrace topic create flights notices -b "$tcp"
check 'a Java program with the dependency writes and reads a record' in_java
check 'a Java module writes and reads a record' in_java_module
if has_node; then
  check 'a TypeScript program with the package writes and reads a record' in_javascript
else
  echo 'not run: the JavaScript client, which needs Node 26 or later'
fi
compat_end
