#!/bin/sh
# Ends everything that skein runs on this host: containers (each gets its stop signal and grace period), skeind, its HAProxy, networks.
# Data stays in /var/lib/skein. When skeind starts again, it starts the containers that should run.
set -eu
root=${SKEIN_ROOT:-/var/lib/skein}
run=${SKEIN_EXEC_ROOT:-/run/skein}

[ "$(id -u)" = 0 ] || { echo "end-node: must run as root" >&2; exit 1; }

# If this file exists when skeind stops, skeind ends its containers first.
[ ! -d "$run" ] || touch "$run/end-containers"
if [ -d /run/systemd/system ]; then
  systemctl stop skeind.service skeind.socket 2>/dev/null || true
fi
pid=$(cat "$run/skeind.pid" 2>/dev/null || true)
if [ -n "$pid" ] && grep -qsz skeind "/proc/$pid/cmdline"; then
  kill -TERM "$pid" 2>/dev/null || true
  # The unit's TimeoutStopSec.
  for _ in $(seq 120); do [ -d "/proc/$pid" ] || break; sleep 1; done
fi

# If skeind was killed, its HAProxy, containers, mounts and groups are still there.
if read -r proxy 2>/dev/null <"$run/proxy/haproxy.pid" && grep -qszxF "$run/proxy/haproxy.cfg" "/proc/$proxy/cmdline"; then
  kill "$proxy" 2>/dev/null || true
fi
for group in /sys/fs/cgroup/skein /sys/fs/cgroup/*/skein; do
  [ -d "$group" ] || continue
  find "$group" -name cgroup.procs -exec cat {} + 2>/dev/null | sort -un | xargs -r kill -KILL 2>/dev/null || true
done
# With cgroups v1 a paused container ends only when it is thawed.
for state in /sys/fs/cgroup/freezer/skein/*/freezer.state; do
  [ ! -e "$state" ] || echo THAWED >"$state" || true
done
awk -v run="$run/" -v root="$root/" 'index($5, run) == 1 || index($5, root) == 1 {print $5}' /proc/self/mountinfo |
  sort -r | while read -r mount; do umount -l "$mount" 2>/dev/null || true; done
for group in /sys/fs/cgroup/skein /sys/fs/cgroup/*/skein; do
  [ ! -d "$group" ] || find "$group" -depth -type d -exec rmdir {} + 2>/dev/null || true
done
# The API's second socket path, for the docker command. Without systemd, a process of its own holds the socket open.
[ ! /run/docker.sock -ef "$run/skein.sock" ] || rm -f /run/docker.sock
if read -r holder _ 2>/dev/null <"$run/api.holder" && grep -qsz skein-socket-holder "/proc/$holder/cmdline"; then
  kill "$holder" 2>/dev/null || true
fi
nft delete table inet skein 2>/dev/null || true
ip -o link show 2>/dev/null | awk -F': ' '$2 ~ /^sk-/ {sub(/@.*/, "", $2); print $2}' |
  while read -r link; do ip link delete "$link" 2>/dev/null || true; done
# Never delete through a mount, because it may lead to files of the host.
if grep -qF " $run/" /proc/self/mountinfo; then
  echo "end-node: $run stays, because something is mounted below it" >&2
  exit 1
fi
rm -rf "$run"
