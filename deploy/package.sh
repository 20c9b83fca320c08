#!/usr/bin/env bash
# Makes two packages for each processor, which bring their own Node.js: a Debian package, and a tar archive for other systems.
# It also writes skein-cli-VERSION.tgz, by deploy/package-cli.sh.
# Needs npm, curl and dpkg-deb. It runs no program of another processor.
set -euo pipefail
umask 022

say() { printf '==> %s\n' "$*"; }
die() { printf 'package: %s\n' "$*" >&2; exit 1; }
usage() {
  cat <<'END'
usage: deploy/package.sh [FOLDER [ARCH…]]
Writes skein_VERSION_ARCH.deb, skein-VERSION-linux-ARCH.tar.gz and skein-cli-VERSION.tgz.
  FOLDER   gets the files. A relative path begins at the clone, which is the default
  ARCH     amd64 or arm64. The default is both
SKEIN_PACKAGE_NODE chooses another release line of Node.js than that of deploy/fetch-node.sh.
END
}
for word in "$@"; do
  case $word in
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; exit 2 ;;
  esac
done
case ${1:-} in
  amd64 | x86_64 | x64) die "$1 is a processor, and the folder comes first: run deploy/package.sh . amd64" ;;
  arm64 | aarch64) die "$1 is a processor, and the folder comes first: run deploy/package.sh . arm64" ;;
esac

cd "$(dirname "${BASH_SOURCE[0]}")/.."
out=$(realpath -m "${1:-.}")
command -v dpkg-deb >/dev/null || die "dpkg-deb is missing: run this on Debian or Ubuntu"
own_architecture=$(dpkg --print-architecture)
architectures=("${@:2}")
[ "${#architectures[@]}" -gt 0 ] || architectures=(amd64 arm64)
for architecture in "${architectures[@]}"; do
  [[ $architecture =~ ^(amd64|arm64)$ ]] || die "skein has no package for $architecture: name amd64 or arm64"
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
home=$work/skein/usr/lib/skein
mkdir -p "$home" "$out"

say "Node.js"
for architecture in "${architectures[@]}"; do
  deploy/fetch-node.sh "$work/node-$architecture" "${SKEIN_PACKAGE_NODE:-}" "$architecture" >/dev/null
done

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
version=$(node -p 'require(process.argv[1]).version' "$home/package.json")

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
node "$home/bin/skeind" --help >"$work/skeind-help"
node "$home/dist/cli/man/main.js" "$root/usr/share/man/man1" "$work/skeind-help"
mv "$root/usr/share/man/man1/skeind.8" "$root/usr/share/man/man8"
find "$root/usr/share/man" -type f -exec gzip -9n {} +
node "$home/bin/skein" completion bash >"$root/usr/share/bash-completion/completions/skein"
node "$home/bin/skein" completion zsh >"$root/usr/share/zsh/vendor-completions/_skein"
install -D -m 644 deploy/grafana/skein.json "$root/usr/share/skein/grafana.json"
install -m 644 deploy/debian/skeind.env "$root/usr/share/skein/skeind.env"
cp -r {README,CHANGELOG,ARCHITECTURE,CONTRIBUTING}.md LICENSE docs "$root/usr/share/doc/skein"
cp LICENSE "$root/usr/share/doc/skein/copyright"

# koffi is the only dependency with machine code, which is in one npm package for each processor.
add_koffi() { # HOME PROCESSOR
  local name=@koromix/koffi-linux-$2 locked release integrity file
  [ ! -d "$1/node_modules/$name" ] || return 0
  locked=$(node -p 'const { version, integrity } = require("./package-lock.json").packages[process.argv[1]]; `${version} ${integrity}`' "node_modules/$name")
  read -r release integrity <<<"$locked"
  file=$work/$(cd "$work" && npm pack --loglevel=error "$name@$release" | tail -n 1)
  [ "$(node -p '`sha512-${require("crypto").hash("sha512", require("fs").readFileSync(process.argv[1]), "base64")}`' "$file")" = "$integrity" ] ||
    die "$name does not have the checksum in package-lock.json: try again"
  rm -rf "$1"/node_modules/@koromix/koffi-*
  mkdir -p "$1/node_modules/$name"
  tar -xzf "$file" --strip-components=1 --no-same-owner -C "$1/node_modules/$name"
}

make_packages() { # ARCHITECTURE
  local architecture=$1 root=$work/$1 compiled
  local home=$root/usr/lib/skein processor=${architecture/amd64/x64}
  rm -rf "$root"
  cp -a "$work/skein" "$root"
  install -m 755 "$work/node-$architecture/bin/node" "$home/node"
  install -m 644 "$work/node-$architecture/LICENSE" "$root/usr/share/doc/skein/copyright.node"
  add_koffi "$home" "$processor"
  if [ "$architecture" = "$own_architecture" ]; then
    "$home/node" dist/deploy/build/warm_programs.js "$home"
  else
    # Only the package's own Node.js can compile ahead. An empty file replaces what an earlier tar archive has left on a host.
    for compiled in "$home"/dist/*/bundle.js.*; do
      rm "$compiled"
      : >"${compiled%.*}.$processor"
    done
  fi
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
  made+=("$out/skein_${version}_$architecture.deb" "$out/skein-$version-linux-$architecture.tar.gz")
}

made=("$out/skein-cli-$version.tgz")
for architecture in "${architectures[@]}"; do
  say "packages for $architecture"
  make_packages "$architecture"
done
deploy/package-cli.sh "$out" >/dev/null
ls -lh "${made[@]}"
