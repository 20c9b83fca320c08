// Finds skein's Debian packages on this machine, and installs one on a host.
import { createReadStream } from 'node:fs';
import { access, constants, readdir, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { CliError, messageOf } from '../errors.ts';
import { SKEIN_VERSION } from '../version.ts';
import type { PackageFile } from './facts.ts';
import { programWarnings } from './host_checks.ts';
import type { Login } from './login.ts';

/** The name tells version and processor, because this machine may have no dpkg. The host checks that it is true. */
const NAME = /^skein_(\d[^_]*)_([a-z\d]+)\.deb$/;

/**
 * apt writes to a file, so it goes on if the connection breaks. It keeps changed settings, and removes no other package.
 * The second try is for a host with old package lists or an interrupted dpkg.
 * `apt-get update` does not wait for its lock, which cloud-init or apt-daily may hold at the first boot. So it is repeated.
 * Then come the programs that only some features need, each with its version. HAProxy comes without its own service.
 */
const INSTALL = `
folder=$(mktemp -d /var/tmp/skein.XXXXXX) && cd "$folder" || exit
trap 'rm -rf "$folder"' EXIT
trap '' HUP PIPE
cat >skein.deb && [ "$(wc -c <skein.deb)" = "$2" ] || { echo "the package did not arrive whole" >&2; exit 1; }
[ "$(dpkg-deb -f skein.deb Package) $(dpkg-deb -f skein.deb Version)" = "skein $1" ] ||
  { echo "the file is not the package of skein $1" >&2; exit 1; }
chmod a+rX . skein.deb
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
get() { apt-get install -y -q --no-remove -o DPkg::Lock::Timeout=600 "$@"; }
install() { get -o Dpkg::Options::=--force-confold ./skein.deb; }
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
    command -v haproxy || systemctl cat haproxy.service || {
      systemctl mask --runtime haproxy.service && also haproxy
      systemctl unmask --runtime --no-reload haproxy.service
      systemctl disable haproxy.service
    }
  } >/dev/null 2>&1
  echo "has rsync $(rsync --version 2>/dev/null | head -n 1)"
  echo "has restic $(restic version 2>/dev/null | head -n 1)"
  echo "has haproxy $(haproxy -v 2>/dev/null | head -n 1)"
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

/** @param named without any, the packages of this version in the current folder */
export async function findPackages(named: readonly string[]): Promise<readonly PackageFile[]> {
  const paths =
    named.length > 0 ? named : (await readdir('.')).filter((name) => NAME.exec(name)?.[1] === SKEIN_VERSION);
  if (paths.length === 0) {
    throw new CliError(
      `there is no skein_${SKEIN_VERSION}_ARCH.deb in this folder: name the package with --package. deploy/package.sh makes it`,
    );
  }
  const files = await Promise.all(paths.map(describe));
  if (new Set(files.map(({ version }) => version)).size > 1) {
    throw new CliError('the packages have different versions: name one version for all hosts');
  }
  return files;
}

async function describe(path: string): Promise<PackageFile> {
  const [, version, architecture] = NAME.exec(basename(path)) ?? [];
  if (version === undefined || architecture === undefined) {
    throw new CliError(`cannot use ${path}: a package must be named skein_VERSION_ARCH.deb`);
  }
  await access(path, constants.R_OK).catch((error: unknown) => {
    throw new CliError(`cannot read ${path}: ${messageOf(error)}`);
  });
  return { path, version, architecture };
}

/** @returns a warning for each further program that is missing or too old */
export async function installPackage(
  login: Login,
  { path, version }: PackageFile,
): Promise<readonly string[]> {
  const { size } = await stat(path);
  return programWarnings(await login.run(INSTALL, [version, String(size)], createReadStream(path)));
}
