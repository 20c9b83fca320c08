// The build that a bench measures beside this one. `--beside` names its skeind, or a commit of this repository.
import { existsSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PROJECT, run, say } from './contender.ts';

export const OTHER_BUILD = 'other build';
/** Installing its packages and compiling it takes a minute or two. */
const BUILD_LIMIT_MS = 600_000;

/** The path of its skeind. A commit is built in a folder that is removed when the bench ends. */
export async function otherSkeind(beside: string): Promise<string> {
  if (existsSync(beside)) {
    return resolve(beside);
  }
  const folder = await mkdtemp(join(tmpdir(), 'skein-bench-other-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  const archive = join(folder, 'sources.tar');
  await run('git', ['-C', PROJECT, 'archive', '--output', archive, '--end-of-options', beside]).catch(() => {
    say(`bench: --beside takes the path of a skeind or a commit, and ${beside} is neither`);
    process.exit(2);
  });
  say(`building ${beside}`);
  await run('tar', ['-xf', archive, '-C', folder]);
  await run(join(folder, 'deploy/prepare.sh'), [], { timeout: BUILD_LIMIT_MS });
  return join(folder, 'bin/skeind');
}
