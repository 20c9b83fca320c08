#!/usr/bin/env bash
# Keeps Debian 13's docker command with its plugins compose and buildx, for the compatibility tests. They run on Debian 12 too.
set -euo pipefail

target=/var/cache/skein-test/trixie
[ ! -d "$target" ] || exit 0

mkdir -p "${target%/*}"
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
"$(dirname "${BASH_SOURCE[0]}")/debian-13.sh" "$work/tree" docker-cli docker-compose docker-buildx
cd "$work"
mkdir -p tools/cli-plugins
cp tree/usr/bin/docker tools
cp -L tree/usr/libexec/docker/cli-plugins/docker-{compose,buildx} tools/cli-plugins
mv -T tools "$target"
