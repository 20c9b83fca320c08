// Finds skein's packages on this machine, and installs one on a host.
import { createReadStream } from 'node:fs';
import { access, constants, readdir, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { CliError, messageOf } from '../errors.ts';
import { SKEIN_VERSION } from '../version.ts';
import type { PackageFile } from './facts.ts';
import { ARCHITECTURES, programWarnings } from './host_checks.ts';
import { installScript } from './install_scripts.ts';
import type { Login } from './login.ts';

/** The name tells version and processor, because this machine may have no dpkg. The host checks that it is true. */
const NAMES = [
  ['deb', /^skein_(\d[^_]*)_([a-z\d]+)\.deb$/],
  ['archive', /^skein-(\d.*)-linux-([a-z\d]+)\.tar\.gz$/],
] as const;

/** deploy/release.sh writes it, with the address and the key of the repository. */
const SOURCE = 'skein.sources';

/** @param named without any, the packages of this version in the current folder, and its source for apt */
export async function findPackages(named: readonly string[]): Promise<readonly PackageFile[]> {
  const paths =
    named.length > 0
      ? named
      : (await readdir('.')).filter((name) => readName(name)[0]?.version === SKEIN_VERSION);
  if (paths.length === 0) {
    throw new CliError(
      `there is no package of skein ${SKEIN_VERSION} in this folder, and no ${SOURCE}: name one with --package. deploy/package.sh makes packages`,
    );
  }
  const files = (await Promise.all(paths.map(describe))).flat();
  if (new Set(files.map(({ version }) => version)).size > 1) {
    throw new CliError('the packages have different versions: name one version for all hosts');
  }
  // A host takes the first that fits. A source goes first, because it also brings later releases.
  return files.sort((one, other) => Number(other.isSource ?? false) - Number(one.isSource ?? false));
}

/** A source stands for the Debian packages of this command's version. */
function readName(path: string): readonly PackageFile[] {
  if (basename(path) === SOURCE) {
    return ARCHITECTURES.map((architecture) => ({
      path,
      format: 'deb',
      version: SKEIN_VERSION,
      architecture,
      isSource: true,
    }));
  }
  for (const [format, pattern] of NAMES) {
    const [, version, architecture] = pattern.exec(basename(path)) ?? [];
    if (version !== undefined && architecture !== undefined) {
      return [{ path, format, version, architecture }];
    }
  }
  return [];
}

async function describe(path: string): Promise<readonly PackageFile[]> {
  const files = readName(path);
  if (files.length === 0) {
    throw new CliError(
      `cannot use ${path}: a package must be named skein_VERSION_ARCH.deb, skein-VERSION-linux-ARCH.tar.gz or ${SOURCE}`,
    );
  }
  await access(path, constants.R_OK).catch((error: unknown) => {
    throw new CliError(`cannot read ${path}: ${messageOf(error)}`);
  });
  return files;
}

/** @returns a warning for each further program that is missing or too old */
export async function installPackage(login: Login, file: PackageFile): Promise<readonly string[]> {
  const { path, format, version, architecture } = file;
  const { size } = await stat(path);
  const args = [version, String(size), architecture];
  return programWarnings(await login.run(installScript(file), args, createReadStream(path)), format);
}
