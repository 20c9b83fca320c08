#!/usr/bin/env bash
# Unpacks Debian's dockerd for the benches and the long tests, which compare skein with it. Installs nothing and starts nothing.
set -euo pipefail

target=/var/cache/skein-test/dockerd
if [ -n "${SKEIN_BENCH_DOCKER:-}" ] || [ -e /usr/sbin/dockerd ] || [ -d "$target" ]; then
  exit 0
fi

mkdir -p "${target%/*}"
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
# apt downloads as this user.
chown _apt .
apt-get download -qq docker.io containerd
for package in ./*.deb; do
  dpkg -x "$package" tree
done
mv -T tree "$target"
