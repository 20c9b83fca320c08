#!/usr/bin/env bash
# Makes a root file system with Debian's PostgreSQL and busybox for the cluster tests, unless it is there.
set -euo pipefail
# shellcheck source=deploy/debian-root.sh
. "$(dirname "$0")/debian-root.sh"
out=/var/cache/skein-test/postgres.tar
unpack_debian "$out" base-files,dash,busybox-static,postgresql
printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'postgres:x:999:999::/data:/bin/sh' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'postgres:x:999:' >"$root/etc/group"
install -d -o 999 -g 999 "$root/data"
ln -s "usr/lib/postgresql/$(ls "$root/usr/lib/postgresql")" "$root/postgres"
# The compiler for queries and Perl are more than half of the size.
tar -C "$root" --exclude=./usr/share/{doc,man,locale,i18n} --exclude=./var/{cache,lib}/apt --exclude='./dev/*' \
  --exclude={'libLLVM*','libz3*','llvmjit*',bitcode,'*perl*'} --numeric-owner -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
