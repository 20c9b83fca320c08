// The shell scripts that install a package on a host. They read the file from their input. Their arguments are its version,
// its size and its processor.
import type { PackageFile } from './facts.ts';

/** Holds the version while an archive is unpacked, so that the next run repeats an install that was interrupted. */
export const UNPACKING_MARK = '/usr/lib/skein/unpacking';

/** What follows goes on if the connection breaks. */
const receiveAs = (name: string) => `
folder=$(mktemp -d /var/tmp/skein.XXXXXX) && cd "$folder" || exit
trap 'rm -rf "$folder"' EXIT
trap '' HUP PIPE
cat >${name} && [ "$(wc -c <${name})" = "$2" ] || { echo "the package did not arrive whole" >&2; exit 1; }`;

const TELL_VERSIONS = `
echo "has rsync $(rsync --version 2>/dev/null | head -n 1)"
echo "has restic $(restic version 2>/dev/null | head -n 1)"
echo "has haproxy $(haproxy -v 2>/dev/null | head -n 1)"`;

/**
 * apt checks the repository's signature and the package's checksum. It uses lists of its own for that, so it needs no lock
 * and asks no other repository. Only a source that has passed is put in place.
 */
const FETCH_DEB = `
${receiveAs('skein.sources')}
mkdir -p lists/partial && chmod -R a+rX .
alone() {
  apt-get -q -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts="$folder" -o Dir::State::Lists="$folder/lists" \\
    -o Dir::Cache="$folder" "$@"
}
{ alone update --error-on=any && alone download "skein=$1" && mv skein_*.deb package.deb; } >fetched 2>&1 ||
  { echo "apt could not fetch skein $1 from the repository:"; grep '^[EW]:' fetched | grep -v unsandboxed | head -n 4; exit 1; } >&2
install -D -m 644 skein.sources /etc/apt/sources.list.d/skein.sources || exit`;

/**
 * Installs package.deb. apt writes to a file, so it goes on if the connection breaks. It keeps changed settings, and removes no other package.
 * The second try is for a host with old package lists or an interrupted dpkg.
 * `apt-get update` does not wait for its lock, which cloud-init or apt-daily may hold at the first boot. So it is repeated.
 * Then come the programs that only some features need, each with its version. HAProxy's own service is turned off.
 * It opens no port meanwhile. If it were masked for the install, the package's next update would turn it on.
 */
const INSTALL_DEB = `
field() { dpkg-deb -f package.deb "$1"; }
[ "$(field Package) $(field Version) $(field Architecture)" = "skein $1 $3" ] ||
  { echo "the file is not the package of skein $1 for $3" >&2; exit 1; }
chmod a+rX . package.deb
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
get() { apt-get install -y -q --no-remove -o DPkg::Lock::Timeout=600 "$@"; }
install() { get -o Dpkg::Options::=--force-confold ./package.deb; }
update() {
  [ ! -e updated ] || return 0
  for try in $(seq 120); do
    apt-get update -q -o Acquire::Retries=0 >updated 2>&1 || ! grep -q 'Could not get lock' updated || { sleep 5; continue; }
    break
  done
}
also() { command -v "$1" || get -o Acquire::Retries=0 "$1" || { update; get -o Acquire::Retries=0 "$1"; }; }
finish() {
  {
    also rsync
    also restic
    command -v haproxy || systemctl cat haproxy.service || { also haproxy; systemctl disable --now haproxy.service; }
  } >/dev/null 2>&1
  ${TELL_VERSIONS}
  exit 0
}
install >first 2>&1 && finish
dpkg --force-confold --configure -a >/dev/null 2>&1
update
install >second 2>&1 && finish
{
  echo "apt could not install the package:"; tail -n 12 first
  echo "After apt-get update:"; grep '^[EW]:' updated | tail -n 3; tail -n 6 second
} >&2
exit 1`;

/**
 * Does what the manual says for the tar archive. An archive that names a folder is refused, because tar would replace a
 * link of the host by it. That of 1.0.0 does. The name of koffi's package tells the processor.
 */
const INSTALL_ARCHIVE = `
${receiveAs('package.tar.gz')}
tar -tzf package.tar.gz >names && grep -q "/koffi-linux-$(echo "$3" | sed s/amd64/x64/)/" names &&
  tar -xzOf package.tar.gz usr/lib/skein/package.json >about && grep -qF "\\"version\\": \\"$1\\"" about ||
  { echo "the file is not the archive of skein $1 for $3" >&2; exit 1; }
! grep -qv '^usr/.*[^/]$' names || { echo "this archive would replace folders of the host: take that of 1.1.0 or later" >&2; exit 1; }
umask 022
[ -e ${UNPACKING_MARK} ] || [ ! -e /usr/lib/skein/package.json ] && enable='systemctl enable skeind.service' || enable=true
{
  mkdir -p /usr/lib/skein && echo "$1" >${UNPACKING_MARK} && tar -C / -xzf package.tar.gz &&
    { [ ! -x /usr/lib/skein/compile ] || /usr/lib/skein/compile; } &&
    groupadd --system --force docker && { /usr/bin/skeind --add-ssh-account || true; } &&
    systemctl daemon-reload && $enable && systemctl restart skeind.service && rm ${UNPACKING_MARK}
} >said 2>&1 || { echo "the archive could not be installed:"; tail -n 12 said; exit 1; } >&2
${TELL_VERSIONS}`;

export function installScript({ format, isSource = false }: PackageFile): string {
  if (format === 'archive') {
    return INSTALL_ARCHIVE;
  }
  return (isSource ? FETCH_DEB : receiveAs('package.deb')) + INSTALL_DEB;
}
