#!/usr/bin/env bash
# Packages the clients as docs/clients.md says, and lets a program that depends on each write and read a record: the Java client from a Maven
# repository of its own, the JavaScript client from the file of "npm pack", with TypeScript's check of its types.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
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

mkdir -p "$work/app/src/main/java/io/millrace/process"
cat >"$work/app/pom.xml" <<POM
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion><groupId>app</groupId><artifactId>app</artifactId><version>1</version>
  <properties><maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target><project.build.sourceEncoding>UTF-8</project.build.sourceEncoding></properties>
  <dependencies>
$(sed -n '/^```xml$/,/^```$/{/^```/!p}' docs/clients.md)
  </dependencies>
</project>
POM
sed 's/^final class ClientTour {/&\n  public static void main(String[] args) throws Exception { run(args[0], System.out); }/' \
  src/test/java/io/millrace/process/ClientTour.java >"$work/app/src/main/java/io/millrace/process/ClientTour.java"
maven -f "$work/app/pom.xml" package dependency:copy-dependencies -DincludeScope=runtime
echo "it needs: $(cd "$work/app/target/dependency" && printf '%s ' *.jar)"

in_java() {
  # shellcheck disable=SC2154
  java -cp "$work/app/target/classes:$work/app/target/dependency/*" io.millrace.process.ClientTour "$tcp" | tee "$work/said"
  grep -q '^ATL boarding$' "$work/said"
}

# The manual's program, with the package in place of the broker's address for it.
in_javascript() {
  npm pack --silent --pack-destination "$work" ./src/main/resources/io/millrace/javascript
  mkdir "$work/js" && cd "$work/js"
  npm install --silent --no-fund --no-audit "$work"/millrace-*.tgz typescript@5
  # shellcheck disable=SC2154
  sed -n '/^```js$/,/^```$/{/^```/!p}' "$root/docs/clients.md" | sed "s|'http://.*/millrace.js'|'millrace'|; s|127.0.0.1:8080|$http|; \$aexport {};" >app.mts
  npx tsc --strict --module nodenext --target es2022 app.mts
  timeout 20 node --experimental-websocket app.mjs >said || [[ $? -eq 124 ]] # It would go on.
  grep '^JFK boarding$' said
}

compat_start
scripts/millrace topic create flights -b "$tcp"
check 'a Java program with the dependency writes and reads a record' in_java
if node --experimental-websocket -e WebSocket 2>/dev/null; then
  check 'a TypeScript program with the package writes and reads a record' in_javascript
else
  echo 'not run: the JavaScript client, which needs Node 20.10 or later'
fi
compat_end
