#!/usr/bin/env bash
# Unpacks Debian 13's HAProxy 3.0 with its libraries, so that the tests of the proxy run on both supported versions.
set -euo pipefail

target=/var/cache/skein-test/haproxy-3
[ ! -x "$target/haproxy" ] || exit 0

"$(dirname "${BASH_SOURCE[0]}")/debian-13.sh" "$target" haproxy libc6 libcrypt1 libgcc-s1 libjemalloc2 liblua5.4-0 \
  libopentracing-c-wrapper0t64 libopentracing1 libpcre2-8-0 libssl3t64 libstdc++6 libzstd1 zlib1g
libraries=$target/usr/lib/$(uname -m)-linux-gnu
# For a reload, HAProxy executes its first argument again.
printf '#!/bin/sh\nexec %s --argv0 "$0" --library-path %s %s "$@"\n' "$libraries"/ld-linux-*.so.? "$libraries" "$target/usr/sbin/haproxy" >"$target/haproxy"
chmod +x "$target/haproxy"
