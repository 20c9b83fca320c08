// An owner who makes releases: a clone of the present sources, throwaway keys, and a Node.js in a folder.
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type CommandResult, NPM_ENV, run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { nodeMirror } from './node_mirror.ts';
import { BUILD_LIMIT_MS } from './packages.ts';

/** The user ids of the two keys. */
export const OWNER = 'Test & owner <owner@example.org>';
export const STRANGER = 'Test stranger <stranger@example.org>';
/** What the manual writes for the address of the releases. */
const DOCUMENTED_URL = 'https://skein.example';

const [MAJOR = ''] = process.versions.node.split('.');
const SET_UP = `
for name in "$2" "$3"; do gpg --quiet --batch --passphrase '' --quick-generate-key "$name" ed25519 sign never; done
mkdir clone
(cd "$1" && git ls-files -z | tar --null --files-from=- --ignore-failed-read -c) | tar -x -C clone
cd clone
cp ../node/latest-v*/SHASUMS256.txt deploy/node.sha256
git init -q
git config user.name Test
git config user.email owner@example.org
git add -A
git commit -qm sources`;

export class Owner {
  readonly folder: string;

  /** @param folder an empty one. The clone will be its subfolder `clone` */
  constructor(folder: string) {
    this.folder = folder;
  }

  /** @param node the program for this machine's processor. The other processor gets a text */
  async start(node: Uint8Array | string): Promise<void> {
    const mirror = join(this.folder, 'node');
    for (const processor of ['x64', 'arm64']) {
      await nodeMirror(mirror, MAJOR, processor === process.arch ? node : 'another program', processor);
    }
    symlinkSync(`latest-v${MAJOR}.x`, join(mirror, `v${MAJOR}.1.0`));
    mkdirSync(join(this.folder, 'gnupg'), { mode: 0o700 });
    await this.sh(SET_UP, projectRoot, OWNER, STRANGER);
  }

  async stop(): Promise<void> {
    await this.sh('gpgconf --kill gpg-agent');
  }

  /** Runs a script in the owner's folder. @returns its output */
  async sh(script: string, ...args: readonly string[]): Promise<string> {
    return (await this.run(script, args, false)).stdout.trim();
  }

  attempt(script: string, ...args: readonly string[]): Promise<CommandResult> {
    return this.run(script, args, true);
  }

  /** Builds the Debian package of an earlier release with that release's own script. @returns its path */
  oldPackage(commit: string): Promise<string> {
    const build = `mkdir old && git -C "$1" archive "$2" | tar -x -C old
      SKEIN_PACKAGE_NODE=${MAJOR} old/deploy/package.sh . "$(dpkg --print-architecture)" >&2
      ls "$PWD"/old/skein_*.deb`;
    return this.sh(build, projectRoot, commit);
  }

  private run(script: string, args: readonly string[], mayFail: boolean): Promise<CommandResult> {
    return run('bash', ['-ec', `cd "$0"\n${script}`, this.folder, ...args], {
      env: {
        ...NPM_ENV,
        GNUPGHOME: join(this.folder, 'gnupg'),
        NODEJS_ORG_MIRROR: `file://${this.folder}/node`,
        npm_config_prefer_offline: 'true',
      },
      timeoutMs: BUILD_LIMIT_MS,
      mayFail,
    });
  }
}

/** The commands of the block of a page that has these words, for releases at that address. */
export function documentedCommands(page: string, words: string, url: string): string {
  const blocks = readFileSync(`${projectRoot}docs/${page}`, 'utf8').match(/(?<=^```\w*\n)[^`]*(?=^```$)/gm);
  const block = blocks?.find((one) => one.includes(words));
  if (block === undefined) {
    throw new Error(`docs/${page} has no block with "${words}"`);
  }
  return (block.match(/(?<=^\$ ).*/gm)?.join('\n') ?? block).replaceAll(DOCUMENTED_URL, url);
}
