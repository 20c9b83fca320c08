#!/usr/bin/env bash
# Makes a root file system with Debian's Redis for the cluster tests, unless it is there.
set -euo pipefail
# shellcheck source=deploy/debian-root.sh
. "$(dirname "$0")/debian-root.sh"
out=/var/cache/skein-test/redis.tar
unpack_debian "$out" base-files,redis-server
tar -C "$root" --exclude=./usr/share --exclude=./var/{cache,lib}/apt --exclude='./dev/*' \
  --exclude={gconv,'*perl*'} --numeric-owner -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
