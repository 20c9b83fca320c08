# Shapes that give a host of deploy/lab.sh a firewall, with the cluster's ports open. deploy/lab.sh sources this file.
# ufw and firewalld run in the root of deploy/firewall-root.sh, with the host's network and an /etc, /run and bus of its own.
# shellcheck shell=bash

FIREWALL_ROOT=/var/cache/skein-test/firewalls

# give_program HOST PROGRAM: puts a program of that root on the PATH of the host's daemon and of `lab.sh exec`.
give_program() {
  local own=$STATE/$1/firewall
  "$here/deploy/firewall-root.sh"
  mkdir -p "$own/bin" "$own/log" "$own/run/dbus"
  [ -e "$own/etc" ] || cp -a "$FIREWALL_ROOT/etc" "$own"
  cat >"$own/bin/$2" <<SCRIPT
#!/bin/sh
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin nsenter --net=/run/netns/$NAME-$1 unshare --mount sh -ec '
  cd $FIREWALL_ROOT
  mount --bind $own/etc etc
  mount --bind $own/run run
  mount --bind $own/log var/log
  mount --bind /dev dev
  mount -t proc proc proc
  exec chroot . "\$@"' sh $2 "\$@"
SCRIPT
  chmod +x "$own/bin/$2"
}

run_program() { "$STATE/$1/firewall/bin/$2" "${@:3}" >/dev/null; }

shape_ufw() {
  give_program "$1" ufw
  run_program "$1" ufw allow 2377/tcp
  run_program "$1" ufw allow 4789/udp
  run_program "$1" ufw --force enable
}

shape_firewalld() {
  local program dir end=$((SECONDS + READY_SECONDS))
  for program in dbus-daemon firewalld firewall-cmd; do give_program "$1" "$program"; done
  (
    # So that they end with the host.
    for dir in $(cgroup_dirs "$1/daemon"); do echo "$BASHPID" >"$dir/cgroup.procs"; done
    run_program "$1" dbus-daemon --system --fork --nopidfile 2>"$STATE/$1/firewall/log/dbus"
    run_program "$1" firewalld --nopid
  ) </dev/null
  until run_program "$1" firewall-cmd --state 2>/dev/null; do
    [ "$SECONDS" -lt "$end" ] || die "$1: firewalld did not start within $READY_SECONDS s"
    sleep 0.3
  done
  run_program "$1" firewall-cmd --add-port=2377/tcp --add-port=4789/udp
  run_program "$1" firewall-cmd --permanent --add-port=2377/tcp --add-port=4789/udp
}

shape_forward_reject() {
  on_host "$1" iptables -A FORWARD -j REJECT --reject-with icmp-host-prohibited
}

shape_nftables() {
  on_host "$1" nft -f - <<RULES
table inet filter {
  chain forward { type filter hook forward priority filter; ct state established,related accept; reject; }
}
RULES
}
