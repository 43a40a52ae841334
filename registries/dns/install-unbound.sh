#!/usr/bin/env bash
# Installs the Unbound resolver for this module's tests, and prints the path of the executable.
#
#   ROLLCALL_UNBOUND_DIR   the installation directory (default: ~/.cache/rollcall/unbound-1.17)
set -euo pipefail

dir=${ROLLCALL_UNBOUND_DIR:-$HOME/.cache/rollcall/unbound-1.17}
packages="unbound libevent-2.1-7 libprotobuf-c1 libnghttp2-14 libpython3.11 libsystemd0"
"$(dirname "$0")/../../.ci/unpack-debian" "$packages" bookworm "$dir" unbound
LD_LIBRARY_PATH=$dir "$dir/unbound" -V | sed -n 1p >&2
echo "$dir/unbound"
