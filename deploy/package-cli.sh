#!/bin/sh
# Packs the skein command alone, for laptops and CI. The one file serves every processor, on Linux and macOS.
#   deploy/package-cli.sh [FOLDER]     writes skein-cli-VERSION.tgz (default: here), from the present build
set -eu
umask 022
usage='usage: deploy/package-cli.sh [FOLDER]'
case ${1:-} in
  -h | --help) echo "$usage"; exit 0 ;;
  -*) echo "$usage" >&2; exit 2 ;;
esac
mkdir -p "${1:-.}"
out=$(cd "${1:-.}" && pwd)
cd "$(dirname "$0")/.."
[ -e dist/.built ] || { echo 'package-cli: there is no build: run `npm ci && npm run build`' >&2; exit 1; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
node dist/deploy/build/command_package.js "$work/package"
chmod -R u+w,go=u-w "$work/package"
archive=$(cd "$work/package" && npm pack --loglevel=error --pack-destination "$out")
echo "$out/$archive"
