#!/usr/bin/env bash
# Makes two packages that bring their own Node.js: a Debian package, and a tar archive for other systems.
#   deploy/package.sh [FOLDER]     writes skein_VERSION_ARCH.deb and skein-VERSION-linux-ARCH.tar.gz (default: here)
# It also writes skein-cli-VERSION.tgz, by deploy/package-cli.sh.
# Needs npm, curl and dpkg-deb. The packages are for the kind of processor on which this runs.
# SKEIN_PACKAGE_NODE chooses another release line of Node.js than that of deploy/fetch-node.sh.
set -euo pipefail
umask 022
cd "$(dirname "${BASH_SOURCE[0]}")/.."
out=$(realpath -m "${1:-.}")

say() { printf '==> %s\n' "$*"; }
die() { printf 'package: %s\n' "$*" >&2; exit 1; }
command -v dpkg-deb >/dev/null || die "dpkg-deb is missing: run this on Debian or Ubuntu"
architecture=$(dpkg --print-architecture)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
home=$work/skein/usr/lib/skein
mkdir -p "$home" "$out"

say "Node.js"
deploy/fetch-node.sh "$work/node" "${SKEIN_PACKAGE_NODE:-}" >/dev/null
install -m 755 "$work/node/bin/node" "$home/node"
install -D -m 644 "$work/node/LICENSE" "$work/skein/usr/share/doc/skein/copyright.node"

say "skein and what it depends on"
[ -e node_modules/typescript ] || npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
npm ls --omit=dev >/dev/null || die "node_modules is not what package.json names: run npm ci"
# npm packs the dependencies too.
archive=$(npm pack --loglevel=error --pack-destination "$work" | tail -n 1)
tar -xzf "$work/$archive" --strip-components=1 -C "$home"
# Sources, maps and texts, which nothing loads.
find "$home/node_modules" -type f \( -name '*.map' -o -name '*.ts' -o -name '*.md' -o -name '*.markdown' \) ! -name 'LICENSE*' -delete

sed -i '1s|.*|#!/usr/lib/skein/node --|' "$home/bin/skein"
sed -i '1s|^#!/usr/bin/env -S node|#!/usr/lib/skein/node|' "$home/bin/skeind"
chmod 755 "$home/bin/skein" "$home/bin/skeind"
"$home/node" dist/deploy/build/warm_programs.js "$home"
version=$("$home/node" -p 'require(process.argv[1]).version' "$home/package.json")

say "units, manual, completion"
root=$work/skein
mkdir -p "$root"/usr/{bin,share/man/man1,share/man/man8,share/bash-completion/completions,share/zsh/vendor-completions,share/doc/skein} \
  "$root"/usr/lib/systemd/system "$root"/etc/skein "$root"/DEBIAN
ln -s ../lib/skein/bin/skein "$root/usr/bin/skein"
ln -s ../lib/skein/bin/skeind "$root/usr/bin/skeind"
for unit in deploy/systemd/*; do
  # The package has its programs in /usr/bin and needs no Node.js of the host.
  sed -e 's|/usr/local/bin/|/usr/bin/|g' -e '/^# Node\.js/d' -e '/^ExecStartPre=.*node/d' "$unit" >"$root/usr/lib/systemd/system/${unit##*/}"
done
mv "$home/deploy/end-node.sh" "$home/end-node"
rm -r "$home/deploy"
install -m 644 deploy/debian/skeind.env "$root/etc/skein/skeind.env"
"$home/node" "$home/bin/skeind" --help >"$work/skeind-help"
"$home/node" "$home/dist/cli/man/main.js" "$root/usr/share/man/man1" "$work/skeind-help"
mv "$root/usr/share/man/man1/skeind.8" "$root/usr/share/man/man8"
find "$root/usr/share/man" -type f -exec gzip -9n {} +
"$home/node" "$home/bin/skein" completion bash >"$root/usr/share/bash-completion/completions/skein"
"$home/node" "$home/bin/skein" completion zsh >"$root/usr/share/zsh/vendor-completions/_skein"
install -D -m 644 deploy/grafana/skein.json "$root/usr/share/skein/grafana.json"
install -m 644 deploy/debian/skeind.env "$root/usr/share/skein/skeind.env"
cp -r {README,CHANGELOG,ARCHITECTURE,CONTRIBUTING}.md LICENSE docs "$root/usr/share/doc/skein"
cp LICENSE "$root/usr/share/doc/skein/copyright"

say "packages"
chmod -R u+w,go=u-w "$root"
# For systems without dpkg. tar overwrites whatever the archive names: it would replace a link such as /lib by a folder,
# reset the owners and modes of folders, and undo settings. So the archive names no folder, and nothing outside /usr.
(cd "$root" && find usr ! -type d -print0 | LC_ALL=C sort -z |
  tar --null --files-from=- --owner=0 --group=0 -czf "$out/skein-$version-linux-$architecture.tar.gz")
sed -e "s|@VERSION@|$version|" -e "s|@ARCHITECTURE@|$architecture|" -e "s|@SIZE@|$(du -sk --exclude=DEBIAN "$root" | cut -f1)|" \
  deploy/debian/control >"$root/DEBIAN/control"
echo /etc/skein/skeind.env >"$root/DEBIAN/conffiles"
install -m 755 deploy/debian/{preinst,postinst,prerm,postrm} "$root/DEBIAN"
dpkg-deb --root-owner-group -Zzstd --build "$root" "$out/skein_${version}_$architecture.deb" >/dev/null
deploy/package-cli.sh "$out" >/dev/null
ls -lh "$out/skein-cli-$version.tgz" "$out/skein_${version}_$architecture.deb" "$out/skein-$version-linux-$architecture.tar.gz"
