#!/usr/bin/env bash
# Makes a root file system with Debian's ufw and firewalld for the lab's hosts, unless it is there.
set -euo pipefail
# shellcheck source=deploy/debian-root.sh
. "$(dirname "$0")/debian-root.sh"
out=/var/cache/skein-test/firewalls
unpack_debian "$out" base-files,dash,coreutils,grep,sed,procps,netbase,ufw,firewalld

# The packages' own scripts would do the rest.
printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'messagebus:x:100:100::/:/bin/false' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'messagebus:x:100:' >"$root/etc/group"
for tool in {iptables,ip6tables}{,-save,-restore}; do ln -s xtables-nft-multi "$root/usr/sbin/$tool"; done
cp "$root"/usr/share/ufw/{ufw.conf,iptables/*.rules} "$root/etc/ufw"
rm -rf "$root"/usr/share/{doc,man,locale} "$root"/var/{cache,lib}/apt "$root/var/run"
ln -s /run "$root/var/run"
mv -T "$root" "$out"
