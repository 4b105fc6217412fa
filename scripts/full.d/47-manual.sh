#!/usr/bin/env bash
# Follows the README and the tutorials in a copy of the clone: runs their commands and programs as they stand, compares the output, and
# uses their web pages in Chromium. The pages use the default ports, which have to be free.
#   scripts/full.d/47-manual.sh [PAGE...]
# Environment: MAVEN_REPOSITORY, into which the clients are installed (a temporary one); SKIP, a regular expression for whole commands
# to leave out, such as '.*test-broker install' if that repository has the clients already.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

[[ $# -gt 0 ]] || set -- README.md docs/start/{live-page,java-service,three-node-cluster,secure-cluster}.md
[[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: mvn -q -Pquick package'
can_run 'the README and the tutorials' chromium npm curl certutil:libnss3-tools || exit 0
for port in 3000 707{0,1,2} 808{0,1,2} 909{2,3,4} 70{8,9}0 7100 8090 81{0,1}0 91{0,1,2}2 78{0,1,2,3}{0,1}; do
  if (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then fail "the pages need port $port, which is taken"; fi
done

root=$PWD
work=$(mktemp -d)
clone=$work/millrace
trap '"$clone/scripts/quickstart.sh" --stop >/dev/null; rm -rf "$work"' EXIT
mkdir -p "$clone/target"
tar -cf - --exclude=./target --exclude=./.git --exclude='./millrace-*' --exclude=node_modules . | tar -xf - -C "$clone"
cp target/millrace.jar "$clone/target"
javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp target/millrace.jar -d "$work/classes" \
  scripts/full.d/programs/manual/FollowPage.java src/test/java/io/millrace/testing/BrowserPage.java

# The pages create and delete topics, so no setting of the user may lead them to another broker.
unset "${!MILLRACE_@}"
export XDG_CONFIG_HOME=$work/config
export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=${MAVEN_REPOSITORY:-$work/repository}"

cd "$clone"
result=0
for page in "$@"; do
  began=$SECONDS
  home=$(mktemp -d "$work/home.XXXXXX")
  # The README names the tests, which the check that runs this script has run.
  if java -XX:TieredStopAtLevel=1 -cp "$work/classes:$root/target/millrace.jar" FollowPage "$page" "$home" "\./mvnw test.*|${SKIP:-}"; then
    echo "ok      $page, in $((SECONDS - began)) s"
  else
    find "$home" -maxdepth 2 -name '*.log' -exec tail -n 20 {} +
    echo "FAILED  $page"
    scripts/quickstart.sh --stop >/dev/null
    result=1
  fi
done
exit "$result"
