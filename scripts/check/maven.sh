#!/usr/bin/env bash
# The calls of Maven in "check.sh --short", "--release" and "--full".
#
#   scripts/check/maven.sh build                builds the jar and the tests, if their sources have changed since this or check.sh did
#   scripts/check/maven.sh long-tests           runs the unit and integration tests with @LongRun, and all seeds, tries and releases
#   scripts/check/maven.sh long-simulations     runs the simulations with @LongRun that no script of full.d names
#   scripts/check/maven.sh newer-dependencies   lists the direct dependencies that have a newer release, which is no failure
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh

# shellcheck disable=SC2086  # MAVEN_FLAGS is a list of words.
maven() { mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} "$@"; }

# classes_with PATTERN GREP-ARGUMENT...
classes_with() { grep -rlE "$@" | sed 's|.*/||; s|\.java$||'; }

long_classes() { classes_with '^ *@LongRun' --include='*Test.java' src/test/java; }

# run_classes MAVEN-ARGUMENT...: those on standard input. The step has a time limit of its own.
run_classes() {
  maven surefire:test@default-test -Dtest="$(paste -sd, -)" -Dtest.timeout.seconds=28800 -Djunit.jupiter.execution.timeout.default=8h \
    -Djunit.jupiter.execution.timeout.test.method.default=8h "$@"
}

# long_tests: what the usual check leaves out. Tests that start processes run one at a time, and three of them have scripts in full.d.
long_tests() {
  local code=0 options=(-Dunit.jvm.arguments=-XX:TieredStopAtLevel=1)
  long_classes | grep -v SimulationTest | run_classes || code=1
  classes_with 'Seeds\.sample\(|Released\.sample\(|^ *@Property' --include='*Test.java' --include='*IT.java' src/test/java |
    run_classes "${options[@]}" -Dmillrace.seeds.factor=1 -DexcludedGroups=long || code=1
  classes_with '^ *@LongRun' --include='*IT.java' --exclude-dir=process src/test/java | run_classes "${options[@]}" -Dgroups=long || code=1
  classes_with '^ *@LongRun' --include='*IT.java' src/test/java/io/millrace/process | grep -vxE 'ClusterIT|ErasureClusterIT|KillRestartIT' |
    run_classes "${options[@]}" -Dgroups=long -Dtest.forks=1 || code=1
  return "$code"
}

case ${1:-} in
  build)
    if [[ ! -f target/millrace.jar || ! -f target/built || -n $(find src docs conf ./*.md pom.xml -name target -prune -o -newer target/built -print -quit) ]]; then
      maven --quiet -DskipTests package dependency:copy@s3proxy
      touch target/built
    fi
    ;;
  long-tests) long_tests ;;
  long-simulations) long_classes | grep SimulationTest | grep -vxFf <(grep -ohE '[A-Za-z]+SimulationTest' scripts/full.d/*.sh) | run_classes ;;
  newer-dependencies)
    maven org.codehaus.mojo:versions-maven-plugin:2.21.0:display-dependency-updates -DprocessDependencyManagement=false \
      -Dmaven.version.ignore='(?i).*[-.](alpha|beta|rc|cr|m)[-.]?[0-9]*.*' | sed -n 's/^\[INFO\] *\(.* -> .*\)/\1/p' ||
      echo "not run: the search for newer dependencies (needs Maven's registry)"
    ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' scripts/check/maven.sh && exit 2 ;;
esac
