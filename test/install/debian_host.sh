#!/usr/bin/env bash
# A Debian host in namespaces of this machine, with systemd as its first process: for tests that install packages.
# It has no network but its own. apt installs from the packages that were fetched when its root was made.
#   debian_host.sh root bookworm|trixie makes the root, unless it is there
#   debian_host.sh up bookworm|trixie   boots it from a fresh copy of the root, which it makes if needed
#   debian_host.sh exec COMMAND…        runs a command in it
#   debian_host.sh put FILE…            copies files to its /root
#   debian_host.sh down                 ends it and leaves nothing behind but the root
# SKEIN_DEBIAN_PACKAGES names more packages for the root, with commas between them.
# With SKEIN_DEBIAN_HOST=N, these commands mean the host hN at 10.0.0.N. Such hosts share a switch, and run sshd.
# The switch is 10.0.0.254 in the network namespace LAB-debian-switch, and goes with the last of them.
set -euo pipefail
NUMBER=${SKEIN_DEBIAN_HOST:-}
NAME=${SKEIN_LAB:-skein}-debian$NUMBER
SWITCH=${SKEIN_LAB:-skein}-debian-switch
STATE=/var/lib/$NAME
CACHE=${SKEIN_LAB_VM_CACHE:-/var/cache/skein-lab}/roots
ADDRESS=10.0.0.${NUMBER:-1}
BOOT_SECONDS=120
END_SECONDS=60
INSTALLED=systemd,systemd-sysv,ca-certificates,curl
if [ -n "$NUMBER" ]; then
  INSTALLED+=,openssh-server,sudo,iproute2,iptables,jq
else
  # Only the test of the package reads manual pages, and man-db indexes them after each install.
  INSTALLED+=,bash-completion,man-db
fi
INSTALLED+=${SKEIN_DEBIAN_PACKAGES:+,$SKEIN_DEBIAN_PACKAGES}
# What the package depends on and recommends, HAProxy, and restic and rsync for servers. apt finds them on the host as if it had fetched them.
FETCHED=(runc crun conmon nftables iproute2 procps util-linux tini libatomic1 kmod apparmor haproxy ${NUMBER:+restic rsync})
# Runs in a new root. apt's list keeps only the packages that are at hand, because each call of apt reads all of it.
TRIM='
  cd /var/cache/apt
  apt-cache show $(dpkg-query -W | cut -f1) $(ls archives | sed -n "s/_.*//p") >list
  mv list /var/lib/apt/lists/*_Packages
  rm -rf ./*.bin /usr/share/doc/* /usr/share/locale/*'
# Part of a cached root's name, so that other packages give another root.
CONTENT=$(cksum <<<"$INSTALLED ${FETCHED[*]} $TRIM" | cut -d' ' -f1)

die() { printf 'debian host: %s\n' "$*" >&2; exit 1; }
[ "$(id -u)" = 0 ] || die "must run as root"

first_process() {
  local pid
  pid=$(cat "$STATE/pid" 2>/dev/null) && grep -qsz '^container=skein-test$' "/proc/$pid/environ" && printf '%s' "$pid"
}

# The hierarchies of version 1, by their folders in /sys/fs/cgroup.
hierarchies() { awk -F: '{sub(/^name=/, "", $2); print $2 == "" ? "unified" : $2}' /proc/self/cgroup; }

# Where the host's own group stands in each hierarchy. In version 1 it is below the group of this shell, whose limits it keeps.
parent_groups() {
  if [ -e /sys/fs/cgroup/cgroup.procs ]; then
    echo /sys/fs/cgroup
  else
    awk -F: '{sub(/^name=/, "", $2); sub(/^\/$/, "", $3); print "/sys/fs/cgroup/" ($2 == "" ? "unified" : $2) $3}' /proc/self/cgroup
  fi
}

root_file() { echo "$CACHE/$1-$CONTENT.tar"; }

# A subshell, so that the host does not inherit the lock.
make_root() ( # SUITE
  [[ ${1:-} =~ ^(bookworm|trixie)$ ]] || die "name bookworm or trixie"
  suite=$1
  file=$(root_file "$suite")
  mkdir -p "$CACHE"
  exec 9>"$file.lock"
  flock 9
  [ ! -e "$file" ] || exit 0
  command -v mmdebstrap >/dev/null || die "mmdebstrap is missing: run deploy/prepare.sh --test"
  echo "making the root of $suite" >&2
  # Without this hook, Debian 12 installs all of Perl to merge /usr.
  merging=()
  [ "$suite" != bookworm ] || merging=(--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr)
  # No host outlives a power cut, so dpkg need not wait for the disk.
  TRIM=$TRIM mmdebstrap --quiet --variant=minbase --include="$INSTALLED" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-include=/usr/share/man/*' --skip=cleanup/apt,cleanup/reproducible \
    --customize-hook='rm -f "$1"/var/cache/apt/archives/*.deb' \
    --customize-hook="chroot \"\$1\" apt-get install -qq -y --download-only --no-install-recommends ${FETCHED[*]} >/dev/null" \
    --customize-hook='chroot "$1" sh -ec "$TRIM"' "${merging[@]}" \
    "$suite" "$file.new.tar" "deb http://deb.debian.org/debian $suite main" >&2
  mv "$file.new.tar" "$file"
)

# Runs in the host's new namespaces: mounts what a container manager gives a systemd, and becomes it.
boot() { # ROOT
  local root=$1 name
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  mount -t sysfs sysfs "$root/sys"
  mount -t tmpfs -o mode=755 tmpfs "$root/dev"
  for name in null zero full random urandom tty fuse; do
    [ ! -e "/dev/$name" ] || cp -a "/dev/$name" "$root/dev/$name"
  done
  mkdir "$root"/dev/{pts,shm}
  mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
  ln -s pts/ptmx "$root/dev/ptmx"
  ln -s /proc/self/fd "$root/dev/fd"
  mount -t tmpfs -o mode=755 tmpfs "$root/run"
  if [ -e /sys/fs/cgroup/cgroup.procs ]; then
    mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
  else
    mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
    hierarchies | while read -r name; do
      mkdir "$root/sys/fs/cgroup/$name"
      case $name in
        unified) mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup/unified" ;;
        systemd) mount -t cgroup -o none,name=systemd cgroup "$root/sys/fs/cgroup/systemd" ;;
        *) mount -t cgroup -o "$name" cgroup "$root/sys/fs/cgroup/$name" ;;
      esac
    done
  fi
  # These variables of the kernel belong to this machine; a host has its own for its network.
  mount --bind "$root/proc/sys" "$root/proc/sys"
  mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
  mount -o remount,bind,ro "$root/proc/sys"
  ip link set lo up
  ip link add eth0 type veth peer name cable
  ip address add "$ADDRESS/24" dev eth0
  ip link set eth0 up
  ip link set cable up
  hostname debian
  cd "$root"
  pivot_root . mnt
  exec env -i container=skein-test PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    chroot . /bin/sh -c 'umount -l /mnt; exec /sbin/init' </dev/null
}

command_up() { # SUITE
  local end group pid file
  make_root "$@"
  command_down
  mkdir -p "$STATE/root"
  tar -C "$STATE/root" -xf "$(root_file "$1")"
  [ -z "$NUMBER" ] || echo "h$NUMBER" >"$STATE/root/etc/hostname"
  # Modules belong to the kernel of this machine.
  ln -s /dev/null "$STATE/root/etc/systemd/system/systemd-modules-load.service"
  (
    for group in $(parent_groups); do
      mkdir -p "$group/$NAME"
      for file in cpuset.mems cpuset.cpus; do
        [ ! -e "$group/$file" ] || [ ! -e "$group/$NAME/$file" ] || cat "$group/$file" >"$group/$NAME/$file"
      done
      # As much as two daemons of a lab get (deploy/lab-common.sh). With the default, the labs beside this host starve it.
      { echo 20480 >"$group/$NAME/cpu.shares" || echo 2000 >"$group/$NAME/cpu.weight" || true; } 2>/dev/null
      echo "$BASHPID" >"$group/$NAME/cgroup.procs"
    done
    exec setsid unshare --mount --uts --ipc --net --pid --cgroup --fork --propagation private \
      "$0" boot "$STATE/root" >"$STATE/console" 2>&1 </dev/null
  ) &
  disown
  end=$((SECONDS + BOOT_SECONDS))
  until [ "$(command_exec systemctl is-system-running 2>/dev/null)" = running ]; do
    for pid in $(cat /proc/"$!"/task/*/children 2>/dev/null); do echo "$pid" >"$STATE/pid"; done
    if [ "$SECONDS" -ge "$end" ]; then
      cat "$STATE/console" >&2
      command_exec systemctl --failed --no-pager >&2 || true
      die "systemd is not up within $BOOT_SECONDS s"
    fi
    sleep 0.2
  done
  [ -z "$NUMBER" ] || plug_in
}

plug_in() {
  if [ ! -e "/run/netns/$SWITCH" ]; then
    ip netns add "$SWITCH"
    ip -n "$SWITCH" link add switch up type bridge
    ip -n "$SWITCH" address add 10.0.0.254/24 dev switch
  fi
  nsenter --target "$(first_process)" --net ip link set cable netns "$SWITCH"
  ip -n "$SWITCH" link set cable name "cable$NUMBER" master switch up
}

unplug() {
  [ -e "/run/netns/$SWITCH" ] || return 0
  ip -n "$SWITCH" link delete "cable$NUMBER" 2>/dev/null || true
  [ -n "$(ip -n "$SWITCH" link show type veth)" ] || ip netns delete "$SWITCH"
}

command_exec() {
  local pid
  pid=$(first_process) || die "the host is not up"
  env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    nsenter --target "$pid" --mount --uts --ipc --net --pid --cgroup --root --wd "$@"
}

command_down() {
  local pid group end
  [ -z "$NUMBER" ] || unplug
  # With its first process the kernel ends all others, and their mounts go with them.
  if pid=$(first_process); then
    kill -KILL "$pid"
    while [ -d "/proc/$pid" ]; do sleep 0.05; done
  fi
  # unshare is in these groups too, and ends a moment after its child.
  end=$((SECONDS + END_SECONDS))
  for group in $(parent_groups); do
    until [ ! -d "$group/$NAME" ] || find "$group/$NAME" -depth -type d -exec rmdir {} + 2>/dev/null; do
      [ "$SECONDS" -lt "$end" ] || die "$group/$NAME is still in use after $END_SECONDS s"
      sleep 0.1
    done
  done
  rm -rf "$STATE"
}

command=${1:-}
[ $# -eq 0 ] || shift
case $command in
  root) make_root "$@" ;;
  up) command_up "$@" ;;
  exec) command_exec "$@" ;;
  put) cp "$@" "$STATE/root/root/" ;;
  down) command_down ;;
  boot) boot "$@" ;;
  *) die "usage: debian_host.sh root SUITE | up SUITE | exec COMMAND… | put FILE… | down" ;;
esac
