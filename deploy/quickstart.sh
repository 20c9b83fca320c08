#!/usr/bin/env bash
# Shows skein on three hosts of this one machine. It installs what is missing, builds skein, starts the lab, makes a
# swarm, runs a web service behind the routing mesh, scales it, and kills the leader's host. Safe to run again.
#   deploy/quickstart.sh         set up and show
#   deploy/quickstart.sh down    end the lab and leave nothing behind
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
lab=deploy/lab.sh
PORT=8080
SUBNET=${SKEIN_LAB_SUBNET:-10.99.0}

if [ -t 1 ]; then bold=$'\033[1m' plain=$'\033[0m'; else bold='' plain=''; fi
step() { printf '\n%s== %s%s\n' "$bold" "$*" "$plain"; }
run() { printf '%s$ %s%s\n' "$bold" "$*" "$plain"; "$@"; }
# on HOST CMD…: shows the command as a person on that host would type it.
on() { local host=$1; shift; printf '%s%s$ %s%s\n' "$bold" "$host" "$*" "$plain"; "$lab" exec "$host" "$@"; }
quiet_on() { "$lab" exec "$@"; }
die() { printf 'quickstart: %s\n' "$*" >&2; exit 1; }
[ "$(id -u)" = 0 ] || die "must run as root, because it makes namespaces, mounts and cgroups (try: sudo $0${*:+ $*})"

if [ "${1:-}" = down ]; then
  "$lab" down
  rm -f "${TMPDIR:-/tmp}"/skein-web.tar
  echo "The lab is gone; node_modules and dist stay."
  exit 0
fi
[ $# -eq 0 ] || die "usage: deploy/quickstart.sh [down]"

# wait_for SECONDS WHAT COMMAND…: until the command succeeds.
wait_for() {
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@"; do
    [ "$SECONDS" -lt "$end" ] || die "timed out while waiting for: $what"
    sleep 0.2
  done
}

# Sends three requests to each host. The mesh spreads them over the replicas.
ask_each_host() {
  local host answer _
  for host in "$@"; do
    for _ in 1 2 3; do
      answer=$(quiet_on client curl -fsS --max-time 5 "http://$SUBNET.${host#h}:$PORT/") || die "port $PORT of $host did not answer"
      printf '  port %s of %-3s -> %s\n' "$PORT" "$host" "$answer"
    done
  done
}

leader_host() {
  local host
  for host in h1 h2 h3; do
    quiet_on "$host" skein node ls --format '{{.Hostname}} {{.ManagerStatus}}' 2>/dev/null | awk '$2 == "Leader" {print $1}' | grep . && return
  done
  return 1
}

deploy/prepare.sh

step "Three hosts on this machine (network namespaces, each with its own skeind)"
"$lab" down
run "$lab" up 3

step "One swarm"
on h1 skein swarm init --advertise-addr "$SUBNET.1"
token=$(quiet_on h1 skein swarm join-token -q manager)
for host in h2 h3; do
  printf '%s%s$ skein swarm join --token %s… %s.1:2377%s\n' "$bold" "$host" "${token:0:16}" "$SUBNET" "$plain"
  quiet_on "$host" skein swarm join --token "$token" "$SUBNET.1:2377"
done

step "A small web image, made from busybox (no download), on each host"
image=${TMPDIR:-/tmp}/skein-web.tar
deploy/web-image.sh "$image"
for host in h1 h2 h3; do
  quiet_on "$host" skein image import --change 'CMD ["/bin/busybox", "httpd", "-f", "-vv", "-p", "0.0.0.0:80", "-h", "/www"]' \
    --change 'ENV PATH=/bin' "$image" web:1 >/dev/null
done
on h1 skein image ls

step "A service of three replicas behind the routing mesh"
on h1 skein service create --name web --init --replicas 3 --publish "$PORT:80" \
  --env 'TASK_SLOT={{.Task.Slot}}' --hostname '{{.Node.Hostname}}' web:1
on h1 skein node ls
on h1 skein service ps web

step "Requests from the outside client ($SUBNET.250) to port $PORT of each host"
ask_each_host h1 h2 h3

step "Five replicas"
on h1 skein service scale web=5

leader=$(leader_host) || die "no leader"
survivors=()
for host in h1 h2 h3; do [ "$host" = "$leader" ] || survivors+=("$host"); done
step "The leader is $leader: its host dies now"
start=$(date +%s%N)
run "$lab" kill "$leader"
runs_without_leader() {
  local nodes
  nodes=$(quiet_on "${survivors[0]}" skein service ps web --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' 2>/dev/null) || return 1
  [ "$(grep -c ' Running' <<<"$nodes")" = 5 ] && ! grep -q "^$leader " <<<"$nodes" || return 1
  # The new leader knows the state of every node, the dead one too.
  nodes=$(quiet_on "${survivors[0]}" skein node ls --format '{{.Status}}' 2>/dev/null) || return 1
  ! grep -q Unknown <<<"$nodes"
}
wait_for 60 "five replicas on ${survivors[*]}" runs_without_leader
printf 'all replicas run on %s after %s ms\n' "${survivors[*]}" "$((($(date +%s%N) - start) / 1000000))"
on "${survivors[0]}" skein node ls
on "${survivors[0]}" skein service ps web --filter desired-state=running
ask_each_host "${survivors[@]}"

step "What to try next"
next() { printf '  %-62s %s\n' "$1" "$2"; }
next "$lab boot $leader" 'the dead host comes back'
next "$lab exec ${survivors[0]} skein service update --env-add V=2 web" 'a rolling update'
next "$lab exec ${survivors[0]} skein exec web ls /" 'a command in a replica, wherever it runs'
next "$lab exec ${survivors[0]} skein service logs web" 'logs of all replicas'
! command -v docker >/dev/null || next "$lab exec ${survivors[0]} docker service ls" 'the docker command works too'
next "curl http://$SUBNET.${survivors[0]#h}:$PORT/" 'from this machine'
next "$lab" "the lab's other commands"
next 'deploy/quickstart.sh down' 'ends it, leaves nothing behind'
