// Finds skein's Debian packages on this machine, and installs one on a host.
import { createReadStream } from 'node:fs';
import { access, constants, readdir, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { CliError, messageOf } from '../errors.ts';
import { SKEIN_VERSION } from '../version.ts';
import type { PackageFile } from './facts.ts';
import type { Login } from './login.ts';

/** The name tells version and processor, because this machine may have no dpkg. The host checks that it is true. */
const NAME = /^skein_(\d[^_]*)_([a-z\d]+)\.deb$/;

/**
 * apt writes to a file, so it goes on if the connection breaks. It keeps changed settings, and removes no other package.
 * The second try is for a host with old package lists or an interrupted dpkg.
 * HAProxy comes without its own service. If apt cannot give it, the node says so at the first domain.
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
install() {
  apt-get install -y -q --no-remove -o DPkg::Lock::Timeout=600 -o Dpkg::Options::=--force-confold ./skein.deb
}
finish() {
  PATH=$PATH:/usr/local/sbin:/usr/sbin
  command -v haproxy || systemctl cat haproxy.service || {
    systemctl mask --runtime haproxy.service &&
      apt-get install -y -q --no-remove -o DPkg::Lock::Timeout=600 -o Acquire::Retries=0 haproxy
    systemctl unmask --runtime --no-reload haproxy.service
    systemctl disable haproxy.service
  }
  exit 0
} >/dev/null 2>&1
install >first 2>&1 && finish
{ dpkg --force-confold --configure -a; apt-get update -q; } >/dev/null 2>&1
install >second 2>&1 && finish
{ echo "apt could not install the package:"; tail -n 12 first; echo "After apt-get update:"; tail -n 6 second; } >&2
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

export async function installPackage(login: Login, { path, version }: PackageFile): Promise<void> {
  const { size } = await stat(path);
  await login.run(INSTALL, [version, String(size)], createReadStream(path));
}
