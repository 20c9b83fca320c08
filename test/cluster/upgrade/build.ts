// Builds an earlier release from the project's history, once for each machine and version of Node.js. It installs no Debian
// package, so several files of tests may call it at once.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { NPM_ENV, run } from '../support/command.ts';
import { projectRoot } from '../support/lab.ts';

const CACHE = '/var/cache/skein-test';
/** Its packages are installed and its sources built, on a machine at work. */
export const BUILD_LIMIT_MS = 400_000;

/** The folder gets its name last, so an interrupted build is never used. The types were checked at the release. */
const BUILD = `
commit=$1 folder=$2
[ ! -e "$folder" ] || exit 0
rm -rf "$folder.new"
mkdir "$folder.new"
git -C "$3" archive "$commit" | tar -x -C "$folder.new"
cd "$folder.new"
grep -q noCheck tsconfig.build.json || sed -i 's/"noEmit": false/&, "noCheck": true/' tsconfig.build.json
npm ci --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error
npm run --silent build
npm prune --omit=dev --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error
mv -T "$folder.new" "$folder"
`;

/** False in a source tree without its history. */
export function hasCommit(commit: string): boolean {
  return spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: projectRoot }).status === 0;
}

/** The name has the version of Node.js, because a build holds code that V8 has compiled. */
export function releaseFolder(commit: string): string {
  return join(CACHE, `release-${commit}-node-${process.versions.node}`);
}

export async function buildRelease(commit: string): Promise<void> {
  const folder = releaseFolder(commit);
  if (!existsSync(folder)) {
    await mkdir(CACHE, { recursive: true });
    const build = ['bash', '-euo', 'pipefail', '-c', BUILD, 'build', commit, folder, projectRoot];
    await run('flock', [`${folder}.lock`, ...build], { env: NPM_ENV, timeoutMs: BUILD_LIMIT_MS });
  }
}
