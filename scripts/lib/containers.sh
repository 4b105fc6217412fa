# shellcheck shell=bash
# Real containers for a long run, to be sourced after local-run.sh. Podman must have the base image already: that of the Containerfile,
# or the one in BASE_IMAGE.
export MILLRACE_IMAGE=localhost/millrace:test
readonly PROJECT=millrace$$
readonly NETWORK=${PROJECT}_default

# require_image WHAT: builds the image, or says that WHAT is not run and ends the script.
require_image() {
  local base=${BASE_IMAGE:-$(sed -n 's/^ARG BASE_IMAGE=//p' packaging/Containerfile)}
  trap 'rm -rf "$NODES_DIR"' EXIT
  can_run "$1" podman podman-compose kcat jq curl openssl || exit 0
  if ! podman image exists "$base"; then
    echo "not run: $1 (needs 'podman pull $base', or BASE_IMAGE)"
    exit 0
  fi
  trap end_containers EXIT
  ENGINE=podman scripts/image.sh "$MILLRACE_IMAGE" >"$NODES_DIR/build.log" 2>&1 || fail "no image: $(tail -n 5 "$NODES_DIR/build.log")"
  say 'the image is built'
  # The host's kcat with its libraries, which then runs in any image.
  install -d -m 755 "$NODES_DIR/kcat"
  { command -v kcat; ldd "$(command -v kcat)" | grep -o '/[^ ]*'; } | xargs cp -L -t "$NODES_DIR/kcat"
}

# remove_containers: this run's containers and volumes; their logs stay.
remove_containers() {
  local name
  for name in $(podman ps --all --filter "name=^${PROJECT}_" --format '{{.Names}}'); do
    podman logs "$name" >"$NODES_DIR/$name.log" 2>&1 || :
    podman rm --force --ignore --volumes --time 0 "$name" >/dev/null
  done
  podman volume ls --quiet | sed -n "/^${PROJECT}_/p" | xargs -r podman volume rm >/dev/null
}

end_containers() {
  set +e
  touch "$NODES_DIR/enough"
  remove_containers
  podman network rm "$NETWORK" >/dev/null
  end_run
}

# kcat_inside OPTION...: kcat in a container of its own, in the brokers' network.
kcat_inside() {
  podman run --rm --interactive --name "${PROJECT}_kcat$BASHPID$RANDOM" --no-healthcheck --timeout 300 --network "$NETWORK" \
    --volume "$NODES_DIR/kcat:/kcat:ro" "$MILLRACE_IMAGE" "/kcat/$(basename "$NODES_DIR"/kcat/ld-*)" --library-path /kcat /kcat/kcat "$@"
}

# is_healthy CONTAINER: whether its health check passes; ends the script if the container has ended.
is_healthy() {
  [[ $(podman inspect --format '{{.State.Running}}' "$1") == true ]] || fail "$1 has ended: $(podman logs --tail 5 "$1" 2>&1)"
  podman healthcheck run "$1" >/dev/null || { sleep 2 && false; }
}
