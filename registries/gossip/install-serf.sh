#!/usr/bin/env bash
# Installs the Serf agent for this module's tests, and prints the path of the executable.
#
#   ROLLCALL_SERF_DIR   the installation directory (default: ~/.cache/rollcall/serf-0.9)
set -euo pipefail

dir=${ROLLCALL_SERF_DIR:-$HOME/.cache/rollcall/serf-0.9}
"$(dirname "$0")/../../.ci/unpack-debian" serf bookworm "$dir" serf
"$dir/serf" version >&2
echo "$dir/serf"
