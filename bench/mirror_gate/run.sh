#!/usr/bin/env bash
# Tries to make DRBD hang on loop devices, as its guide warns. Two emulated machines with little memory run the cloud
# kernels of Debian 12 and 13. Each is the home of one disk and the mirror of the other. bench/mirror_gate/guest is the load.
#   bench/mirror_gate/run.sh [MINUTES [SETTING…]]     60 minutes unless given. As root. The consoles are kept.
#     storage=raw      a control: DRBD lies on virtual disks, as it would on LVM, and not on files
#     tuning=default   a control: the kernel keeps its own limits for dirty pages
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export PATH=$PATH:/usr/sbin:/sbin
MINUTES=${1:-60}
SETTINGS=${*:2}
MEMORY_MIB=192
BOOT_SECONDS=900
# A pause is a time in which a volume finishes no write at all. An emulator that is merely slow still finishes some.
# After this long the kernel itself calls a task hung. The script then prints all stacks to the consoles, and waits on.
STALL_SECONDS=120
HANG_SECONDS=400
SUITES=(bookworm trixie)

die() { printf 'gate: %s\n' "$*" >&2; exit 1; }
[[ $MINUTES =~ ^[1-9][0-9]*$ ]] || die "MINUTES must be a number above 0, not $MINUTES"
for setting in $SETTINGS; do
  [[ $setting =~ ^(storage=raw|tuning=default)$ ]] || die "the settings are storage=raw and tuning=default, not $setting"
done

namespace=skein-gate-$$
work=$(mktemp -d -p /var/tmp)
chmod 755 "$work"
consoles=$(mktemp -d -p /var/tmp skein-gate.XXXXXX)

finish() {
  cat "$work"/*.pid 2>/dev/null | xargs -r kill -KILL || true
  ip netns delete "$namespace" 2>/dev/null || true
  rm -rf "$work" "$consoles"/*.in
}
trap finish EXIT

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
  for program in chattr losetup mkfs.ext4; do cp -L "$(command -v $program)" sbin/; done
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
  local disk drives=()
  for disk in host:3G data1:768M meta1:4M data2:768M meta2:4M; do
    truncate -s "${disk#*:}" "${disk%:*}.disk"
    drives+=(-drive "file=${disk%:*}.disk,format=raw,if=virtio,cache=unsafe")
  done
  mkfs.ext4 -q host.disk
  mkfifo "$consoles/$2.in"
  touch "$consoles/$2.out"
  ip -n "$namespace" tuntap add "tap$1" mode tap
  ip -n "$namespace" link set "tap$1" master switch up
  ip netns exec "$namespace" qemu-system-x86_64 -accel tcg -cpu Westmere -m $MEMORY_MIB -nodefaults -display none -no-reboot \
    -daemonize -pidfile "$work/$2.pid" -chardev "pipe,id=console,mux=on,path=$consoles/$2" -serial chardev:console \
    -kernel boot/vmlinuz-* -initrd initrd \
    -append "console=ttyS0 loglevel=4 sysrq_always_enabled no_timer_check panic_print=3 mitigations=off init_on_alloc=0 number=$1 $SETTINGS" \
    "${drives[@]}" -netdev "tap,id=cable,ifname=tap$1,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=cable,romfile=,mac=52:54:00:00:00:0$1"
  # Leaves most of the processors to other work, on a kernel that has autogroups.
  echo 5 2>/dev/null >"/proc/$(cat "$work/$2.pid")/autogroup" || true
}

last_match() { grep -aoE "$2" "$consoles/$1.out" | tail -n 1 || true; } # SUITE PATTERN
writes() { last_match "$1" '^gate: [0-9]+ writes'; }
totals() { last_match "$1" '^gate: .* rounds.* killed'; }

# Makes both machines print their memory, all stacks and DRBD's state. Ctrl-A b is qemu's serial break, which starts a SysRq.
explain() {
  local suite key
  for suite in "${SUITES[@]}"; do
    for key in 8 m t 4; do
      printf '\001b' 1<>"$consoles/$suite.in"
      sleep 0.5
      printf %s $key 1<>"$consoles/$suite.in"
      sleep 2
    done
    echo 1<>"$consoles/$suite.in"
  done
}

echo "gate: the consoles are in $consoles"
make_programs
ip netns add "$namespace"
ip -n "$namespace" link add switch up type bridge
boot 1 "${SUITES[0]}"
boot 2 "${SUITES[1]}"

until [ -n "$(writes "${SUITES[0]}")" ] && [ -n "$(writes "${SUITES[1]}")" ]; do
  [ $SECONDS -lt $BOOT_SECONDS ] || die "the machines wrote nothing within $BOOT_SECONDS s"
  sleep 2
done

declare -A seen since longest explained
SECONDS=0
shown=0
stalled=no
while [ $SECONDS -lt $((MINUTES * 60)) ] || [ $stalled = yes ]; do
  stalled=no
  for suite in "${SUITES[@]}"; do
    line=$(writes "$suite")
    [ "$line" = "${seen[$suite]:-}" ] || since[$suite]=$SECONDS
    seen[$suite]=$line
    pause=$((SECONDS - since[$suite]))
    [ $pause -le "${longest[$suite]:--1}" ] || longest[$suite]=$pause
    ! grep -a 'end Kernel panic' "$consoles/$suite.out" || die "$suite crashed after $SECONDS s: $(totals "$suite")"
    [ $pause -lt $HANG_SECONDS ] || die "$suite hangs: it finished no write for $HANG_SECONDS s"
    # The run does not end in a pause, because that may be the start of a hang.
    [ $pause = 0 ] || stalled=yes
    if [ $pause -ge $STALL_SECONDS ] && [ "${explained[$suite]:-}" != "$line" ]; then
      echo "gate: $suite finished no write for $STALL_SECONDS s; the stacks go to the consoles"
      explained[$suite]=$line
      explain
    fi
  done
  if [ $((SECONDS / 300)) -gt $shown ]; then
    shown=$((SECONDS / 300))
    for suite in "${SUITES[@]}"; do echo "minute $((shown * 5)): $(totals "$suite")"; done
  fi
  sleep 2
done
for suite in "${SUITES[@]}"; do
  echo "$(totals "$suite"), longest pause ${longest[$suite]} s"
done
for suite in "${SUITES[@]}"; do
  ! grep -a 'blocked for more than\|gate: wrong' "$consoles/$suite.out" || die "$suite had a hung task or wrong data"
  [[ $(totals "$suite") =~ \ [1-9][0-9]*\ direct ]] || die "$suite reported no direct reclaim, so this run shows nothing"
done
echo 'gate: no hang'
