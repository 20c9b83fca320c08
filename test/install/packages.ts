// Makes the packages for tests, and reads the commands with which the manual installs them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NPM_ENV, run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { nodeMirror } from './node_mirror.ts';

export const BUILD_LIMIT_MS = 900_000;

/** Writes `skein.deb` and `skein.tar.gz` of the present build into the folder. A strict umask must not show in them. */
export async function makePackages(
  folder: string,
  node: Uint8Array | string,
  processor: string = process.arch,
): Promise<void> {
  const [major = ''] = process.versions.node.split('.');
  const mirror = await nodeMirror(folder, major, node, processor);
  const env = { ...NPM_ENV, ...mirror.env, SKEIN_PACKAGE_NODE: major, npm_config_ignore_scripts: 'true' };
  const script =
    'umask 077; "$0" "$1" "$2"; cd "$1"; mv skein_*.deb skein.deb; mv skein-*.tar.gz skein.tar.gz';
  await run(
    'sh',
    ['-ec', script, `${projectRoot}deploy/package.sh`, folder, processor.replace('x64', 'amd64')],
    {
      timeoutMs: BUILD_LIMIT_MS,
      env,
    },
  );
}

/** The manual's commands for the tar archive. They change the root, so run them only in a scratch root. */
export function documentedTarCommands(archive: string): string {
  const page = readFileSync(`${projectRoot}docs/operating.md`, 'utf8');
  const commands = /\*\*Tar archive\.\*\*.*?```\n(.*?)```/s.exec(page)?.[1];
  if (commands === undefined) {
    throw new Error('docs/operating.md has no commands for the tar archive');
  }
  return commands.replace(/skein-\S+\.tar\.gz/, archive);
}

/** Puts the Debian package into the folder, under its usual name. SKEIN_PACKAGE names one that is already built. */
export async function namedPackage(folder: string): Promise<string> {
  const built = process.env['SKEIN_PACKAGE'];
  if (built === undefined) {
    await makePackages(folder, readFileSync(process.execPath));
  }
  const from = built ?? join(folder, 'skein.deb');
  const field = async (name: string) => (await run('dpkg-deb', ['-f', from, name])).stdout.trim();
  const to = join(folder, `skein_${await field('Version')}_${await field('Architecture')}.deb`);
  await run('cp', [from, to]);
  return to;
}
