#!/usr/bin/env bash
# Tries to make DRBD hang on loop devices, as its guide warns. Two emulated machines with little memory run the cloud
# kernels of Debian 12 and 13. Each is the home of one disk and the mirror of the other. bench/mirror_gate/guest is the load.
#   bench/mirror_gate/run.sh [MINUTES]     60 unless given. As root. Fails if a machine stops writing for two minutes.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export PATH=$PATH:/usr/sbin:/sbin
MINUTES=${1:-60}
MEMORY_MIB=192
BOOT_SECONDS=600
# The time after which the kernel itself calls a task hung.
STALL_SECONDS=120
SUITES=(bookworm trixie)
namespace=skein-gate-$$
work=$(mktemp -d -p /var/tmp)
chmod 755 "$work"

finish() {
  cat "$work"/*.pid 2>/dev/null | xargs -r kill -KILL || true
  ip netns delete "$namespace" 2>/dev/null || true
  rm -rf "$work"
}
trap finish EXIT
die() { printf 'gate: %s\n' "$*" >&2; exit 1; }

# fetch SUITE PACKAGE…: unpacks them into the current folder. A name that ends in "+" stands for its first dependency.
fetch() {
  local state=$work/apt-$1 name
  local apt=(-o "Dir::State=$state" -o "Dir::Cache=$state" -o "Dir::Etc::SourceList=$state/sources" -o Dir::Etc::SourceParts=/dev/null)
  if [ ! -d "$state" ]; then
    mkdir -p "$state/lists/partial"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $1 main" >"$state/sources"
    apt-get "${apt[@]}" update -qq
  fi
  for name in "${@:2}"; do
    [[ $name != *+ ]] || name=$(apt-cache "${apt[@]}" show --no-all-versions "${name%+}" | awk '$1 == "Depends:" && !seen++ {print $2}')
    apt-get "${apt[@]}" download -qq "$name" 2>/dev/null
    dpkg-deb -x ./*.deb .
    rm ./*.deb
  done
}

make_programs() {
  mkdir "$work/kmod"
  cd "$work/kmod"
  fetch bookworm kmod
  ln -s bin/kmod depmod
  ln -s bin/kmod modprobe
  mkdir -p "$work/root"/{proc,sys,dev,run,var/lock,var/lib/drbd}
  cd "$work/root"
  fetch bookworm busybox-static drbd-utils
  rm -rf usr/share etc
  local program file
  for program in losetup mkfs.ext4; do cp -L "$(command -v $program)" sbin/; done
  ldd sbin/* lib/drbd/* 2>/dev/null | awk '/^\t/' | grep -oE '/[^ ]+' | sort -u | while read -r file; do cp -L --parents "$file" .; done || true
  install -m 755 "$here/guest" init
  find . | busybox cpio -o -H newc 2>/dev/null >"$work/root.cpio"
}

boot() { # NUMBER SUITE
  mkdir -p "$work/$2" "$work/$2-small/modules"
  cd "$work/$2"
  fetch "$2" linux-image-cloud-amd64+
  [ -e lib ] || ln -s usr/lib lib
  local version file
  version=$(ls lib/modules)
  "$work/kmod/depmod" -b . "$version"
  "$work/kmod/modprobe" -d "$PWD" -S "$version" --show-depends -a virtio_pci virtio_blk virtio_net crc32c_generic loop ext4 drbd |
    awk '$1 == "insmod" && $2 !~ /intel/ && !seen[$2]++ {print $2}' | while read -r file; do
    xz -dcf "$file" >"../$2-small/modules/$(basename "$file" .xz)"
    basename "$file" .xz
  done >"../$2-small/modules/order"
  { cat "$work/root.cpio"; (cd "../$2-small" && find . | busybox cpio -o -H newc 2>/dev/null); } >initrd
  truncate -s 3G disk
  mkfs.ext4 -q disk
  ip -n "$namespace" tuntap add "tap$1" mode tap
  ip -n "$namespace" link set "tap$1" master switch up
  ip netns exec "$namespace" qemu-system-x86_64 -accel tcg -cpu Westmere -m $MEMORY_MIB -nodefaults -display none -no-reboot \
    -daemonize -pidfile "$work/$2.pid" -serial "file:$work/$2.log" -kernel boot/vmlinuz-* -initrd initrd \
    -append "console=ttyS0 loglevel=5 mitigations=off init_on_alloc=0 number=$1" \
    -drive file=disk,format=raw,if=virtio,cache=unsafe -netdev "tap,id=cable,ifname=tap$1,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=cable,romfile=,mac=52:54:00:00:00:0$1"
}

last_line() { grep -a '^gate: .* rounds' "$work/$1.log" | tail -n 1 | tr -d '\r' || true; }

make_programs
ip netns add "$namespace"
ip -n "$namespace" link add switch up type bridge
boot 1 "${SUITES[0]}"
boot 2 "${SUITES[1]}"

declare -A seen since longest
until [ -n "$(last_line "${SUITES[0]}")" ] && [ -n "$(last_line "${SUITES[1]}")" ]; do
  [ $SECONDS -lt $BOOT_SECONDS ] || { tail -n 30 "$work"/*.log; die "the machines wrote nothing within $BOOT_SECONDS s"; }
  sleep 1
done
SECONDS=0
shown=0
while [ $SECONDS -lt $((MINUTES * 60)) ]; do
  for suite in "${SUITES[@]}"; do
    line=$(last_line "$suite")
    [ "$line" = "${seen[$suite]:-}" ] || since[$suite]=$SECONDS
    seen[$suite]=$line
    pause=$((SECONDS - since[$suite]))
    [ $pause -le "${longest[$suite]:--1}" ] || longest[$suite]=$pause
    [ $pause -lt $STALL_SECONDS ] || { tail -n 80 "$work"/*.log; die "$suite finished no round of writes for $STALL_SECONDS s"; }
  done
  if [ $((SECONDS / 300)) -gt $shown ]; then
    shown=$((SECONDS / 300))
    printf "minute $((shown * 5)): %s\n" "${seen[@]}"
  fi
  sleep 2
done
for suite in "${SUITES[@]}"; do
  echo "${seen[$suite]}, longest round ${longest[$suite]} s, $(grep -ac 'PingAck did not\|sock was shut' "$work/$suite.log" || true) lost links"
  ! grep -a 'blocked for more than\|gate: wrong' "$work/$suite.log" || die "$suite had a hung task or wrong data"
  [[ ${seen[$suite]} != *' 0 direct'* ]] || die "$suite never had to reclaim memory directly, so this run shows nothing"
done
echo 'gate: no hang'
