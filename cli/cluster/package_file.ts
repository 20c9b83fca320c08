// Finds skein's packages on this machine, and installs one on a host.
import { createReadStream } from 'node:fs';
import { access, constants, readdir, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { CliError, messageOf } from '../errors.ts';
import { SKEIN_VERSION } from '../version.ts';
import type { PackageFile } from './facts.ts';
import { programWarnings } from './host_checks.ts';
import { INSTALL_SCRIPTS } from './install_scripts.ts';
import type { Login } from './login.ts';

/** The name tells version and processor, because this machine may have no dpkg. The host checks that it is true. */
const NAMES = [
  ['deb', /^skein_(\d[^_]*)_([a-z\d]+)\.deb$/],
  ['archive', /^skein-(\d.*)-linux-([a-z\d]+)\.tar\.gz$/],
] as const;

/** @param named without any, the packages of this version in the current folder */
export async function findPackages(named: readonly string[]): Promise<readonly PackageFile[]> {
  const paths =
    named.length > 0
      ? named
      : (await readdir('.')).filter((name) => readName(name)?.version === SKEIN_VERSION);
  if (paths.length === 0) {
    throw new CliError(
      `there is no package of skein ${SKEIN_VERSION} in this folder: name one with --package. deploy/package.sh makes them`,
    );
  }
  const files = await Promise.all(paths.map(describe));
  if (new Set(files.map(({ version }) => version)).size > 1) {
    throw new CliError('the packages have different versions: name one version for all hosts');
  }
  return files;
}

function readName(path: string): PackageFile | undefined {
  for (const [format, pattern] of NAMES) {
    const [, version, architecture] = pattern.exec(basename(path)) ?? [];
    if (version !== undefined && architecture !== undefined) {
      return { path, format, version, architecture };
    }
  }
  return undefined;
}

async function describe(path: string): Promise<PackageFile> {
  const file = readName(path);
  if (file === undefined) {
    throw new CliError(
      `cannot use ${path}: a package must be named skein_VERSION_ARCH.deb or skein-VERSION-linux-ARCH.tar.gz`,
    );
  }
  await access(path, constants.R_OK).catch((error: unknown) => {
    throw new CliError(`cannot read ${path}: ${messageOf(error)}`);
  });
  return file;
}

/** @returns a warning for each further program that is missing or too old */
export async function installPackage(
  login: Login,
  { path, format, version, architecture }: PackageFile,
): Promise<readonly string[]> {
  const { size } = await stat(path);
  const args = [version, String(size), architecture];
  return programWarnings(await login.run(INSTALL_SCRIPTS[format], args, createReadStream(path)), format);
}
