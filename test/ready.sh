#!/bin/sh
# Runs before `npm test`, and says what to do if the unit tests lack a tool.
missing=
[ -e node_modules/vitest ] || missing=' vitest'
for program in busybox conmon runc nft ip git xz bzip2 zstd; do
  PATH=$PATH:/usr/sbin command -v "$program" >/dev/null || missing="$missing $program"
done
[ -n "$missing" ] || exit 0
echo "The tests need:$missing. Run \`sudo ./deploy/prepare.sh --test\` once, then \`npm test\` again." >&2
exit 1
