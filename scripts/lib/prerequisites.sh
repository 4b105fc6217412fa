# shellcheck shell=bash
# Checks that Java and other tools are there, to be sourced by the other scripts. What is missing is installed
# where that is possible (as root, with apt), else the error says what to do.

# shellcheck source=scripts/lib/maven.sh
source "$(dirname "${BASH_SOURCE[0]}")/maven.sh"

readonly REQUIRED_JAVA=25

# fail MESSAGE: ends the script with an error.
fail() {
  echo "$(basename "$0"): $1" >&2
  exit 1
}

# try_install PACKAGE WHAT: installs a package with apt; says why not, and fails, where it cannot.
try_install() {
  local package=$1 what=$2
  if [[ $(id -u) -ne 0 ]] || ! command -v apt-get >/dev/null; then
    echo "$what was not found; install it and put it on the PATH (Debian, Ubuntu: apt-get install $package)" >&2
    return 1
  fi
  echo "$what was not found: installing $package"
  if ! apt-get update -qq ||
    ! DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$package" >/dev/null; then
    echo "apt-get could not install $package; install $what by hand" >&2
    return 1
  fi
}

# install_or_fail PACKAGE WHAT: installs a package with apt, or says that WHAT is needed and ends the script.
install_or_fail() {
  try_install "$1" "$2" || fail "$2 is needed"
}

# java_version: the major version of the JDK in use, or nothing.
java_version() {
  local javac=javac
  [[ -z ${JAVA_HOME:-} ]] || javac=$JAVA_HOME/bin/javac
  "$javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p' || true
}

# require_java: a JDK, at least REQUIRED_JAVA.
require_java() {
  local found
  found=$(java_version)
  if [[ -z $found ]]; then
    [[ -z ${JAVA_HOME:-} ]] || fail "JAVA_HOME is $JAVA_HOME, which holds no JDK; set it to a JDK $REQUIRED_JAVA or later, or unset it"
    install_or_fail "openjdk-$REQUIRED_JAVA-jdk-headless" "a JDK $REQUIRED_JAVA or later"
    found=$(java_version)
  fi
  [[ -n $found && $found -ge $REQUIRED_JAVA ]] ||
    fail "a JDK $REQUIRED_JAVA or later is needed, this is ${found:-none}; set JAVA_HOME to one"
}

# has_tool COMMAND PACKAGE: whether the command is there, after an attempt to install it. With REQUIRE_TOOLS=yes, a missing one ends the script.
has_tool() {
  if command -v "$1" >/dev/null || try_install "$2" "$1" >&2; then return 0; fi
  [[ ${REQUIRE_TOOLS:-no} != yes ]] || fail "$1 is needed, because REQUIRE_TOOLS is yes"
  return 1
}

# can_run WHAT COMMAND[:PACKAGE]...: whether these tools are there; else it says that WHAT is not run.
can_run() {
  local tool
  for tool in "${@:2}"; do
    has_tool "${tool%:*}" "${tool#*:}" || { echo "not run: $1 (needs ${tool%:*})" && return 1; }
  done
}

# offer_browser: Chromium, for the tests that look at pages; without it they are skipped.
offer_browser() {
  can_run 'the tests in a real browser' chromium || :
}
