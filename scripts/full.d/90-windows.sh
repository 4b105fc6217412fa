#!/usr/bin/env bash
# The smoke test and millrace.cmd, with conda-forge's JDK for Windows under Debian's Wine.
#
#   scripts/full.d/90-windows.sh   WINDOWS_HOME (target/windows) keeps the JDK and Wine's files
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/prerequisites.sh
[[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: ./mvnw -q -Pquick package'
readonly WINE=/usr/lib/wine/wine64 SERVER=/usr/lib/wine/wineserver64
can_run 'the smoke test under Wine' wine "$WINE:wine64" || exit 0
home=$(realpath -m "${WINDOWS_HOME:-target/windows}")
# Under Wine 8, Java crashes when it lists the network interfaces.
[[ $("$WINE" --version) != wine-[0-8].* ]] || { echo 'not run: the smoke test under Wine (needs Wine 9 or later)' && exit 0; }
jdk=$home/jdk25/Library/lib/jvm
if [[ ! -d $jdk ]]; then
  command -v micromamba >/dev/null || { echo 'not run: the smoke test under Wine (needs micromamba)' && exit 0; }
  micromamba create -q -y -p "$home/jdk25" -c conda-forge --platform win-64 --no-deps openjdk=25
fi

# Without .NET and the browser engine, which Wine would download.
export WINEPREFIX=$home/wine WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=' LC_ALL=C.UTF-8
unset DISPLAY MILLRACE_JAR
trap '"$SERVER" -k || :' EXIT
if [[ ! -e $home/ready ]]; then
  "$WINE" wineboot --init
  "$WINE" winecfg -v win10
  "$SERVER" -w
  touch "$home/ready"
fi

# Java would warn on standard output that Wine has no processor groups.
options=(-XX:-PrintWarnings -XX:TieredStopAtLevel=1)
JAVA_HOME=Z:${jdk//\//\\} MILLRACE_JAVA_OPTS=${options[*]} \
  "$WINE" "$jdk/bin/java.exe" "${options[@]}" -cp target/millrace.jar src/test/java/io/millrace/process/Smoke.java </dev/null
