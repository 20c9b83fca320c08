#!/bin/sh
# npm runs this before it packs skein: for `npm pack`, for `npm install` in a clone, and for `npm install git+URL`.
set -e
cd "$(dirname "$0")/.."

is_global() { [ "${npm_config_global:-}" = true ] || [ "${npm_config_location:-}" = global ]; }
is_temporary_clone() { case $PWD in */_cacache/tmp/git-clone*) ;; *) false ;; esac; }

# For a git URL, npm runs a second npm in a temporary clone to install the compiler. Before version 12, that one inherits
# `--global` (npm/cli#8440). So it installs no compiler, and replaces skein's new folder by a link to the clone.
if is_global && is_temporary_clone; then
  # The first npm runs this script again when the second has ended.
  [ -z "${_PACOTE_NO_PREPARE_:-}" ] || [ -e node_modules/typescript ] || exit 0
  folder=${npm_config_global_prefix:?}/lib/node_modules/skein
  if [ -L "$folder" ] && [ "$(readlink -f "$folder")" = "$(pwd -P)" ]; then
    rm "$folder"
    mkdir "$folder"
  fi
fi

if [ ! -e node_modules/typescript ]; then
  is_global || [ "${npm_command:-}" = pack ] || { echo 'skein: the compiler is missing: run `npm ci --include=dev`' >&2; exit 1; }
  unset npm_config_global npm_config_location
  npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error >&2
fi
exec npm run --silent build
