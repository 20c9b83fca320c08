#!/usr/bin/env bash
# Makes the base image of the build bench from Debian's packages: Node.js with npm, Python with pip.
#   bench/build/base_image.sh FILE     writes a root file system as a tar archive, unless it is there
set -euo pipefail
out=${1:?usage: bench/build/base_image.sh FILE}
[ ! -e "$out" ] || exit 0
mkdir -p "${out%/*}"
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"

codename=$(. /etc/os-release && echo "$VERSION_CODENAME")
apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' | sort -u |
  awk -v name="$codename" '$3 == name' |
  mmdebstrap --quiet --variant=extract "$codename" "$work/root" - \
    --include=base-files,dash,coreutils,nodejs,npm,python3-pip,python3-setuptools-whl >&2
echo 'root:x:0:0:root:/root:/bin/sh' >"$work/root/etc/passwd"
tar -C "$work/root" --exclude=./usr/share/{doc,man,locale} --exclude=./usr/include --exclude=./var/{cache,lib}/apt -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
