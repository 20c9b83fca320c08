#!/usr/bin/env bash
# Makes a root file system with Debian's MariaDB and busybox for the cluster tests, unless it is there.
set -euo pipefail
# shellcheck source=deploy/debian-root.sh
. "$(dirname "$0")/debian-root.sh"
out=/var/cache/skein-test/mariadb.tar
unpack_debian "$out" base-files,dash,busybox-static,mariadb-server-core,mariadb-client-core
printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'mysql:x:999:999::/var/lib/mysql:/bin/sh' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'mysql:x:999:' >"$root/etc/group"
install -d -o 999 -g 999 "$root/var/lib/mysql" "$root/run/mysqld"
tar -C "$root" --exclude=./usr/share/{doc,man,locale,i18n} --exclude=./var/{cache,lib}/apt --exclude='./dev/*' \
  --exclude={gconv,'*perl*',./etc/mysql} --numeric-owner -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
