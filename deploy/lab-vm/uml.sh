#!/usr/bin/env bash
# Builds a User Mode Linux, a kernel that runs as a process of this machine, from Debian's kernel source and uml.config.
# That takes two processors 5 to 15 minutes, once. Use it by SKEIN_LAB_VM_ENGINE=uml deploy/lab-vm.sh. Programs in such a
# machine run at full speed, where qemu without KVM is some 13 times slower.
#   deploy/lab-vm/uml.sh
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=${SKEIN_LAB_VM_CACHE:-/var/cache/skein-lab}/uml
TOOLS=(bc bison flex gcc libc6-dev make xz-utils)

die() { printf 'uml: %s\n' "$*" >&2; exit 1; }
[ "$(id -u)" = 0 ] || die "must run as root"
[ -n "$(apt-get indextargets 2>/dev/null)" ] || apt-get update -qq >&2
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-upgrade --no-install-recommends "${TOOLS[@]}" >/dev/null

package=$(apt-cache depends linux-source | awk '$1 == "Depends:" {print $2; exit}')
[ -n "$package" ] || die "apt has no package linux-source: run apt-get update"
version=$(apt-cache show --no-all-versions "$package" | awk '$1 == "Version:" {print $2}')
wanted="$version $(sha256sum "$here/uml.config" | cut -c1-16)"
if [ -x "$cache/linux" ] && [ "$(cat "$cache/version" 2>/dev/null)" = "$wanted" ]; then
  echo "$cache/linux is there ($version)"
  exit 0
fi

# Prefers memory, because the sources are some 2 GB of small files.
if [ "$(df --output=avail -m /dev/shm | tail -n 1)" -gt 4000 ] && [ "$(awk '/^MemAvailable/ {print int($2 / 1024)}' /proc/meminfo)" -gt 8000 ]; then
  work=$(mktemp -d -p /dev/shm)
else
  work=$(mktemp -d)
fi
trap 'rm -rf "$work"' EXIT
cd "$work"
chmod 755 .
echo "fetching $package $version"
apt-get download -qq "$package" >/dev/null 2>&1 || die "apt-get download $package failed"
dpkg --fsys-tarfile "$package"_*.deb | tar -xf - --wildcards './usr/src/*.tar.xz'
rm -f ./*.deb
tar -xf usr/src/*.tar.xz --strip-components=1
rm -rf usr/src/*.tar.xz

export ARCH=um
make -s x86_64_defconfig
scripts/kconfig/merge_config.sh -m .config "$here/uml.config" >/dev/null 2>&1
make -s olddefconfig
while read -r line; do
  grep -qxF "$line" .config || die "the kernel's configuration ignored $line"
done < <(grep -E '^CONFIG_[A-Z0-9_]+=(y|[0-9]+)$' "$here/uml.config")
echo "building, on $(nproc) processors"
make -s -j"$(nproc)" linux
strip linux
mkdir -p "$cache"
mv linux "$cache/linux.new"
mv "$cache/linux.new" "$cache/linux"
printf '%s\n' "$wanted" >"$cache/version"
echo "$cache/linux: $("$cache/linux" --version)"
