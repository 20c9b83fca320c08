#!/usr/bin/env bash
# Unpacks packages of Debian 13 into a folder, also on Debian 12. Installs nothing and starts nothing.
# apt works with lists of its own here, so the machine's sources and packages stay as they are.
#   deploy/debian-13.sh FOLDER PACKAGE…
set -euo pipefail

target=$1
shift
[ ! -d "$target" ] || exit 0

mkdir -p "${target%/*}"
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial
echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main' >sources.list
apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
  -o "Dir::Cache=$work" -o Dir::State::Status=/dev/null -o Acquire::Languages=none)
# apt downloads as this user.
chown _apt .
"${apt[@]}" update
"${apt[@]}" download "$@"
for package in ./*.deb; do
  dpkg -x "$package" tree
done
mv -T tree "$target"
