#!/usr/bin/env bash
# Unpacks Debian 13's dockerd for the benches and the long tests, which compare skein with it.
#   deploy/dockerd.sh [--always]     --always: also if this machine has a dockerd installed
set -euo pipefail

if [ -z "${SKEIN_BENCH_DOCKER:-}" ] && { [ "${1:-}" = --always ] || [ ! -e /usr/sbin/dockerd ]; }; then
  "$(dirname "${BASH_SOURCE[0]}")/debian-13.sh" /var/cache/skein-test/dockerd-trixie docker.io containerd
fi
