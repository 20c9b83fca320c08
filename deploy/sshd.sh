#!/usr/bin/env bash
# Unpacks Debian's sshd for the lab's hosts, unless it is there. Nothing is installed or started on this machine.
set -euo pipefail
out=/var/cache/skein-test/sshd
[ ! -e "$out" ] || exit 0
mkdir -p "${out%/*}"
work=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"

apt-get download -qq openssh-server openssh-sftp-server libwrap0 2>/dev/null
# Only some releases of Debian have these, and need them.
for package in libnsl2 libwtmpdb0; do apt-get download -qq "$package" 2>/dev/null || true; done
for package in ./*.deb; do dpkg -x "$package" root; done
mv -T root "$out"
