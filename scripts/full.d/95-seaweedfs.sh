#!/usr/bin/env bash
# The tests of the S3 store against a second server, SeaweedFS, which comes from conda-forge unless weed is on the PATH.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
source scripts/lib/maven.sh
BASE_PORT=${BASE_PORT:-26600}
export AWS_EC2_METADATA_DISABLED=true

if ! command -v weed >/dev/null; then
  if ! command -v micromamba >/dev/null; then
    echo 'not run: the tests against SeaweedFS (install it, or micromamba to get it here)'
    exit 0
  fi
  [[ -x target/seaweedfs/bin/weed ]] || micromamba create --yes --quiet --prefix "$PWD/target/seaweedfs" --override-channels --channel conda-forge seaweedfs=4.18
  PATH=$PWD/target/seaweedfs/bin:$PATH
fi

data=$(mktemp -d)
AWS_ACCESS_KEY_ID=testkey AWS_SECRET_ACCESS_KEY=testsecret weed server -dir="$data" -ip=127.0.0.1 -master.telemetry=false \
  -s3 -s3.port.iceberg=0 -s3.port="$BASE_PORT" -s3.port.grpc=$((BASE_PORT + 1)) \
  -master.port=$((BASE_PORT + 2)) -master.port.grpc=$((BASE_PORT + 3)) -volume.port=$((BASE_PORT + 4)) -volume.port.grpc=$((BASE_PORT + 5)) \
  -filer.port=$((BASE_PORT + 6)) -filer.port.grpc=$((BASE_PORT + 7)) -volume.max=100 -master.volumeSizeLimitMB=256 &>target/seaweedfs.log &
server=$!
trap 'kill -KILL "$server" || :; wait "$server" 2>/dev/null || :; rm -rf "$data"' EXIT

curl --silent --show-error --fail --retry 60 --retry-delay 1 --retry-all-errors --output /dev/null --stderr "$data/curl.log" \
  --aws-sigv4 aws:amz:us-east-1:s3 --user testkey:testsecret --request PUT "http://127.0.0.1:$BASE_PORT/history" ||
  { tail -n 20 target/seaweedfs.log "$data/curl.log"; exit 1; }

read -ra flags <<<"${MAVEN_FLAGS:-}"
mvn --batch-mode --no-transfer-progress "${flags[@]}" test-compile failsafe:integration-test@integration failsafe:verify@integration \
  -Dit.test=S3StoreIT -Dmillrace.s3.port="$BASE_PORT"
