# shellcheck shell=bash
# Makes "mvn" run the wrapper where Maven is not installed, also in child processes. To be sourced.
command -v mvn >/dev/null || PATH=$PATH:$(cd "$(dirname "${BASH_SOURCE[0]}")/wrapper" && pwd)
