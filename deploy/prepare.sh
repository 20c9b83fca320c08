#!/usr/bin/env bash
# Installs what skein needs on a Debian machine (apt and npm packages), and builds skein. Safe to run again: it does only
# what is missing or out of date.
#   deploy/prepare.sh            for a node
#   deploy/prepare.sh --dev      also keeps the npm packages for development, which the benches use
#   deploy/prepare.sh --test     also installs what the tests use: a docker client, a registry, a compiler, …
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

say() { printf '\033[1m==>\033[0m %s\n' "$*"; }
die() { printf 'prepare: %s\n' "$*" >&2; exit 1; }

[ "$(id -u)" = 0 ] || die "must run as root: skein makes namespaces, mounts and cgroups (try: sudo $0)"
command -v node >/dev/null || die "node is missing: install Node.js 26 or later with npm, then run this again"
node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' ||
  die "node $(node --version) is too old, and 26 or later is needed: run deploy/fetch-node.sh /usr/local"

packages=(runc crun conmon nftables iproute2 busybox-static procps util-linux curl ca-certificates tini rsync libbz2-1.0 liblzma5 libzstd1)
# Containers are confined by AppArmor where the kernel has it.
grep -qsx Y /sys/module/apparmor/parameters/enabled && packages+=(apparmor)
[ "${1:-}" != --test ] || packages+=(chromium git openssh-client docker-registry xz-utils bzip2 zstd apache2-utils iputils-ping wrk ethtool iptables pebble)

# ensure_packages PACKAGE…: installs those that are missing. False when apt cannot give them.
ensure_packages() {
  local package missing=()
  for package in "$@"; do
    dpkg-query -W -f='${db:Status-Status}\n' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
  done
  [ "${#missing[@]}" -gt 0 ] || return 0
  command -v apt-get >/dev/null || { say "missing: ${missing[*]} (there is no apt-get: install their counterparts by hand)"; return 1; }
  say "installing ${missing[*]}"
  export DEBIAN_FRONTEND=noninteractive
  # No package may start its service, because a registry or a container daemon would take ports and change rules.
  policy=/usr/sbin/policy-rc.d
  if [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy" && own_policy=1
  fi
  apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null 2>&1 || {
    apt-get update -qq
    apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
  }
}

own_policy=
trap 'rm -rf .next; [ -z "$own_policy" ] || rm -f "$policy"' EXIT
ensure_packages "${packages[@]}" || die "apt-get could not install every package: see above"
# skeind runs its own HAProxy for domains. The package's service must not start at the next boot either.
if ! PATH=$PATH:/usr/local/sbin:/usr/sbin command -v haproxy >/dev/null; then
  ensure_packages haproxy || say "haproxy cannot be installed: this node will serve no domains"
  systemctl disable haproxy.service >/dev/null 2>&1 || true
fi
# For the lab of virtual machines: 20 MB to fetch, 100 MB installed. Without qemu, test/run.sh skips its tests.
if [ "${1:-}" = --test ]; then
  ensure_packages qemu-system-x86 mmdebstrap e2fsprogs || say "qemu cannot be installed: test/run.sh will skip the tests on virtual machines"
  ensure_packages qemu-system-arm || say "qemu for arm64 cannot be installed: the long run will skip its test"
  ensure_packages btrfs-progs || say "btrfs-progs cannot be installed: the tests of a mirror's room will skip btrfs"
fi

# The compatibility tests use the docker command. Debian's package has a daemon too, which must not be installed here. So
# this unpacks the package and keeps the client alone.
client=/var/cache/skein-test/docker-debian/docker
fetch_docker_client() {
  local work package
  work=$(mktemp -d)
  # From Debian 13 on the client has a package of its own.
  for package in docker-cli docker.io; do
    (cd "$work" && apt-get download -qq "$package" >/dev/null 2>&1) || continue
    dpkg -x "$work/$package"_*.deb "$work/tree"
    [ ! -e "$work/tree/usr/bin/docker" ] || break
  done
  if [ -e "$work/tree/usr/bin/docker" ]; then
    mkdir -p "${client%/*}"
    install -m 755 "$work/tree/usr/bin/docker" "$client"
  fi
  rm -rf "$work"
}
if [ "${1:-}" = --test ] && [ ! -x "$client" ]; then
  say "unpacking Debian's docker client"
  fetch_docker_client
  [ -x "$client" ] || { apt-get update -qq && fetch_docker_client; }
  [ -x "$client" ] || command -v docker >/dev/null || die "no docker client: apt-get download docker.io failed"
fi
if [ "${1:-}" = --test ]; then
  ensure_packages docker-compose || say "docker-compose cannot be installed: its tests will be skipped"
  ensure_packages restic rclone || say "restic and rclone cannot be installed: the tests of backups will be skipped"
  ensure_packages apt-utils gpg gpg-agent gpgv || say "apt-utils and gpg cannot be installed: the long run's tests of releases will fail"
  ensure_packages fuse3 || say "fuse3 cannot be installed: the test of volume plugins will be skipped"
  deploy/docker-tools.sh || say "Debian 13's docker compose and buildx cannot be fetched: their tests will be skipped"
  deploy/haproxy-3.sh || say "Debian 13's HAProxy cannot be fetched: the proxy will be tested with one version"
  deploy/debian-13.sh /var/cache/skein-test/ntfy ntfy || say "Debian 13's ntfy cannot be fetched: the tests of real alerts will be skipped"
  deploy/debian-13.sh /var/cache/skein-test/acme acme.sh pebble || say "Debian 13's acme.sh and pebble cannot be fetched: their tests will be skipped"
  if [ ! -x /usr/sbin/knotd ]; then
    ensure_packages knot || say "knot cannot be installed: the tests of the DNS challenge will be skipped"
    systemctl disable knot.service >/dev/null 2>&1 || true
  fi
  ensure_packages knot-dnsutils || say "knot's tools cannot be installed: the tests of the DNS challenge will be skipped"
  deploy/postgres-image.sh || say "the image of PostgreSQL cannot be made: its test will be skipped"
  deploy/ready-postgres-image.sh || say "the image with a ready database cannot be made: the tests of mirrors will be skipped"
  command -v psql >/dev/null || ensure_packages postgresql-client || say "psql cannot be installed: the tests of mirrors will be skipped"
  deploy/redis-image.sh || say "the image of Redis cannot be made: its test will be skipped"
  deploy/soak-images.sh gitea postgres-debian12 || say "the images of Gitea cannot be made: the short soak will be skipped"
  deploy/firewall-root.sh || say "ufw and firewalld cannot be unpacked: their tests will be skipped"
  deploy/sshd.sh || say "sshd cannot be unpacked: the tests of grants by ssh will be skipped"
  for tool in docker-29:docker-cli=29 buildx:docker-buildx=0.34 compose-5:docker-compose=5 traefik-3:traefik=3 rclone-1:rclone=1 restic-18:restic=0.18 node-18:nodejs=18; do
    deploy/conda-tool.sh "${tool%:*}" "${tool#*:}" || say "micromamba is missing or cannot install ${tool#*:}: its tests will be skipped"
  done
fi

# Some of these only hold tests and their tools, which the build compiles too.
sources=(package-lock.json bin shared manager worker daemon cli ui bench deploy/build deploy/lab-vm proto test/support)
# The compiler and the tests' packages stay only for tests and benches, and where they were before.
has_tools() { [ -e node_modules/typescript ]; }
if [ "${1:-}" = --test ] || [ "${1:-}" = --dev ] || has_tools; then keeps_tools=1; else keeps_tools=; fi
parts=(dist)
if [ ! node_modules/.package-lock.json -nt package-lock.json ] || { [ -n "$keeps_tools" ] && ! has_tools; }; then
  parts+=(node_modules)
fi
newer=$(find "${sources[@]}" -type f -newer dist/.built -print -quit 2>/dev/null) || newer=all
if [ -n "$newer" ] || [ "${#parts[@]}" -gt 1 ]; then
  # Build in a folder of its own. If this run fails or is interrupted, what is installed stays as it was.
  rm -rf .next && mkdir .next
  cp -r --parents "${sources[@]}" package.json tsconfig.json tsconfig.build.json .next
  if [ "${#parts[@]}" -gt 1 ] || ! has_tools; then
    say "npm ci"
    (cd .next && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error)
  else
    ln -s ../node_modules .next/node_modules
  fi
  say "building"
  (cd .next && npm run --silent build)
  touch .next/dist/.built
  if [ "${#parts[@]}" -gt 1 ]; then
    [ -n "$keeps_tools" ] || (cd .next && npm prune --omit=dev --ignore-scripts --no-audit --no-fund --loglevel=error)
    touch .next/node_modules/.package-lock.json
  fi
  trap '' INT TERM HUP
  for part in "${parts[@]}"; do
    [ ! -e "$part" ] || mv "$part" ".next/old-$part"
    mv ".next/$part" "$part"
  done
fi
