# Sourced by the scripts that make a root file system from Debian's packages.
# The packages are only unpacked, so nothing is installed or started on this machine.
# shellcheck shell=bash

# unpack_debian OUT PACKAGES [CODENAME]: ends the script if OUT is there. Else it unpacks the packages, which commas
# separate, into $root. That is in $work, a folder beside OUT which is removed when the script ends.
# The packages are of this machine's Debian, unless CODENAME names another.
unpack_debian() {
  local out=$1 packages=$2 own codename
  [ ! -e "$out" ] || exit 0
  mkdir -p "${out%/*}"
  work=$(mktemp -d "$out.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  chmod 755 "$work"
  root=$work/root

  own=$(. /etc/os-release && echo "$VERSION_CODENAME")
  codename=${3:-$own}
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' | sort -u |
    awk -v own="$own" -v wanted="$codename" '$3 == own { $3 = wanted; print }' |
    mmdebstrap --quiet --variant=extract --include="$packages" "$codename" "$root" - >&2
}
