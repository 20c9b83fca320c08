#!/usr/bin/env bash
# Unpacks the newest Node.js of a release line, as its makers build it. The archive must have the published checksum.
#   deploy/fetch-node.sh FOLDER [MAJOR [amd64|arm64]]     writes FOLDER/bin/node, npm and the rest
# The defaults are 24, a long-term line, and this machine's processor.
# NODEJS_ORG_MIRROR names a copy of https://nodejs.org/dist. Needs curl.
set -euo pipefail

die() { printf 'fetch-node: %s\n' "$*" >&2; exit 1; }
[ $# -ge 1 ] && [ $# -le 3 ] || die "usage: deploy/fetch-node.sh FOLDER [MAJOR [amd64|arm64]]"
folder=$1
major=${2:-24}
[[ $major =~ ^[0-9]+$ ]] || die "$major is no release line of Node.js: give a number such as 24"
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
version=${archive#node-}
echo "Node.js ${version%%-*} is in $folder/bin"
