// Makes the packages for tests, and reads the commands with which the manual installs them.
import { readFileSync } from 'node:fs';
import { NPM_ENV, run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { nodeMirror } from './node_mirror.ts';

export const BUILD_LIMIT_MS = 900_000;

/** Writes `skein.deb` and `skein.tar.gz` of the present build into the folder. A strict umask must not show in them. */
export async function makePackages(
  folder: string,
  node: Uint8Array,
  processor: string = process.arch,
  moreEnv: Readonly<Record<string, string>> = {},
): Promise<void> {
  const [major = ''] = process.versions.node.split('.');
  const mirror = await nodeMirror(folder, major, node, processor);
  const env = {
    ...NPM_ENV,
    ...mirror.env,
    ...moreEnv,
    SKEIN_PACKAGE_NODE: major,
    npm_config_ignore_scripts: 'true',
    // The fastest level takes a third of the time.
    GZIP: '-1',
  };
  const script =
    'umask 077; "$0" "$1" "$2"; cd "$1"; mv skein_*.deb skein.deb; mv skein-*.tar.gz skein.tar.gz; rm -r latest-v*';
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
