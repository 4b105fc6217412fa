#!/bin/sh
# Runs the Maven that .mvn/wrapper/maven-wrapper.properties names. The first call downloads it, and needs only a JDK.
# If the download fails, an installed Maven runs instead.
# Environment: JAVA_HOME, MAVEN_ARGS, MAVEN_USER_HOME (~/.m2), MVNW_REPOURL (a mirror of Maven Central), HTTPS_PROXY.
set -eu
wrapper=$(dirname "$0")/.mvn/wrapper
property() { sed -n "s/^$1=//p" "$wrapper/maven-wrapper.properties"; }
sum=$(property distributionSha256Sum)
maven=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists/maven-$(printf %.12s "$sum")
[ -f "$maven/bin/mvn" ] || "${JAVA_HOME:+$JAVA_HOME/bin/}java" "$wrapper/InstallMaven.java" "$(property distributionUrl)" "$sum" "$maven" || {
  installed=$(command -v mvn || true)
  case $installed in
    # The second is this script under Maven's name.
    '' | */scripts/lib/wrapper/mvn)
      echo 'Set HTTPS_PROXY, name a mirror in MVNW_REPOURL, or install Maven.' >&2
      exit 1
      ;;
  esac
  echo "mvnw: using $installed instead" >&2
  exec "$installed" "$@"
}
exec sh "$maven/bin/mvn" "$@"
