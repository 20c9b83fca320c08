#!/usr/bin/env bash
# Installs one program of conda-forge for the tests, into /var/cache/skein-test/NAME/bin. Fails without micromamba.
#   deploy/conda-tool.sh NAME PACKAGE=VERSION
set -euo pipefail

target=/var/cache/skein-test/$1
[ ! -e "$target/.whole" ] || exit 0
command -v micromamba >/dev/null || exit 1

# A conda prefix cannot be renamed. So a mark says that it is whole, and a part of one is removed.
trap '[ -e "$target/.whole" ] || rm -rf "$target"' EXIT
timeout 600 micromamba create --quiet --yes --prefix "$target" --override-channels --channel conda-forge "$2" >/dev/null
touch "$target/.whole"
