#!/usr/bin/env bash
# Unpacks the newest Node.js of a release line, as its makers build it. The archive must have the published checksum.
#   deploy/fetch-node.sh FOLDER [MAJOR]     writes FOLDER/bin/node, npm and the rest (default: 24, a long-term line)
# NODEJS_ORG_MIRROR names a copy of https://nodejs.org/dist. Needs curl.
set -euo pipefail

die() { printf 'fetch-node: %s\n' "$*" >&2; exit 1; }
[ $# -eq 1 ] || [ $# -eq 2 ] || die "usage: deploy/fetch-node.sh FOLDER [MAJOR]"
folder=$1
major=${2:-24}
[[ $major =~ ^[0-9]+$ ]] || die "$major is no release line of Node.js: give a number such as 24"
command -v curl >/dev/null || die "curl is missing: apt install curl ca-certificates"
case $(uname -m) in
  x86_64) system=linux-x64 ;;
  aarch64) system=linux-arm64 ;;
  *) die "skein knows no Node.js for $(uname -m)" ;;
esac
mirror=${NODEJS_ORG_MIRROR:-https://nodejs.org/dist}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fetch() {
  curl --fail --location --progress-bar --connect-timeout 20 --max-time 900 --output "$work/$1" "${mirror%/}/latest-v$major.x/$1" ||
    die "cannot fetch $1 of Node.js $major. Without access to nodejs.org, set NODEJS_ORG_MIRROR"
}

fetch SHASUMS256.txt
line=$(grep -m 1 -E "^[0-9a-f]{64}  node-v$major\.[0-9.]+-$system\.tar\.gz$" "$work/SHASUMS256.txt") ||
  die "Node.js $major has no archive for $system"
archive=${line##* }
fetch "$archive"
(cd "$work" && sha256sum --check --status <<<"$line") || die "$archive does not have its published checksum: try again"
mkdir -p "$folder"
tar -xzf "$work/$archive" --strip-components=1 --no-same-owner -C "$folder"
echo "Node.js $("$folder/bin/node" --version) is in $folder/bin"
