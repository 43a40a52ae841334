#!/usr/bin/env bash
# Usage: install-etcd.sh [SUITE]
# Installs etcd for this module's tests, and prints the path of the executable.
#
#   ROLLCALL_ETCD_DIR   the installation directory (default: ~/.cache/rollcall/etcd-3.4)
#   ROLLCALL_ETCD_SUITE the Debian suite to download from, unless SUITE is given (default: bookworm, with 3.4; trixie has 3.5)
set -euo pipefail

dir=${ROLLCALL_ETCD_DIR:-$HOME/.cache/rollcall/etcd-3.4}
"$(dirname "$0")/../../.ci/unpack-debian" etcd-server "${1:-${ROLLCALL_ETCD_SUITE:-bookworm}}" "$dir" etcd
"$dir/etcd" --version | sed -n 1p >&2
echo "$dir/etcd"
