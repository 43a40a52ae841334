#!/usr/bin/env bash
# Installs Consul for this module's tests, and prints the path of the executable.
#
#   ROLLCALL_CONSUL_DIR   the installation directory (default: ~/.cache/rollcall/consul-1.8.7)
#   ROLLCALL_CONSUL_SUITE the Debian suite to download from (default: bullseye)
set -euo pipefail

dir=${ROLLCALL_CONSUL_DIR:-$HOME/.cache/rollcall/consul-1.8.7}
"$(dirname "$0")/../../.ci/unpack-debian" consul "${ROLLCALL_CONSUL_SUITE:-bullseye}" "$dir" consul
"$dir/consul" version | sed -n 1p >&2
echo "$dir/consul"
