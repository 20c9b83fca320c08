#!/usr/bin/env bash
# Makes the base image of the build bench from Debian's packages: Node.js with npm, Python with pip.
#   bench/build/base_image.sh FILE     writes a root file system as a tar archive, unless it is there
set -euo pipefail
# shellcheck source=deploy/debian-root.sh
. "$(dirname "$0")/../../deploy/debian-root.sh"
out=${1:?usage: bench/build/base_image.sh FILE}
unpack_debian "$out" base-files,dash,coreutils,nodejs,npm,python3-pip,python3-setuptools-whl
echo 'root:x:0:0:root:/root:/bin/sh' >"$root/etc/passwd"
tar -C "$root" --exclude=./usr/share/{doc,man,locale} --exclude=./usr/include --exclude=./var/{cache,lib}/apt -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
