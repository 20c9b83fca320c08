#!/usr/bin/env bash
# PostgreSQL on the mixed lab: commits on a mirror, on DRBD set up by hand between the same two machines with the same cipher,
# and on a plain folder. It counts the flushes of both machines' disks, because an emulator distorts times.
# Then it commits during a full copy, and the home loses power. As root, after deploy/prepare.sh --test. It needs pgbench.
#   bench/mirror.sh [ROUNDS [SECONDS]]      3 rounds of 10 s unless given
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export SKEIN_LAB=${SKEIN_LAB:-bench} SKEIN_LAB_SUBNET=${SKEIN_LAB_SUBNET:-10.95.0}
ROUNDS=${1:-3}
ROUND_SECONDS=${2:-10}
WAIT_SECONDS=600
DATA=/var/lib/postgresql/data
WAYS=(mirror drbd folder)
declare -A PORT=([mirror]=5432 [drbd]=5433 [folder]=5434)
work=$(mktemp -d)
trap 'deploy/lab-vm.sh down; rm -rf "$work"' EXIT

address() { echo "$SKEIN_LAB_SUBNET.${1#h}"; }
on() { bin/skein -H "unix:///run/$SKEIN_LAB-lab-vm/$1/skein.sock" "${@:2}"; }
inside() { deploy/lab-vm.sh exec "$1" bash -ec "PATH=\$PATH:/usr/lib/drbd; $2"; }
sql() { PGCONNECT_TIMEOUT=20 psql -h "$(address "$1")" -p "$2" -U postgres -XqAtc "$3"; }
await() {
  local end=$((SECONDS + WAIT_SECONDS))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "bench: gave up waiting for: $*" >&2; exit 1; }
    sleep 0.2
  done
}
serve() { # WAY MOUNT [FLAG…]
  on h1 service create -dq --name "$1" --env PGDATA=$DATA --stop-signal SIGINT --config src=start,target=/start.sh \
    --publish "mode=host,target=5432,published=${PORT[$1]}" --mount "$2,dst=$DATA" "${@:3}" postgres:test sh /start.sh >/dev/null
}
field() { curl -fsS --unix-socket "/run/$SKEIN_LAB-lab-vm/h1/skein.sock" http://localhost/skein/mirrors | node -p "JSON.parse(fs.readFileSync(0)).Mirrors[0].$1"; }
is_in() { [ "$(field State)" = "$1" ]; }
is_current() { [ "$(field State) $(field Risk)" = 'current ' ]; }

# The cipher of worker/volume/mirror/esp_link.ts, for the port of DRBD by hand.
encrypt() { # HOST FROM TO DIRECTION
  local ends="src $(address "$2") dst $(address "$3")"
  inside "$1" "ip xfrm state add $ends proto esp spi 7789 reqid 7789 mode transport replay-window 1024 \
      aead 'rfc4106(gcm(aes))' 0x$(printf '%040d' "${2#h}") 128
    for end in sport dport; do
      ip xfrm policy add $ends proto tcp \$end 7789 dir $4 tmpl $ends proto esp reqid 7789 mode transport
    done"
}

by_hand() { # HOST PEER
  encrypt "$1" "$1" "$2" out
  encrypt "$1" "$2" "$1" in
  inside "$1" "cd /var/lib/skein; fallocate -l 256M hand.data; fallocate -l 4M hand.meta
    data=\$(losetup -f --show --direct-io=on -b 512 hand.data) meta=\$(losetup -f --show --direct-io=on -b 512 hand.meta)
    drbdmeta --force 1 v08 \$meta flex-external create-md >/dev/null 2>&1
    drbdsetup-84 new-resource hand; drbdsetup-84 new-minor hand 1 0; drbdsetup-84 attach 1 \$data \$meta flexible
    drbdsetup-84 connect hand ipv4:$(address "$1"):7789 ipv4:$(address "$2"):7789 --protocol=C --ping-timeout=30"
}

deploy/lab-vm.sh mixed >/dev/null
for host in h4 h5; do on $host import /var/cache/skein-test/ready-postgres.tar postgres:test >/dev/null & done
wait
on h1 config create start test/cluster/database/start.sh >/dev/null
await serve mirror type=volume,src=mirror,volume-label=skein.mirror=256m
await is_current
home=$(field Home)
peer=$(field Mirror)
by_hand "$home" "$peer"
by_hand "$peer" "$home"
await inside "$home" 'drbdsetup-84 cstate 1 | grep -x Connected'
inside "$home" 'drbdsetup-84 new-current-uuid 1 --clear-bitmap; drbdsetup-84 primary 1
  mkfs.ext4 -q -b 4096 -E nodiscard /dev/drbd1; mkdir -p /srv/hand; mount -o noatime /dev/drbd1 /srv/hand; mkdir /srv/hand/data'
# A volume, because only that gets the image's database.
serve drbd type=volume,src=drbd,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/srv/hand/data --constraint "node.hostname==$home"
serve folder type=volume,src=folder --constraint "node.hostname==$home"
for way in "${WAYS[@]}"; do await sql "$home" "${PORT[$way]}" 'create table rows (at timestamptz)'; done

echo 'insert into rows values (now());' >"$work/insert.sql"
# The 16th figure is the number of flushes.
flushes() { inside "$1" 'cat /sys/block/vdb/stat' | awk '{print $16}'; }
commit() { # WAY NAME
  local at_home at_peer
  at_home=$(flushes "$home") at_peer=$(flushes "$peer")
  pgbench -h "$(address "$home")" -p "${PORT[$1]}" -U postgres -n -c 4 -T "$ROUND_SECONDS" -f "$work/insert.sql" postgres >"$work/said"
  awk '/^tps/ {printf "%.0f\n", $3}' "$work/said" >>"$work/$2"
  echo "$(awk '/actually processed/ {print $NF}' "$work/said") $(($(flushes "$home") - at_home)) $(($(flushes "$peer") - at_peer))" >>"$work/$2.counts"
}
for _ in $(seq "$ROUNDS"); do
  for way in "${WAYS[@]}"; do commit "$way" "$way"; done
done
median() { sort -n "$work/$1" | sed -n "$(((ROUNDS + 1) / 2))p"; }
for way in "${WAYS[@]}"; do
  awk -v way="$way" -v rounds="$(xargs <"$work/$way")" -v own="$(median mirror)" -v other="$(median "$way")" \
    'BEGIN {printf "%-6s %5d commits a second (%s). The mirror has %.2f of that\n", way, other, rounds, own / other}'
  awk '{all += $1; home += $2; peer += $3}
    END {printf "       flushes for a commit: %.2f on the home, %.2f on the other machine\n", home / all, peer / all}' "$work/$way.counts"
done

# A disk that has failed gets a full copy.
disk=/var/lib/skein/mirrors/$(field ID)/data.img
inside "$peer" "chattr +i $disk"
sql "$home" "${PORT[mirror]}" 'insert into rows values (now())'
await is_in alone
inside "$peer" "chattr -i $disk"
left() { inside "$home" 'grep -A1 "^700: cs:SyncSource" /proc/drbd' | grep -o 'oos:[0-9]*' | cut -d: -f2 | grep .; }
await left
first=$(left) began=$SECONDS
commit mirror copy
if last=$(left); then
  awk -v own="$(cat "$work/copy")" -v usual="$(median mirror)" -v rate=$(((first - last) / (SECONDS - began))) \
    'BEGIN {printf "during a copy of %d KiB a second: %d commits a second, %.2f of the usual rate\n", rate, own, own / usual}'
else
  echo 'the copy has ended before its round: choose fewer seconds'
fi
await is_current

began=$(date +%s.%N)
deploy/lab-vm.sh kill "$home"
await sql "$peer" "${PORT[mirror]}" 'insert into rows values (now())'
awk -v began="$began" -v now="$(date +%s.%N)" -v own="$(sql "$peer" "${PORT[mirror]}" 'select extract(epoch from now() - pg_postmaster_start_time())')" \
  'BEGIN {printf "the home loses power: a row is acknowledged after %.1f s, and PostgreSQL has run for %.1f s of them\n", now - began, own}'
