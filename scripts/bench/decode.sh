#!/usr/bin/env bash
# Counts how many values a broker decodes by their schema for WebSocket consumers that all read the end of a partition. It counts and does not
# time, so other programs may run meanwhile. Needs target/millrace.jar.
#
#   scripts/bench/decode.sh [CONSUMERS...]      by default 1 10 100
#
# Environment: RECORDS (200)   LOOPS (2: event loops of the broker, on which the consumers are spread)
set -euo pipefail
case ${1:-} in -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; exit 0 ;; esac
CLIENT=decode
# shellcheck source=scripts/compat/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../compat/lib.sh"

compat_start --set event.loops="${LOOPS:-2}"
javac -nowarn -cp "$root/target/millrace.jar" -d "$scratch/classes" "$root/scripts/bench/programs/DecodedConsumers.java"
counts=("$@")
[ $# -gt 0 ] || counts=(1 10 100)
java -Xmx256m -cp "$scratch/classes:$root/target/millrace.jar" DecodedConsumers "$http" "${RECORDS:-200}" "${counts[@]}"
