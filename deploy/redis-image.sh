#!/usr/bin/env bash
# Makes a root file system with Debian's Redis for the cluster tests, unless it is there.
# The packages are only unpacked, so nothing is installed or started on this machine.
set -euo pipefail
out=/var/cache/skein-test/redis.tar
[ ! -e "$out" ] || exit 0
mkdir -p "${out%/*}"
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"

codename=$(. /etc/os-release && echo "$VERSION_CODENAME")
apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' | sort -u |
  awk -v name="$codename" '$3 == name' |
  mmdebstrap --quiet --variant=extract --include=base-files,redis-server "$codename" "$work/root" - >&2
tar -C "$work/root" --exclude=./usr/share --exclude=./var/{cache,lib}/apt --exclude='./dev/*' \
  --exclude={gconv,'*perl*'} --numeric-owner -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
