#!/usr/bin/env bash
# Confluent's Avro, JSON Schema and Protobuf serializers for Python and JavaScript, and Millrace's Java client, commands and HTTP, read each other's
# records: with auto.register.schemas on and off, with references, and with googleapis' schemas. Needs micromamba, which installs Python's
# side from conda-forge, with the linter and the type checker for its programs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export CLIENT=serializers
# shellcheck source=scripts/compat/lib.sh
source scripts/compat/lib.sh
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh

readonly PACKAGES=(python=3.12 python-confluent-kafka=2.14.0 googleapis-common-protos=1.75.5 protobuf=7.35.1 libprotobuf=7.35.1 fastavro=1.12.1
  jsonschema attrs authlib=1.6.9 cachetools httpx orjson mypy=1.20.0 ruff=0.16.9 types-protobuf)
readonly ENVIRONMENT=$root/target/compat/python-serializers
readonly GOOGLEAPIS=$ENVIRONMENT/lib/python3.12/site-packages
readonly PROGRAMS=scripts/compat/schemas
# The npm package brings the SDKs of clouds, for encryption. They are not used, and must not ask for an instance's credentials.
export AWS_EC2_METADATA_DISABLED=true METADATA_SERVER_DETECTION=none npm_config_ignore_scripts=true
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$scratch/compiled

if ! command -v micromamba >/dev/null; then
  echo "not run: Confluent's serializers, which need micromamba"
  exit 0
fi
command -v npm >/dev/null || install_or_fail npm 'Node.js with npm'
if [[ ! -f target/millrace.jar ]]; then
  # shellcheck disable=SC2086
  mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet package -Pquick
fi
if ! cmp -s - "$ENVIRONMENT/installed" <<<"${PACKAGES[*]}"; then
  rm -rf "$ENVIRONMENT"
  micromamba create --yes --quiet --prefix "$ENVIRONMENT" --override-channels --channel conda-forge "${PACKAGES[@]}"
  echo "${PACKAGES[*]}" >"$ENVIRONMENT/installed"
fi
npm_modules schemas

# Python has the classes of googleapis already; JavaScript gets the descriptors of all files, but for one that the package has renamed.
mapfile -t own < <(find "$PROGRAMS/files" -name '*.proto' -printf '%P\n' | sort)
mapfile -t public < <(find "$GOOGLEAPIS/google" -name '*.proto' ! -name operations_proto.proto -printf 'google/%P\n' | sort)
protoc=("$ENVIRONMENT/bin/protoc" -I "$PROGRAMS/files" -I "$GOOGLEAPIS" -I "$ENVIRONMENT/include")
mkdir "$PYTHONPATH"
"${protoc[@]}" --python_out="$PYTHONPATH" "${own[@]}"
"${protoc[@]}" --include_imports --descriptor_set_out="$scratch/descriptors" "${own[@]}" "${public[@]}"

exchange() {
  "$ENVIRONMENT/bin/python" "$PROGRAMS/serializers.py" --bootstrap "$bootstrap" --http "$http" --tcp "$tcp" --millrace scripts/millrace \
    --script "$modules/serializers.cjs" --descriptors "$scratch/descriptors" --googleapis "$GOOGLEAPIS" "$1" "${own[@]}" "${public[@]}" |
    tee "$scratch/said"
}

check 'Ruff' "$ENVIRONMENT/bin/ruff" check --no-cache --line-length 160 --select E,F,W,B,I,UP,SIM "$PROGRAMS"
check 'mypy' "$ENVIRONMENT/bin/mypy" --strict --allow-untyped-calls --implicit-reexport --cache-dir "$ENVIRONMENT/mypy" "$PROGRAMS"/*.py
for phase in registering finding; do
  compat_start --set group.initial.rebalance.delay.ms=0
  check "each side reads the others, $phase their schemas" exchange "$phase"
  head -n 1 "$scratch/said"
  kill "$broker"
  wait "$broker" || :
  rm -r "$scratch/data"
done
compat_end
