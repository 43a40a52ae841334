#!/usr/bin/env bash
# Usage: install-nacos.sh [2.3|3.1]…
# Installs Nacos servers for this module's slow tests, and prints their directories. The servers are downloaded as Maven
# artifacts, so no other tool is needed.
#
#   ROLLCALL_NACOS_DIR   the installation directory, with one subdirectory per version (default: ~/.cache/rollcall/nacos)
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
home=${ROLLCALL_NACOS_DIR:-$HOME/.cache/rollcall/nacos}
[ $# -gt 0 ] || set -- 2.3 3.1

for version in "$@"; do
  [ -f "$here/servers/nacos-$version.xml" ] || { echo "$version: unknown (expected: 2.3 or 3.1)" >&2; exit 1; }
  dir=$home/$version
  if [ ! -d "$dir" ]; then
    # Install into a temporary directory first, so that a concurrent run never sees a partial installation.
    mkdir -p "$home"
    new=$(mktemp -d "$home/new-XXXXXX")
    trap 'rm -rf "$new"' EXIT
    mvn -B -ntp -q -f "$here/servers/nacos-$version.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$new/lib" >&2
    # The class path is in alphabetical order, and hessian's classes have to come first.
    mkdir "$new/first" "$new/classes"
    mv "$new"/lib/hessian-4.*.jar "$new/first/"
    javac --release 17 -proc:none -cp "$new/lib/*" -d "$new/classes" "$here/servers/Nacos${version/./}.java"
    mv -T "$new" "$dir" 2>/dev/null || [ -d "$dir" ]
  fi
  echo "$dir"
done
