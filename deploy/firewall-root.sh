#!/usr/bin/env bash
# Makes a root file system with Debian's ufw and firewalld for the lab's hosts, unless it is there.
# The packages are only unpacked, so nothing is installed or started on this machine.
set -euo pipefail
out=/var/cache/skein-test/firewalls
[ ! -e "$out" ] || exit 0
mkdir -p "${out%/*}"
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
root=$work/root

codename=$(. /etc/os-release && echo "$VERSION_CODENAME")
apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' | sort -u |
  awk -v name="$codename" '$3 == name' |
  mmdebstrap --quiet --variant=extract --include=base-files,dash,coreutils,grep,sed,procps,netbase,ufw,firewalld "$codename" "$root" - >&2

# The packages' own scripts would do the rest.
printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'messagebus:x:100:100::/:/bin/false' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'messagebus:x:100:' >"$root/etc/group"
for tool in {iptables,ip6tables}{,-save,-restore}; do ln -s xtables-nft-multi "$root/usr/sbin/$tool"; done
cp "$root"/usr/share/ufw/{ufw.conf,iptables/*.rules} "$root/etc/ufw"
rm -rf "$root"/usr/share/{doc,man,locale} "$root"/var/{cache,lib}/apt "$root/var/run"
ln -s /run "$root/var/run"
mv -T "$root" "$out"
