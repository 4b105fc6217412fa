#!/usr/bin/env bash
# Judges a time, a rate or a ratio of times that a long run has measured. Speed.java and speed.mjs call this script too.
#
#   scripts/lib/speed.sh WHAT MEASURED at-most|below|at-least|above LIMIT [UNIT]
#
# A slow machine misses limits although every record is right. So a miss only prints a line that begins with "missed speed: ", and the exit
# code is 0. It is 1 if the miss is by more than a factor of three, and with REQUIRE_SPEED=yes after any miss. A figure within its limit
# prints nothing.
set -euo pipefail

readonly FAILING_FACTOR=3 NUMBER='^-?[0-9]+([.][0-9]+)?([eE][-+]?[0-9]+)?$'

if ! [[ ${2:-} =~ $NUMBER && ${3:-} =~ ^(at-most|below|at-least|above)$ && ${4:-} =~ $NUMBER ]]; then
  echo "speed.sh: expected WHAT MEASURED at-most|below|at-least|above LIMIT [UNIT], with two numbers; got: $*" >&2
  exit 2
fi
if ! [[ ${REQUIRE_SPEED:-no} =~ ^(yes|no)$ ]]; then
  echo "speed.sh: REQUIRE_SPEED is '$REQUIRE_SPEED'; expected yes or no" >&2
  exit 2
fi

WHAT=$1 UNIT=${5:+ $5} LC_ALL=C awk -v measured="$2" -v relation="$3" -v limit="$4" -v failing=$FAILING_FACTOR -v binding="${REQUIRE_SPEED:-no}" '
  BEGIN {
    isCeiling = relation == "at-most" || relation == "below"
    larger = (isCeiling ? measured : limit) + 0
    smaller = (isCeiling ? limit : measured) + 0
    if (larger < smaller || (larger == smaller && relation ~ /^at-/)) exit 0
    fails = binding == "yes" || larger > failing * smaller
    sub(/-/, " ", relation)
    printf "%s: %s: %g%s, expected %s %g%s", fails ? "FAILED  speed" : "missed speed", ENVIRON["WHAT"], measured, ENVIRON["UNIT"], relation, limit, ENVIRON["UNIT"]
    if (smaller > 0) printf " (off by a factor of %.2f)", larger / smaller
    print ""
    exit fails
  }'
