#!/usr/bin/env bash
# A lab of virtual machines: hosts with a kernel of their own (IPVS, cgroup v2). qemu boots Debian's cloud kernel, with KVM
# if a guest starts in it, else in software. Managers are too slow there, so some hosts may be namespaces of deploy/lab.sh.
# The commands are those of deploy/lab.sh, so the same tests run on both. Machines h1…hN (SUBNET.1…N), an outside client
# (SUBNET.250) and this machine (SUBNET.254) are on one bridge in a namespace of its own. `cut` drops packets there.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tools=$here/dist/deploy/lab-vm

# A second lab beside the first needs another name and subnet: SKEIN_LAB=other SKEIN_LAB_SUBNET=10.96.0.
NAME=${SKEIN_LAB:-skein}
SUBNET=${SKEIN_LAB_SUBNET:-10.97.0}
STATE=/var/lib/$NAME-lab-vm
RUN=/run/$NAME-lab-vm
SWITCH=$NAME-vm-switch
CLIENT=$NAME-vm-client
CLIENT_IP=$SUBNET.250
GATEWAY_IP=$SUBNET.253
MACHINE_IP=$SUBNET.254
# An interface has at most 15 characters.
MACHINE_LINK=${NAME:0:8}-labvm0
# The agents have a network of their own in the same namespace. `cut` does not touch it.
MANAGEMENT=10.0.2
# More than any test gives a machine.
CABLE_MTU=9000
MEMORY_MIB=${SKEIN_LAB_VM_MEMORY:-1024}
PACKAGE=${SKEIN_LAB_VM_PACKAGE:-}
DATA_DISK_SIZE=8G
READY_SECONDS=${SKEIN_LAB_VM_READY_SECONDS:-600}
# skeind may take two minutes. A machine whose writes are held would take five.
END_SECONDS=180
PROBE_SECONDS=5
# Keeps the answer to whether a guest starts in KVM here. A reboot empties this directory.
KVM_ANSWER=/run/skein.kvm
# Under this name, deploy/lab.sh takes this lab's switch and client for its own.
NAMESPACE_LAB=$NAME-vm
MIXED_MANAGERS=(h1 h2 h3)
# An emulated machine may be silent for seconds.
MIXED_HEARTBEAT=10s

usage() {
  cat <<'TEXT'
usage: deploy/lab-vm.sh COMMAND

  mixed [N]            raise a swarm: h1, h2 and h3 are managers in namespaces, and N machines (2) run all tasks
  up N [HOST…]         boot machines h1…hN (no swarm yet) and their network. The named hosts are namespaces instead
  down                 end every machine and leave nothing behind
  ls, status           the machines and how they are
  exec HOST CMD…       run a command in a machine (hN), or in the client's network on this machine (client)
  stop HOST [--hard]   end the daemon only (--hard: kill -9); its containers keep running
  start HOST           start the daemon again; a machine that is off is booted
  kill HOST            power off at once
  boot HOST            switch on again, with the same data disk
  shutdown HOST        stop the daemon in order, and power off
  reboot HOST          the same, and boot
  stall HOST [--end]   let each request to the machine's data disk hang (--end: let them go on)
  cut A B [--one-way]  drop all packets between two machines, or a machine and the client (--one-way: only those from A to B)
  heal [A B]           undo one cut, or all
  logs HOST [ARGS…]    the daemon's log (ARGS as for tail)
  console HOST         what the machine wrote on its serial console

Options for every skeind go into SKEIN_LAB_FLAGS, e.g. SKEIN_LAB_FLAGS='--balancer nft' (taken at boot and start).
SKEIN_LAB_VM_MEMORY is MiB of each machine (1024). SKEIN_LAB_VM_ENGINE says what runs the machines: kvm or
tcg; without it kvm where that works, else tcg. The API of hN is the unix socket that `ls` shows.
SKEIN_LAB_VM_PACKAGE names a Debian package of skein, which the machines run in place of this build (taken at up).
With a package for arm64, qemu emulates that processor.
SKEIN_LAB_VM_SYSTEMD=1 boots the machines with systemd and skein's units. It takes no package.
SKEIN_LAB_VM_NEWER_KERNEL=1 gives the machines Debian 13's kernel (taken at up).
TEXT
}

die() { printf 'lab-vm: %s\n' "$*" >&2; exit 1; }
# shellcheck source=deploy/lab-common.sh
. "$here/deploy/lab-common.sh"
number_of() { [[ $1 =~ ^h([1-9][0-9]?)$ ]] || die "no such machine: $1 (machines are h1, h2, …)"; printf '%s' "${BASH_REMATCH[1]}"; }
in_switch() { nsenter --net="/run/netns/$SWITCH" "$@"; }
known_port() { [ "$1" = client ] || known "$1"; }
namespace_lab() { SKEIN_LAB=$NAMESPACE_LAB SKEIN_LAB_SUBNET=$SUBNET "$here/deploy/lab.sh" "$@"; }
is_namespace() { [ -L "$RUN/$1" ]; }
skein_on() { "$here/bin/skein" -H "unix://$RUN/$1/skein.sock" "${@:2}"; }

# alive PIDFILE WORD: the process, if it is still the one that wrote the file.
alive() {
  local pid
  pid=$(cat "$1" 2>/dev/null) && grep -qsza -- "$2" "/proc/$pid/cmdline" && printf '%s' "$pid"
}
machine_pid() { alive "$RUN/$1/machine.pid" "$RUN/$1/"; }
forwarder_pid() { alive "$RUN/forwarder.pid" "$RUN"; }

# Some machines have a /dev/kvm in which no guest ever starts. So this boots one.
has_kvm() { # DIRECTORY-OF-BASE
  if [ ! -e "$KVM_ANSWER" ]; then
    local answer=no
    if [ -w /dev/kvm ] && timeout --kill-after=1 $PROBE_SECONDS qemu-system-x86_64 -nodefaults -no-user-config -display none \
      -accel kvm -cpu host -m 256 -kernel "$1/vmlinuz" -initrd "$1/initramfs.gz" -serial stdio -no-reboot \
      -append 'console=ttyS0 quiet lab.probe' 2>/dev/null </dev/null | grep -q 'a guest runs'; then
      answer=yes
    fi
    echo "$answer" >"$KVM_ANSWER"
  fi
  [ "$(cat "$KVM_ANSWER")" = yes ]
}

is_arm64() { [[ ${1##*/} = arm64-* ]]; } # DIRECTORY-OF-BASE

engine() { # DIRECTORY-OF-BASE
  if is_arm64 "$1"; then printf tcg; return; fi
  case ${SKEIN_LAB_VM_ENGINE:-} in
    kvm | tcg) printf '%s' "$SKEIN_LAB_VM_ENGINE" ;;
    '') if has_kvm "$1"; then printf kvm; else printf tcg; fi ;;
    *) die "SKEIN_LAB_VM_ENGINE is kvm or tcg" ;;
  esac
}

raise_network() { # MACHINE…
  [ -e "$tools/forwarder.js" ] && [ -e "$here/dist/.built" ] || die "skein is not built: run deploy/prepare.sh first"
  [ -e /dev/net/tun ] || { mkdir -p /dev/net && mknod /dev/net/tun c 10 200; }
  if ! has_namespace "$SWITCH"; then
    raise_bridge
    ip -n "$SWITCH" link add agents type bridge forward_delay 0
    ip -n "$SWITCH" address add "$MANAGEMENT.254/24" dev agents
    ip -n "$SWITCH" link set agents up
    in_switch nft -f - <<'RULES'
table bridge lab {
  set cuts { type ifname . ifname; }
  chain forward { type filter hook forward priority 0; policy accept; iifname . oifname @cuts drop; }
}
RULES
    ip netns add "$CLIENT"
    ip -n "$CLIENT" link set lo up
    link_to_bridge client "$CLIENT" "$CLIENT_IP"
  fi
  if ! forwarder_pid >/dev/null; then
    (
      cd /
      exec setsid nsenter --net="/run/netns/$SWITCH" node "$tools/forwarder.js" "$RUN" "$MANAGEMENT" "$@" >>"$STATE/forwarder.log" 2>&1 </dev/null
    ) &
    echo $! >"$RUN/forwarder.pid"
    disown
    local end=$((SECONDS + READY_SECONDS))
    until [ -S "$RUN/${*: -1}/skein.sock" ]; do
      [ "$SECONDS" -lt "$end" ] || die "the forwarder of the machines' sockets does not start: $(tail -n 5 "$STATE/forwarder.log")"
      sleep 0.05
    done
  fi
}

# plug HOST: its links to the two bridges. `cut` uses their names.
plug() {
  ip -n "$SWITCH" link show "$1" >/dev/null 2>&1 && return
  ip -n "$SWITCH" tuntap add dev "$1" mode tap
  ip -n "$SWITCH" link set "$1" mtu $CABLE_MTU master $BRIDGE up
  ip -n "$SWITCH" tuntap add dev "agent-$1" mode tap
  ip -n "$SWITCH" link set "agent-$1" master agents up
}

boot_machine() { # HOST BASE
  local host=$1 base=$2 number engine words
  number=$(number_of "$host")
  machine_pid "$host" >/dev/null && return
  mkdir -p "$STATE/$host" "$RUN/$host"
  engine=$(engine "$base")
  printf '%s\n' "$engine" >"$RUN/$host/engine"
  if [ ! -e "$STATE/$host/data.img" ]; then
    truncate -s $DATA_DISK_SIZE "$STATE/$host/data.img"
    PATH=$PATH:/usr/sbin mkfs.ext4 -q -F -m 0 -O quota,project -E lazy_itable_init=1,lazy_journal_init=1 "$STATE/$host/data.img"
  fi
  plug "$host"
  words="quiet lab.name=$host lab.address=$SUBNET.$number lab.address6=$(address6_of "$SUBNET.$number") lab.gateway=$GATEWAY_IP lab.mtu=${SKEIN_LAB_VM_MTU:-1500} lab.management=$MANAGEMENT.$number lab.flags=$(printf '%s' "${SKEIN_LAB_FLAGS:-}" | tr ' ' ',')"
  [ "${SKEIN_LAB_VM_SYSTEMD:-}" != 1 ] || words+=' lab.systemd'
  boot_qemu "$host" "$number" "$base" "$words" "$engine"
}

mac_of() { printf '52:54:00:5e:%s:%02x' "$1" "$2"; } # NETWORK NUMBER

boot_qemu() { # HOST NUMBER BASE WORDS ENGINE
  local host=$1 number=$2 base=$3 words=$4 accel=$5 cpu=host qemu=qemu-system-x86_64 board=pc console=ttyS0
  # qemu emulates the vector and string instructions of later models slowly. Without random addresses it can reuse translations.
  # The kernel's check of its timer panics if this machine is busy at that moment.
  # Under qemu 7.2 a kernel can crash with wrong flags in its allocator, probably at cmpxchg16b. So it does without.
  [ "$accel" = kvm ] || { accel=tcg,thread=multi; cpu=Westmere; words+=' init_on_alloc=0 norandmaps no_timer_check clearcpuid=cx16'; }
  # Ampere Altra and Graviton 2 have this core.
  if is_arm64 "$base"; then qemu=qemu-system-aarch64 board=virt cpu=neoverse-n1 console=ttyAMA0; fi
  # cache=unsafe: what the guest wrote survives its power-off in the memory of this machine. It need not reach the disk.
  in_switch $qemu -name "$NAME-$host" -nodefaults -no-user-config -no-reboot \
    -display none -daemonize -pidfile "$RUN/$host/machine.pid" -machine $board -accel "$accel" -cpu $cpu -smp 1 -m "$MEMORY_MIB" \
    -serial "file:$RUN/$host/console.log" -monitor "unix:$RUN/$host/monitor.sock,server=on,wait=off" \
    -kernel "$base/vmlinuz" -initrd "$base/initramfs.gz" -append "console=$console panic=-1 mitigations=off $words" \
    -drive "if=none,id=root,file=$base/root.img,format=raw,snapshot=on" -device virtio-blk-pci,drive=root \
    -drive "if=none,id=data,file=$STATE/$host/data.img,format=raw,cache=unsafe" -device virtio-blk-pci,drive=data \
    -drive "if=none,id=product,file=$STATE/product.img,format=raw,readonly=on" -device virtio-blk-pci,drive=product \
    -device virtio-rng-pci \
    -netdev "tap,id=cable,ifname=$host,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=cable,mac=$(mac_of 00 "$number"),host_mtu=$CABLE_MTU" \
    -netdev "tap,id=agent,ifname=agent-$host,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=agent,mac=$(mac_of 01 "$number")" || die "$host: qemu does not start"
  # The same as FIRST does. qemu starts a session of its own, so FIRST has no effect on it.
  { echo -10 >"/proc/$(cat "$RUN/$host/machine.pid")/autogroup"; } 2>/dev/null || true
}

raise_namespace_host() {
  mkdir -p "/var/lib/$NAMESPACE_LAB-lab/$1"
  ln -sfT "/run/$NAMESPACE_LAB-lab/$1" "$RUN/$1"
  namespace_lab boot "$1"
}

await_daemon() {
  local host=$1 end=$((SECONDS + READY_SECONDS))
  until curl -fsS --max-time 10 --unix-socket "$RUN/$host/skein.sock" http://localhost/_ping >/dev/null 2>&1; do
    if [ "$SECONDS" -ge "$end" ] || ! machine_pid "$host" >/dev/null; then
      tail -n 20 "$RUN/$host/console.log" >&2 || true
      machine_pid "$host" >/dev/null || die "$host: the machine ended while it booted (console: $RUN/$host/console.log)"
      die "$host: skeind did not answer within $READY_SECONDS s (console: $RUN/$host/console.log)"
    fi
    sleep 0.2
  done
}

in_machine() { # HOST CMD…
  local host=$1
  shift
  machine_pid "$host" >/dev/null || die "$host is off"
  node "$tools/run.js" "$RUN/$host/agent.sock" "$@"
}

power_off() {
  local pid
  pid=$(machine_pid "$1") || return 0
  kill -KILL "$pid"
  await_end "$pid" 10 || die "$1: process $pid cannot be killed"
  rm -f "$RUN/$1/machine.pid"
}

base_directory() {
  if [ ! -e "$STATE/base" ]; then
    mkdir -p "$STATE" "$RUN"
    local architecture=amd64
    [ -z "$PACKAGE" ] || architecture=$(dpkg-deb --field "$PACKAGE" Architecture) || die "$PACKAGE is no Debian package"
    # `set -e` does not hold within $(…).
    "$here/deploy/lab-vm/image.sh" base "$architecture" >"$STATE/base.new" || exit
    "$here/deploy/lab-vm/image.sh" product "$STATE/product.img" "$PACKAGE" || exit
    mv "$STATE/base.new" "$STATE/base"
  fi
  cat "$STATE/base"
}

raise_hosts() { # COUNT [NAMESPACE-HOST…]
  need_root
  [[ ${1:-} =~ ^[1-9][0-9]?$ ]] || die "up needs the number of hosts, 1 to 99"
  command -v qemu-system-x86_64 >/dev/null || die "qemu-system-x86 is missing: run deploy/prepare.sh --test"
  local count=$1 host base all machines=()
  shift
  all=$(seq -s ' ' -f 'h%g' "$count")
  for host in "$@"; do [[ " $all " == *" $host "* ]] || die "$host is none of the hosts $all"; done
  for host in $all; do [[ " $* " == *" $host "* ]] || machines+=("$host"); done
  [ "${#machines[@]}" -gt 0 ] || die "no host would be a machine: use deploy/lab.sh"
  if forwarder_pid >/dev/null && [ "$(cat "$STATE/layout")" != "$count $*" ]; then
    die "the lab is up with other hosts: end it first (down)"
  fi
  base=$(base_directory)
  echo "$count $*" >"$STATE/layout"
  for host in $all; do mkdir -p "$STATE/$host"; done
  for host in "${machines[@]}"; do mkdir -p "$RUN/$host"; done
  raise_network "${machines[@]}"
  for host in "${machines[@]}"; do boot_machine "$host" "$base"; done
  for host in "$@"; do raise_namespace_host "$host"; done
  for host in "${machines[@]}"; do await_daemon "$host"; done
}

# The managers are drained, so that no task and no mirror uses this machine's kernel.
command_mixed() { # MACHINES
  [[ $1 =~ ^[1-9]$ ]] || die "mixed needs the number of machines, 1 to 9"
  local host role availability
  raise_hosts $((${#MIXED_MANAGERS[@]} + $1)) "${MIXED_MANAGERS[@]}"
  [ "$(skein_on h1 info --format '{{.Swarm.LocalNodeState}}')" = inactive ] ||
    die "the lab has a swarm already: use that, or end the lab first (down)"
  skein_on h1 swarm init --advertise-addr "$SUBNET.1" --availability drain --dispatcher-heartbeat $MIXED_HEARTBEAT >/dev/null
  for host in $(hosts | tail -n +2); do
    if is_namespace "$host"; then role=manager availability=drain; else role=worker availability=active; fi
    skein_on "$host" swarm join --token "$(skein_on h1 swarm join-token -q $role)" --availability $availability \
      --advertise-addr "$SUBNET.$(number_of "$host")" "$SUBNET.1:2377" >/dev/null
  done
}

command_down() {
  need_root
  local host pid
  for host in $(hosts); do power_off "$host"; done
  if pid=$(forwarder_pid); then
    kill -KILL "$pid"
    await_end "$pid" 10 || die "process $pid cannot be killed"
  fi
  # This also removes the switch and the client.
  namespace_lab down
  insist_gone "$MACHINE_LINK"
  rm -rf "$RUN" "$STATE"
}

command_ls() {
  local host kind state
  printf '%-6s %-10s %-14s %-8s %s\n' HOST KIND ADDRESS STATE SOCKET
  for host in $(hosts); do
    if is_namespace "$host"; then kind=namespace; else kind=machine; fi
    if ! machine_pid "$host" >/dev/null && ! has_namespace "$NAMESPACE_LAB-$host"; then
      state=off
    elif curl -fsS --max-time 5 --unix-socket "$RUN/$host/skein.sock" http://localhost/_ping >/dev/null 2>&1; then
      state=up
    else
      state=stopped
    fi
    printf '%-6s %-10s %-14s %-8s %s\n' "$host" "$kind" "$SUBNET.$(number_of "$host")" "$state" "$RUN/$host/skein.sock"
  done
}

command_exec() {
  [ $# -ge 2 ] || die "exec needs a machine and a command"
  local host=$1
  shift
  if [ "$host" = client ]; then
    has_namespace "$CLIENT" || die "the lab is not up"
    exec nsenter --net="/run/netns/$CLIENT" "$@"
  fi
  known "$host"
  in_machine "$host" "$@"
}

command_boot() {
  need_root
  known "$1"
  boot_machine "$1" "$(base_directory)"
  await_daemon "$1"
}

command_start() {
  known "$1"
  if machine_pid "$1" >/dev/null; then
    SKEIN_LAB_PASS_SKEIN_FLAGS=${SKEIN_LAB_FLAGS:-} in_machine "$1" /etc/lab/skeind start
    await_daemon "$1"
  else
    command_boot "$1"
  fi
}

command_stop() {
  known "$1"
  if [ "${2:-}" = --hard ]; then in_machine "$1" /etc/lab/skeind kill; else in_machine "$1" /etc/lab/skeind stop; fi
}

command_shutdown() {
  need_root
  known "$1"
  local pid
  pid=$(machine_pid "$1") || die "$1 is off"
  # Power off after this command has ended, because a machine that is off sends no answer.
  in_machine "$1" sh -c 'end="systemctl --no-block start reboot.target"
    [ -d /run/systemd/system ] || { /etc/lab/skeind stop; sync; end="poweroff -f"; }
    setsid sh -c "sleep 0.5; $end" >/dev/null 2>&1 </dev/null &'
  await_end "$pid" $END_SECONDS || die "$1 does not power off: $(tail -n 20 "$RUN/$1/console.log")"
}

command_stall() { # HOST [--end]
  need_root
  known "$1"
  local bytes_a_second=1
  # For qemu, 0 is no limit.
  [ "$2" != --end ] || bytes_a_second=0
  node -e 'net.connect(process.argv[1]).end(process.argv[2] + "\n").resume()' \
    "$RUN/$1/monitor.sock" "block_set_io_throttle data $bytes_a_second 0 0 0 0 0"
}

command_cut() {
  need_root
  known_port "$1"; known_port "$2"
  in_switch nft add element bridge lab cuts "{ $1 . $2 }"
  [ "${3:-}" = --one-way ] || in_switch nft add element bridge lab cuts "{ $2 . $1 }"
}

command_heal() {
  need_root
  has_namespace "$SWITCH" || die "the lab is not up"
  if [ $# -ge 2 ]; then
    known_port "$1"; known_port "$2"
    in_switch nft delete element bridge lab cuts "{ $1 . $2 }" 2>/dev/null || true
    in_switch nft delete element bridge lab cuts "{ $2 . $1 }" 2>/dev/null || true
  else
    in_switch nft flush set bridge lab cuts
  fi
}

main() {
  local command=${1:-}
  [ $# -eq 0 ] || shift
  if is_namespace "${1:-}"; then
    case $command in
      exec | stop | start | kill | boot | logs) namespace_lab "$command" "$@"; return ;;
      shutdown | reboot | stall | console) die "$1 is a namespace, and $command is for machines" ;;
    esac
  fi
  case $command in
    mixed) command_mixed "${1:-2}"; command_ls ;;
    up) raise_hosts "$@"; command_ls ;;
    down) command_down ;;
    ls | status) command_ls ;;
    exec) command_exec "$@" ;;
    stop) command_stop "${1:-}" "${2:-}" ;;
    start) command_start "${1:-}" ;;
    kill) need_root; known "${1:-}"; power_off "$1" ;;
    boot) command_boot "${1:-}" ;;
    shutdown) command_shutdown "${1:-}" ;;
    reboot) command_shutdown "${1:-}"; command_boot "$1" ;;
    stall) command_stall "${1:-}" "${2:-}" ;;
    cut) command_cut "${1:-}" "${2:-}" "${3:-}" ;;
    heal) command_heal "$@" ;;
    logs) known "${1:-}"; in_machine "$1" tail "${@:2}" /var/lib/skein/skeind.log ;;
    console) known "${1:-}"; cat "$RUN/$1/console.log" ;;
    -h | --help | help) usage ;;
    '') usage >&2; exit 1 ;;
    *) usage >&2; die "no such command: $command" ;;
  esac
}

main "$@"
