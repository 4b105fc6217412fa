#!/usr/bin/env bash
# Checks everything. It runs "./mvnw test", and adds format, linters, static analysis, property and simulation tests, the jar, all other
# integration tests, clients that others wrote, three faults on a real cluster (as root on Linux, where network namespaces are allowed; else
# it says why not), and the seeds of each fuzzer. Ends with what could not run, the number of tests, and the exit code that goes with it.
# It needs a JDK. As root on Debian, it installs the other tools.
#
# A failure of the build, the format or a linter ends the check early. Each step has a log in target/. The check replaces the classes, the
# reports and the jar there, and leaves other files alone.
#
#   scripts/check.sh             about 17 minutes on two 2.0 GHz Xeon cores
#   scripts/check.sh --release   then upgrades, more clients, kills, packages, the manual and the production rehearsal: over an hour in all
#   scripts/check.sh --full      then every long run in scripts/full.d, with searches for new seeds and soak tests: half a day
#
# These two end with a table of their steps, and keep results and logs in .check. Add --resume to run only the steps that have not passed,
# or name the steps to run.
#
# Settings, as environment variables:
#   CHECK_ALL_FILES  with "yes", the formatter and the linters also read the files that the last release had; --release sets it
#   CHECK_SEED       the seed of the property tests (default 1; --full takes a random one)
#   FUZZ_SECONDS     how long each fuzzer also searches (default 0)
#   MAVEN_FLAGS      more arguments for Maven, for instance "--offline"
#   REQUIRE_TOOLS    with "yes", a missing tool is a failure, as in CI
#   RELEASED_JAR     the absolute path of the last release's jar, which is otherwise built from its commit
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
source scripts/lib/check.sh

begin_check "$@"
start_tests ./mvnw test
check_the_rest
