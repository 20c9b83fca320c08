# Gives hosts of deploy/lab.sh the shapes of rented servers. `lab.sh shape HOST a-b ARGS…` calls `shape_a_b HOST ARGS…`.
# A shape lasts until its host is killed. deploy/lab.sh sources this file.
# shellcheck shell=bash

# The subnet between a host and its router.
INNER_SUBNET=192.168.77

on_host() { nsenter --net="/run/netns/$NAME-$1" "${@:2}"; }

command_shape() {
  need_root
  known "$1"
  local shape=shape_${2//-/_}
  declare -F "$shape" >/dev/null || die "no such shape: $2 (see deploy/lab.sh help)"
  "$shape" "$1" "${@:3}"
}

shape_two_addresses() {
  ip -n "$NAME-$1" -batch - <<LINKS
link add eth1 type veth peer name cable
address add 192.0.2.$(number_of "$1")/24 dev eth1
link set eth1 up
link set cable up
LINKS
}

# A router takes the host's place and address on the bridge.
shape_masquerade() {
  local router=$1-router outer
  outer=$(address_of "$1")
  ip netns add "$NAME-$router"
  ip -n "$NAME-$1" link set eth0 netns "$NAME-$router"
  ip -n "$NAME-$router" -batch - <<LINKS
address add $outer/24 dev eth0
link set eth0 up
route add default via $GATEWAY_IP
link add inner type veth peer name eth0 netns $NAME-$1
address add $INNER_SUBNET.254/24 dev inner
link set inner up
LINKS
  ip -n "$NAME-$1" -batch - <<LINKS
address add $INNER_SUBNET.$(number_of "$1")/24 dev eth0
link set eth0 up
route add default via $INNER_SUBNET.254
LINKS
  on_host "$router" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
  on_host "$router" nft -f - <<RULES
table ip skein_lab {
  chain arrive { type nat hook prerouting priority dstnat; }
  chain leave { type nat hook postrouting priority srcnat; oifname "eth0" snat to $outer; }
}
RULES
}

# The host cannot reach itself at its outer address.
shape_nat() {
  shape_masquerade "$1"
  on_host "$1-router" nft add rule ip skein_lab arrive iifname eth0 dnat to "$INNER_SUBNET.$(number_of "$1")"
}

# A veth carries many segments as one packet, whatever its MTU. A wire does not.
send_single_packets() {
  local host
  for host in $(hosts); do
    if has_namespace "$NAME-$host"; then ip -n "$NAME-$host" link set eth0 gso_max_segs 1; fi
  done
}

shape_mtu() {
  [[ ${2:-} =~ ^[0-9]+$ ]] || die "mtu needs a number of bytes"
  send_single_packets
  ip -n "$NAME-$1" link set eth0 mtu "$2"
  ip -n "$SWITCH" link set "$1" mtu "$2"
}

# No ICMP tells of the loss. TCP between hosts passes, as it does where a router lowers its segment size.
shape_narrow() {
  [[ ${2:-} =~ ^[0-9]+$ ]] || die "narrow needs a number of bytes"
  send_single_packets
  on_host "$1" nft -f - <<RULES
table inet skein_lab_narrow
delete table inet skein_lab_narrow
table inet skein_lab_narrow {
  chain arrive { type filter hook prerouting priority -450; iifname "eth0" meta l4proto != tcp meta length > $2 drop; }
}
RULES
}

shape_closed_udp() {
  [[ ${2:-} =~ ^[0-9]+$ ]] || die "closed-udp needs a port"
  on_host "$1" nft -f - <<RULES
table inet skein_lab_closed {
  chain arrive { type filter hook prerouting priority -400; udp dport $2 drop; }
}
RULES
}

shape_address() {
  [[ ${2:-} == "$SUBNET".* ]] || die "the new address must be one of $SUBNET.0/24"
  local before
  before=$(address_of "$1")
  printf '%s' "$2" >"$STATE/$1/address"
  # Delete the old address first, because the kernel deletes a second address of the same subnet with it.
  ip -n "$NAME-$1" address del "$before/24" dev eth0
  ip -n "$NAME-$1" address add "$2/24" dev eth0
  give6 "$2" eth0 -n "$NAME-$1"
  ip -n "$NAME-$1" address del "$(address6_of "$before")/64" dev eth0 2>/dev/null || true
  # The kernel deleted the default route with the old address.
  ip -n "$NAME-$1" route replace default via "$GATEWAY_IP"
}
