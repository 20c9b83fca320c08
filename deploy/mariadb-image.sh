#!/usr/bin/env bash
# Makes a root file system with Debian's MariaDB and busybox for the cluster tests, unless it is there.
# The packages are only unpacked, so nothing is installed or started on this machine.
set -euo pipefail
out=/var/cache/skein-test/mariadb.tar
[ ! -e "$out" ] || exit 0
mkdir -p "${out%/*}"
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
root=$work/root

codename=$(. /etc/os-release && echo "$VERSION_CODENAME")
apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' | sort -u |
  awk -v name="$codename" '$3 == name' |
  mmdebstrap --quiet --variant=extract "$codename" "$root" - \
    --include=base-files,dash,busybox-static,mariadb-server-core,mariadb-client-core >&2
printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'mysql:x:999:999::/var/lib/mysql:/bin/sh' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'mysql:x:999:' >"$root/etc/group"
install -d -o 999 -g 999 "$root/var/lib/mysql" "$root/run/mysqld"
tar -C "$root" --exclude=./usr/share/{doc,man,locale,i18n} --exclude=./var/{cache,lib}/apt --exclude='./dev/*' \
  --exclude={gconv,'*perl*',./etc/mysql} --numeric-owner -cf "$work/root.tar" .
mv "$work/root.tar" "$out"
