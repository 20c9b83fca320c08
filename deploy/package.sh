#!/usr/bin/env bash
# Makes two packages for each processor, which bring their own Node.js: a Debian package, and a tar archive for other systems.
# It also writes skein-cli-VERSION.tgz, by deploy/package-cli.sh.
# Needs npm, curl and dpkg-deb. It runs no program of another processor. The same sources give the same bytes.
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
SKEIN_PACKAGE_NODE takes the newest Node.js of that release line, in place of the one in deploy/node.sha256.
SKEIN_MAINTAINER names the package's maintainer. SOURCE_DATE_EPOCH dates its files, by default as the last commit.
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
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH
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
# Each host compiles for itself, by deploy/debian/compile.
rm "$home"/dist/*/bundle.js.*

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
install -m 755 deploy/debian/compile "$home/compile"
install -D -m 644 -t "$home/dist/deploy/build" dist/deploy/build/{warm_programs,uncached_script}.js
install -D -m 644 deploy/debian/needrestart.conf "$root/etc/needrestart/conf.d/skein.conf"
install -m 644 deploy/debian/skeind.env "$root/etc/skein/skeind.env"
node "$home/bin/skeind" --help >"$work/skeind-help"
node "$home/dist/cli/man/main.js" "$root/usr/share/man/man1" "$work/skeind-help"
mv "$root/usr/share/man/man1/skeind.8" "$root/usr/share/man/man8"
find "$root/usr/share/man" -type f -exec gzip -9n {} +
node "$home/bin/skein" completion bash >"$root/usr/share/bash-completion/completions/skein"
node "$home/bin/skein" completion zsh >"$root/usr/share/zsh/vendor-completions/_skein"
install -D -m 644 deploy/grafana/skein.json "$root/usr/share/skein/grafana.json"
install -m 644 -t "$root/usr/share/skein" deploy/debian/{skeind.env,needrestart.conf}
cp -r {README,CHANGELOG,ARCHITECTURE,CONTRIBUTING,SECURITY}.md LICENSE docs "$root/usr/share/doc/skein"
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

make_deb() { # ROOT ARCHITECTURE FILE
  local control kibibytes
  # du would count the blocks of this machine's file system.
  kibibytes=$(find "$1" -type f -printf '%s\n' | awk '{ sum += int(($1 + 1023) / 1024) } END { print sum }')
  control=$(<deploy/debian/control)
  control=${control/@VERSION@/$version}
  control=${control/@ARCHITECTURE@/$2}
  control=${control/@SIZE@/$kibibytes}
  echo "${control/@MAINTAINER@/"${SKEIN_MAINTAINER:-skein <skein@localhost>}"}" >"$1/DEBIAN/control"
  (cd "$1" && find etc -type f -printf '/%p\n' | LC_ALL=C sort) >"$1/DEBIAN/conffiles"
  install -m 755 deploy/debian/{preinst,postinst,prerm,postrm} "$1/DEBIAN"
  find "$1" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
  dpkg-deb --root-owner-group -Zzstd --build "$1" "$3" >/dev/null
}

# For systems without dpkg. tar overwrites whatever the archive names: it would replace a link such as /lib by a folder,
# reset the owners and modes of folders, and undo settings. So the archive names no folder, and nothing outside /usr.
make_archive() { # ROOT PROCESSOR FILE
  local bundle
  # An empty file replaces the code that a host has compiled for an earlier release.
  for bundle in "$1"/usr/lib/skein/dist/*/bundle.js; do
    : >"$bundle.$2"
  done
  (cd "$1" && find usr ! -type d -print0 | LC_ALL=C sort -z |
    tar --null --files-from=- --format=gnu --owner=0 --group=0 --mtime="@$SOURCE_DATE_EPOCH" -czf "$3")
}

make_packages() { # ARCHITECTURE
  local architecture=$1 root=$work/$1
  local home=$root/usr/lib/skein processor=${architecture/amd64/x64}
  local deb=$out/skein_${version}_$architecture.deb archive=$out/skein-$version-linux-$architecture.tar.gz
  rm -rf "$root"
  cp -a "$work/skein" "$root"
  install -m 755 "$work/node-$architecture/bin/node" "$home/node"
  install -m 644 "$work/node-$architecture/LICENSE" "$root/usr/share/doc/skein/copyright.node"
  add_koffi "$home" "$processor"
  chmod -R u+w,go=u-w "$root"
  make_deb "$root" "$architecture" "$deb"
  make_archive "$root" "$processor" "$archive"
  made+=("$deb" "$archive")
}

made=("$out/skein-cli-$version.tgz")
for architecture in "${architectures[@]}"; do
  say "packages for $architecture"
  make_packages "$architecture"
done
deploy/package-cli.sh "$out" >/dev/null
ls -lh "${made[@]}"
