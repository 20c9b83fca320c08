#!/usr/bin/env bash
# Makes a small web image from this machine's static busybox, without a download. Its server on port 80 answers with the
# replica's number, the host name and the client's address.
#   deploy/web-image.sh FILE [BUSYBOX]     writes a root file system as a tar archive, for `skein image import`
# BUSYBOX is a static busybox for another processor.
set -euo pipefail
out=${1:?usage: deploy/web-image.sh FILE}
busybox=$(command -v busybox) || { echo "web-image: busybox is missing: run deploy/prepare.sh" >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

mkdir -p "$work"/{bin,etc,tmp,root,proc,sys,dev,www/cgi-bin}
install -m 755 "$busybox" "$work/bin/busybox"
# One process makes all links. `ln` would take a process for each.
"$work/bin/busybox" --install "$work/bin"
[ -z "${2:-}" ] || cat "$2" >"$work/bin/busybox"
chmod 1777 "$work/tmp"
printf 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n' >"$work/etc/passwd"
printf 'root:x:0:\nnogroup:x:65534:\n' >"$work/etc/group"
cat >"$work/www/cgi-bin/index.cgi" <<'CGI'
#!/bin/sh
answer="replica=${TASK_SLOT:-?} host=$(hostname) client=$REMOTE_ADDR"
# busybox sends neither header. With the length, a client notices an answer that was cut short.
printf '%s\r\n' 'Content-Type: text/plain' "Content-Length: $((${#answer} + 1))" 'Connection: close' ''
echo "$answer"
CGI
chmod 755 "$work/www/cgi-bin/index.cgi"
tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C "$work" -cf "$out" .
