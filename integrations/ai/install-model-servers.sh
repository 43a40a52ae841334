#!/usr/bin/env bash
# Puts the servers of models that this module's slow tests run against, those of llama.cpp and Ollama, into a folder of their
# own: 1 GB, from conda-forge. Needs micromamba, https://mamba.readthedocs.io, and changes nothing of the machine.
#
#   ROLLCALL_MODEL_SERVERS_DIR   where to (default: ~/.cache/rollcall/model-servers)
set -euo pipefail

dir=${ROLLCALL_MODEL_SERVERS_DIR:-$HOME/.cache/rollcall/model-servers}

# Each has libraries of its own, with equal names.
install() {
  [ ! -x "$dir/$1/bin/$3" ] || return 0
  command -v micromamba >/dev/null || {
    echo "micromamba: not found. Next: install it, or put $3 into $dir/$1/bin" >&2
    exit 1
  }
  micromamba create -q -y -p "$dir/$1" -c conda-forge "$1=$2" >&2
}

install llama.cpp '9222=cpu*' llama-server
install ollama '0.24.0=cpu*' ollama
echo "$dir"
