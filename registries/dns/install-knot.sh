#!/usr/bin/env bash
# Installs the Knot DNS server for this module's tests, and prints the path of the executable.
#
#   ROLLCALL_KNOT_DIR   the installation directory (default: ~/.cache/rollcall/knot-3.2)
set -euo pipefail

dir=${ROLLCALL_KNOT_DIR:-$HOME/.cache/rollcall/knot-3.2}
packages="knot libknot13 libdnssec9 libzscanner4 liburcu8 liblmdb0 libxdp1 libbpf1 libelf1 libcap-ng0"
"$(dirname "$0")/../../.ci/unpack-debian" "$packages" bookworm "$dir" knotd
LD_LIBRARY_PATH=$dir "$dir/knotd" --version >&2
echo "$dir/knotd"
