#!/usr/bin/env bash
# Puts the compilers that this module's tests run, asc and wat2wasm, into a folder of their own and prints asc's path. npm
# fetches them, and has them offline from then on.
#
#   ROLLCALL_ASC_DIR   where to (default: ~/.cache/rollcall/assemblyscript-0.28.21/node_modules/.bin)
set -euo pipefail

bin=${ROLLCALL_ASC_DIR:-$HOME/.cache/rollcall/assemblyscript-0.28.21/node_modules/.bin}
command -v npm >/dev/null || { echo "npm: not found. Next: install Node.js 26 or newer"; exit 1; }
mkdir -p "$bin"
dir=$(dirname "$(dirname "$bin")")
cp "$(dirname "$0")"/package*.json "$dir"
(cd "$dir" && npm ci --prefer-offline --no-audit --no-fund >&2)
echo "$bin/asc"
