#!/usr/bin/env bash
# Checks everything. It runs "./mvnw test", and adds format, linters, static analysis, property and simulation tests, the jar, all other
# integration tests, clients that others wrote, three faults on a real cluster (as root on Linux, where network namespaces are allowed; else
# it says why not), and the seeds of each fuzzer. Ends with what could not run, the number of tests, and the exit code that goes with it.
# It needs a JDK. As root on Debian, it installs the other tools.
#
# A failure of the build, the format or a linter ends the check early. Each step has a log in target/. The check replaces the classes, the
# reports and the jar there, and leaves other files alone.
#
#   scripts/check.sh             the check that CI runs; docs/internals/checks.md says how long it takes
#   scripts/check.sh --short     instead, the short form of every long run in scripts/full.d: some hours
#   scripts/check.sh --release   the check, then upgrades, more clients, kills, packages, the manual and the production rehearsal: over an hour in all
#   scripts/check.sh --full      the check, then every long run at full size, with searches for new seeds and soak tests: half a day
#
# These three end with a table of their steps, and keep results and logs in .check. They continue where an earlier call on the same commit
# has stopped. Add --resume to keep the passed steps of other commits too, or --restart to run all again, or name the steps to run.
#
# Settings, as environment variables:
#   CHECK_ALL_FILES  with "yes", the formatter and the linters also read the files that the last release had; --release sets it
#   CHECK_SEED       the seed of the property tests (default 1; --full takes a random one)
#   CHECK_SHARD      a part of the runs of --short, such as 2/4
#   FUZZ_SECONDS     how long each fuzzer also searches (default 0)
#   MAVEN_FLAGS      more arguments for Maven, for instance "--offline"
#   REQUIRE_SPEED    with "yes", a long run fails if it misses a limit on speed; for a quiet machine
#   REQUIRE_TOOLS    with "yes", a missing tool is a failure, as in CI
#   RELEASED_JAR     the absolute path of the last release's jar, which is otherwise built from its commit
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
source scripts/lib/check.sh

begin_check "$@"
start_tests ./mvnw test
check_the_rest
