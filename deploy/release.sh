#!/usr/bin/env bash
# Makes a release of the last commit, and adds it to a folder of static files that is also a signed apt repository.
# Only the two signed files differ between two runs: SHA256SUMS.asc and InRelease. docs/design/releases.md has the layout.
set -euo pipefail
shopt -s nullglob
umask 022
export LC_ALL=C.UTF-8

say() { printf '==> %s\n' "$*"; }
die() { printf 'release: %s\n' "$*" >&2; exit 1; }
usage() {
  cat <<'END'
usage: deploy/release.sh FOLDER KEY URL
Builds the last commit for amd64 and arm64, and signs it.
  FOLDER   a new folder, or the one with the earlier releases
  KEY      the fingerprint of a secret key of gpg. Its name and mail address become the packages' maintainer
  URL      the address at which you will serve the folder
END
}
for word in "$@"; do
  case $word in
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; exit 2 ;;
  esac
done
[ $# -eq 3 ] || { usage >&2; exit 2; }
out=$(realpath -m "$1")
key=$2
url=${3%/}
[[ $url =~ ^https?://[^[:space:]]+$ ]] || die "$url is no address: begin it with https://"
for tool in git:git gpg:gpg gpgv:gpgv apt-ftparchive:apt-utils; do
  command -v "${tool%:*}" >/dev/null || die "${tool%:*} is missing: apt install ${tool#*:}"
done
cd "$(dirname "${BASH_SOURCE[0]}")/.."
git diff --quiet HEAD || die "a release holds only what is committed: commit your changes"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
sign() { gpg --quiet --yes --local-user "$key" --digest-algo SHA512 --armor "$@"; }
verify() { gpgv --keyring "$work/key.gpg" "$@" 2>/dev/null; }
checksums() { (cd "$1" && find . ! -type d ! -name 'SHA256SUMS' ! -name 'SHA256SUMS.asc' -printf '%P\0' | sort -z | xargs -0r sha256sum); }

read_key() {
  local listing
  listing=$(gpg --with-colons --list-secret-keys "$key") || die "gpg has no secret key $key"
  [ "$(grep -c '^sec:' <<<"$listing")" = 1 ] || die "$key names several keys: give a fingerprint"
  maintainer=$(awk -F: '$1 == "uid" && $2 != "r" { print $10; exit }' <<<"$listing")
  [[ $maintainer =~ ^.+\ \<.+@.+\>$ ]] || die "the key needs a name and a mail address, and has: $maintainer"
  gpg --export --export-options export-minimal "$key" >"$work/key.gpg"
  sign --detach-sign --output /dev/null </dev/null || die "gpg cannot sign with $key"
}

# The folder may have come back from a web server. The new index must not vouch for a file that was changed there.
check_earlier_releases() {
  local release
  for release in "$out"/releases/*; do
    verify "$release/SHA256SUMS.asc" "$release/SHA256SUMS" ||
      die "$release is not signed by this key: give the key of the earlier releases, or a new folder"
    checksums "$release" | cmp -s - "$release/SHA256SUMS" ||
      die "the files in $release are not those that were signed: bring them back from a copy"
  done
}

build() {
  mkdir "$work/source"
  git archive HEAD | tar -x -C "$work/source"
  env -u SKEIN_PACKAGE_NODE -u GZIP SKEIN_MAINTAINER="$maintainer" SOURCE_DATE_EPOCH="$(git log -1 --format=%ct)" \
    "$work/source/deploy/package.sh" "$work/files"
  node "$work/source/dist/deploy/build/contents.js" "$(git rev-parse HEAD)" >"$work/files/contents.txt"
  checksums "$work/files" >"$work/files/SHA256SUMS"
}

# The release gets its name last, so an interrupted run leaves no half of it.
add_release() {
  if [ -e "$out/releases/$version" ]; then
    cmp -s "$work/files/SHA256SUMS" "$out/releases/$version/SHA256SUMS" ||
      die "$out has another build of $version, which users may have installed: raise the version"
    return
  fi
  sign --detach-sign --output "$work/files/SHA256SUMS.asc" "$work/files/SHA256SUMS"
  mkdir -p "$out/releases"
  rm -rf "$out/.new"
  mv "$work/files" "$out/.new"
  mv "$out/.new" "$out/releases/$version"
}

write_index() {
  local suite=$work/dists/stable architecture field fields=()
  for architecture in amd64 arm64; do
    mkdir -p "$suite/main/binary-$architecture"
    (cd "$out" && apt-ftparchive --arch "$architecture" packages releases) >"$work/Packages"
    apt-sortpkgs "$work/Packages" >"$suite/main/binary-$architecture/Packages"
  done
  # unattended-upgrades knows the repository by its origin, and apt asks its user if origin or label change.
  for field in Origin=skein Label=skein Suite=stable Codename=stable Components=main 'Architectures=amd64 arm64'; do
    fields+=(-o "APT::FTPArchive::Release::$field")
  done
  apt-ftparchive "${fields[@]}" release "$suite" >"$work/Release"
  sign --clearsign --output "$suite/InRelease" "$work/Release"
  cp -r "$work/dists" "$out"
}

# The source holds the key, so one file is all that a host needs. apt trusts that key for this source alone.
write_source() {
  gpg --armor --export --export-options export-minimal "$key" >"$out/skein.asc"
  {
    printf '%s\n' 'Types: deb' "URIs: $url" 'Suites: stable' 'Components: main' 'Signed-By:'
    sed -e 's/^$/./' -e 's/^/ /' "$out/skein.asc"
  } >"$out/skein.sources"
}

read_key
check_earlier_releases
build
version=$(node -p 'require(process.argv[1]).version' "$work/source/package.json")
say "signatures and the index for apt"
add_release
write_index
write_source
echo "Release $version is in $out. Serve that folder at $url, and upload dists last."
