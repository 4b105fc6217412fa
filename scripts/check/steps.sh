#!/usr/bin/env bash
# Prints the steps of "check.sh --release" or "check.sh --full", for run-steps.sh.
#
#   scripts/check/steps.sh release|full
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/changes.sh

# step NAME LIMIT-IN-MINUTES COMMAND...
step() { echo "$1 $(($2 * 60)) scripts/check/maven.sh build && ${*:3}"; }

# long_run SCRIPT LIMIT-IN-MINUTES VARIABLE=VALUE...
long_run() { step "$1" "$2" "${@:3}" "scripts/full.d/$1.sh"; }

# client FOLDER ARGUMENT...
client() { step "$1" 10 scripts/compat/run.sh only "$@"; }

# usual: check.sh comes first, since it builds from scratch.
usual() {
  echo check $((45 * 60)) CHECK_ALL_FILES=yes scripts/check.sh
  step long-tests 60 scripts/check/maven.sh long-tests
}

release() {
  usual
  long_run 99-rehearsal 35
  long_run 86-upgrade 15 RELEASE=$LAST_RELEASE
  long_run 86-behavior 10
  long_run 84-full-disks 10
  long_run 80-split 15
  long_run 70-cluster-kills 10 FULL_CLUSTER_KILLS=8 FULL_CLUSTER_SECONDS=0
  long_run 30-kills 10 FULL_KILLS=10 FULL_KILLS_SEED=2
  client python
  client schemas
  client kafka-clients 2.8.2 4.4.0
  client kafka-tools
  long_run 59-erasure-copies 10
  long_run 47-manual 25
  long_run 94-cluster-setup 10
  step 48-chat 5 scripts/full.d/48-chat.sh url
  long_run 49-crowd 10
  long_run 49-websocket-libraries 15
  long_run 91-vertx 10
  long_run 91-vertx-versions 10
  long_run 51-debezium 10
  long_run 51-log-shippers 5
  long_run 93-dashboard 5
  long_run 89-chart 10
  long_run 89-controllers 15
  step 89-compose 15 scripts/full.d/89-compose.sh one-node three-nodes
  long_run 89-testcontainers 10
  long_run 90-windows 10
  long_run 90-arm64 15
  long_run 90-packages 15
}

full() {
  local script name folder
  usual
  step long-simulations 480 scripts/check/maven.sh long-simulations
  for script in scripts/full.d/*.sh; do
    name=$(basename "$script" .sh)
    case $name in
      86-upgrade)
        long_run "$name" 15 RELEASE=$LAST_RELEASE
        for folder in src/test/resources/released/*; do
          [[ $folder == */$LAST_RELEASE ]] || step "$name-${folder##*/}" 15 "RELEASE=${folder##*/}" RELEASED_JAR= "$script"
        done
        ;;
      [126]?-* | 87-mixed-use | 98-aging) long_run "$name" 480 ;; # Searches and soak tests.
      *) long_run "$name" 90 ;;
    esac
  done
}

case $1 in release) release ;; full) full ;; *) exit 2 ;; esac
step dependencies 10 scripts/check/maven.sh newer-dependencies
