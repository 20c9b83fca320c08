# Functions that deploy/lab.sh and deploy/lab-vm.sh share: the list of hosts, the bridge in a namespace of its own, and
# waiting until processes and links are gone. The two scripts source this file. Before that they set NAME, SUBNET, STATE,
# SWITCH, GATEWAY_IP, MACHINE_IP and MACHINE_LINK, and define `die`.
# shellcheck shell=bash

# `setsid sh -c "$FIRST" sh COMMAND…` gives a command more processor time than the many containers and clients of a test,
# as CPUWeight does in deploy/systemd/skeind.service. The kernel shares the processors among sessions (autogroups).
# shellcheck disable=SC2034
FIRST='{ echo -10 >/proc/self/autogroup; } 2>/dev/null; exec "$@"'
BRIDGE=skein-br0

need_root() { [ "$(id -u)" = 0 ] || die "must run as root (namespaces, mounts and links)"; }
hosts() { [ -d "$STATE" ] || return 0; find "$STATE" -mindepth 1 -maxdepth 1 -type d -name 'h[0-9]*' -printf '%f\n' | sort -V; }
known() { # HOST
  [ -n "$1" ] || die "a host is missing in the command: see $0 --help"
  [ -d "$STATE" ] || die "the lab is not up"
  [ -d "$STATE/$1" ] || die "no such host: $1 (up: $(hosts | paste -s -d ' '))"
}
# address6_of ADDRESS: the IPv6 address that belongs to an IPv4 address of the lab: fd0a:63:0::N for 10.99.0.N.
address6_of() {
  local a b c n
  IFS=. read -r a b c n <<<"$1"
  printf 'fd%02x:%x:%x::%x' "$a" "$b" "$c" "$n"
}
# give6 ADDRESS LINK [OPTIONS of ip]: adds that IPv6 address to a link, if this machine has IPv6.
give6() {
  local address=$1 link=$2
  shift 2
  [ ! -e /proc/sys/net/ipv6 ] || ip "$@" address replace "$(address6_of "$address")/64" dev "$link" nodad
}
has_namespace() { [ -e "/run/netns/$1" ]; }

# Repeats a command until it works, because an interface stays a moment after its namespace was removed.
insist() {
  local tries=50
  until "$@" 2>/dev/null; do
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || { "$@"; return; }
    sleep 0.1
  done
}

insist_gone() { # LINK
  local tries=50
  while has_link "$1"; do
    ip link delete "$1" 2>/dev/null || true
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || die "interface $1 cannot be deleted"
    sleep 0.1
  done
}

await_end() { # PID SECONDS
  local end=$((SECONDS + $2))
  while [ -d "/proc/$1" ] && [ "$(sed -n 's/^State:\t\(.\).*/\1/p' "/proc/$1/status" 2>/dev/null)" != Z ]; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.05
  done
}

# Makes the lab's bridge in a namespace of its own, where this machine's firewall does not filter it.
raise_bridge() {
  has_namespace "$SWITCH" && return
  ip netns add "$SWITCH"
  ip -n "$SWITCH" link set lo up
  ip -n "$SWITCH" link add $BRIDGE type bridge forward_delay 0
  ip -n "$SWITCH" link set $BRIDGE up
  nsenter --net="/run/netns/$SWITCH" sh -c 'for f in /proc/sys/net/bridge/bridge-nf-call-*; do [ ! -e "$f" ] || echo 0 >"$f"; done' 2>/dev/null || true
  close_way_out
  link_machine
}

# The hosts' default gateway. It refuses every packet at once, so no lab reaches the internet, and
# a daemon that asks for a public registry fails in milliseconds instead of timing out.
close_way_out() {
  ip -n "$SWITCH" address add "$GATEWAY_IP/24" dev $BRIDGE
  ip -n "$SWITCH" route add unreachable default
  nsenter --net="/run/netns/$SWITCH" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward; echo 0 >/proc/sys/net/ipv4/icmp_ratelimit'
}

has_link() { ip link show "$1" >/dev/null 2>&1; }

# This machine's own place on the bridge.
link_machine() {
  insist ip link add "$MACHINE_LINK" type veth peer name machine netns "$SWITCH"
  ip -n "$SWITCH" link set machine master $BRIDGE up
  ip address add "$MACHINE_IP/24" dev "$MACHINE_LINK"
  give6 "$MACHINE_IP" "$MACHINE_LINK"
  ip link set "$MACHINE_LINK" up
}

# link_to_bridge PORT NAMESPACE ADDRESS: a host's or the client's eth0.
link_to_bridge() {
  insist ip -n "$SWITCH" link add "$1" type veth peer name eth0 netns "$2"
  ip -n "$SWITCH" link set "$1" master $BRIDGE up
  ip -n "$2" address add "$3/24" dev eth0
  give6 "$3" eth0 -n "$2"
  ip -n "$2" link set eth0 up
  ip -n "$2" route add default via "$GATEWAY_IP"
}
