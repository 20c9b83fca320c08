#!/bin/sh
# Closes the mirrored disks that skeind has left open when the machine stops, because skeind was stopped or too slow.
# Without the network DRBD would hold their writes, and systemd would wait five minutes for those. skeind-mirrors.service runs it.
# It takes the steps of worker/volume/mirror/next_step.ts, and like them never lets a home write without its link.
PATH=$PATH:/usr/sbin:/sbin:/usr/lib/drbd:/lib/drbd
GRACE_SECONDS=10
CLOSE_SECONDS=20

# skeind names its resources skein-ID.
resources=$([ ! -e /proc/drbd ] || drbdsetup-84 show all 2>/dev/null | sed -n 's/^resource \(skein-[a-z0-9]*\) .*/\1/p')
[ -n "$resources" ] && [ "$(systemctl is-system-running)" = stopping ] || exit 0

# The processes of containers that have the device mounted. The host's own processes have the host's root.
users() {
  for file in $(grep -ls " 147:$minor " /proc/[0-9]*/mountinfo); do
    process=${file%/mountinfo}
    [ "$process/root" -ef / ] || echo "${process#/proc/}"
  done
}
has_no_users() { [ -z "$(users)" ]; }
signal_users() { users | xargs -r kill "-$1" 2>/dev/null; }
state() { grep -A1 "^ *$minor: " /proc/drbd; }
is_held() { state | grep -q ' ds:[^ ]* . s'; }
is_down() { ! state | grep -q ' ro:'; }
# The wait ends early if writes are held, because nothing then goes on.
await() { # SECONDS CONDITION
  for _ in $(seq "$1"); do
    if "$2" || is_held; then return; fi
    sleep 1
  done
}
address_of() { drbdsetup-84 show "$resource" | sed -n "/_$1_host {/,/}/s/.*address[[:space:]]*\(ipv[46]\) \(.*\);/\1:\2/p"; }

unmount() {
  points=$(grep " 147:$minor " /proc/self/mountinfo | cut -d' ' -f5 | sort -ru)
  for point in $points; do
    point=$(printf '%b' "$(printf '%s' "$point" | sed 's/\\/\\0/g')")
    # A resize that was killed has left the disk frozen, and that would keep the device open.
    fsfreeze --unfreeze "$point" 2>/dev/null
    sync --file-system "$point"
    umount --lazy "$point"
    # This also detaches the mounts of other namespaces.
    rmdir "$point" && mkdir "$point"
  done
}

close() {
  minor=$(drbdsetup-84 show "$resource" | sed -n 's/.*device[[:space:]]*minor \([0-9]*\);/\1/p')
  [ -n "$minor" ] || return 0
  # A loop device that is in use goes when DRBD lets go of it.
  drbdsetup-84 show "$resource" | grep -o '/dev/loop[0-9]*' | xargs -r losetup --detach
  signal_users TERM
  await $GRACE_SECONDS has_no_users
  signal_users KILL
  # In the background, because held writes would block it. A killed process may keep the device for a moment.
  { unmount; for _ in $(seq $CLOSE_SECONDS); do drbdsetup-84 down "$resource" 2>/dev/null && break; sleep 1; done; } &
  await $CLOSE_SECONDS is_down
  is_down && return
  state | grep -q cs:StandAlone || drbdsetup-84 disconnect "$(address_of this)" "$(address_of remote)" --force
  # The kernel would panic if a request to the disk ended after the detach.
  if is_held && state | grep -q ' lo:0 '; then
    # Held writes may now end as a success. A writer that has got SIGKILL tells nobody.
    signal_users KILL
    drbdsetup-84 detach "$minor" --force && drbdsetup-84 resume-io "$minor"
    await $CLOSE_SECONDS is_down
  fi
}

for resource in $resources; do
  echo "closing the mirrored disk $resource"
  close &
done
wait
