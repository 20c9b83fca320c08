#!/usr/bin/env bash
# Unpacks Node.js as its makers build it. The archive must have its checksum.
#   deploy/fetch-node.sh FOLDER [MAJOR [amd64|arm64]]     writes FOLDER/bin/node, npm and the rest
# Without MAJOR it takes the version of skein's packages, which deploy/node.sha256 names. With MAJOR it takes the newest
# of that release line. The default processor is this machine's.
# NODEJS_ORG_MIRROR names a copy of https://nodejs.org/dist. Needs curl.
set -euo pipefail

die() { printf 'fetch-node: %s\n' "$*" >&2; exit 1; }
[ $# -ge 1 ] && [ $# -le 3 ] || die "usage: deploy/fetch-node.sh FOLDER [MAJOR [amd64|arm64]]"
folder=$1
major=${2:-}
[[ $major =~ ^[0-9]*$ ]] || die "$major is no release line of Node.js: give a number such as 26"
command -v curl >/dev/null || die "curl is missing: apt install curl ca-certificates"
processor=${3:-$(uname -m)}
case $processor in
  amd64 | x86_64) system=linux-x64 ;;
  arm64 | aarch64) system=linux-arm64 ;;
  *) die "skein knows no Node.js for $processor: it runs on amd64 and arm64" ;;
esac
mirror=${NODEJS_ORG_MIRROR:-https://nodejs.org/dist}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fetch() { # FOLDER FILE
  curl --fail --location --progress-bar --connect-timeout 20 --max-time 900 --output "$work/$2" "${mirror%/}/$1/$2" ||
    die "cannot fetch $1/$2 of Node.js. Without access to nodejs.org, set NODEJS_ORG_MIRROR"
}

checksums=$(dirname "${BASH_SOURCE[0]}")/node.sha256
if [ -n "$major" ]; then
  fetch "latest-v$major.x" SHASUMS256.txt
  checksums=$work/SHASUMS256.txt
fi
line=$(grep -m 1 -E "^[0-9a-f]{64}  node-v[0-9.]+-$system\.tar\.gz$" "$checksums") ||
  die "${checksums##*/} names no archive of Node.js for $system"
archive=${line##* }
version=${archive#node-}
version=${version%%-*}
if [ -n "$major" ]; then fetch "latest-v$major.x" "$archive"; else fetch "$version" "$archive"; fi
(cd "$work" && sha256sum --check --status <<<"$line") || die "$archive does not have its published checksum: try again"
mkdir -p "$folder"
tar -xzf "$work/$archive" --strip-components=1 --no-same-owner -C "$folder"
echo "Node.js $version is in $folder/bin"
