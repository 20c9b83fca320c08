#!/usr/bin/env bash
# Unpacks Debian 13's docker command with its plugins compose and buildx, for the compatibility tests. They run on Debian 12 too.
# apt works with lists of its own here, so the machine's sources and packages stay as they are.
set -euo pipefail

target=/var/cache/skein-test/trixie
[ ! -d "$target" ] || exit 0

mkdir -p "${target%/*}"
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial tools/cli-plugins
echo 'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian trixie main' >sources.list
apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
  -o "Dir::Cache=$work" -o Dir::State::Status=/dev/null -o Acquire::Languages=none)
# apt downloads as this user.
chown _apt .
"${apt[@]}" update
"${apt[@]}" download docker-cli docker-compose docker-buildx
for package in ./*.deb; do
  dpkg -x "$package" tree
done
cp tree/usr/bin/docker tools
cp -L tree/usr/libexec/docker/cli-plugins/docker-{compose,buildx} tools/cli-plugins
mv -T tools "$target"
