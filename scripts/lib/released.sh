# shellcheck shell=bash
# The jar of a release, to be sourced after local-run.sh.

# require_release WHAT: sets RELEASED_JAR, unless it is given, by building the commit RELEASE. The jar is kept for later runs, and for
# 89-controllers.sh. Without that commit, the run ends as "not run".
require_release() {
  [[ -z ${RELEASED_JAR:-} ]] || return 0
  local sources=$PWD/target/released-$RELEASE
  RELEASED_JAR=$sources/target/millrace.jar
  [[ ! -f $sources/target/original-millrace.jar ]] || return 0 # It appears when the libraries have been added.
  git cat-file -e "$RELEASE^{commit}" 2>/dev/null || {
    echo "not run: $1 (needs that commit, or RELEASED_JAR)"
    # shellcheck disable=SC2034  # end_run reads it
    run_held=yes
    exit 0
  }
  mkdir -p "$sources"
  git -c core.autocrlf=false archive "$RELEASE" | tar x -C "$sources"
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -f "$sources/pom.xml" package -Pquick -DskipTests -Dspotless.check.skip=true
}
