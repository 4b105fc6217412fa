#!/usr/bin/env bash
# aiokafka and kafka-python, from conda-forge, against a broker of this build, or the one that BOOTSTRAP names.
set -euo pipefail
CLIENT=python
# shellcheck source=scripts/compat/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=scripts/lib/python.sh
source "$root/scripts/lib/python.sh"

environment=$root/target/compat/python
if [[ ! -x $environment/bin/python ]] && ! command -v micromamba >/dev/null; then
  echo 'not run: the checks of aiokafka and kafka-python (needs micromamba)'
  exit 0
fi
install_python_clients "$environment"

compat_start --set log.cleaner.backoff.ms=200 --set log.checkpoint.interval.ms=200 --set producer.id.expiration.ms=1000 \
  --set producer.id.expiration.check.interval.ms=200
for library in aiokafka kafka-python; do
  for name in group quiet_producer recreated_topic compacted_topic; do
    start_check "$library: $name" timeout 90 "$environment/bin/python" "$root/scripts/compat/python/checks.py" "$bootstrap" "$library" "$name"
  done
  await_checks
done
compat_end
