// Counts the runs of restic in the labs that this process raises afterwards.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { run } from './contender.ts';

export interface ResticCount {
  /** How often restic has begun so far. */
  readonly runs: () => Promise<number>;
  readonly end: () => Promise<void>;
}

export async function countRestic(): Promise<ResticCount> {
  const restic = (await run('sh', ['-c', 'command -v restic'])).trim();
  const folder = await mkdtemp('/var/tmp/skein-bench-');
  const tally = `${folder}/runs`;
  await writeFile(tally, '');
  await writeFile(`${folder}/restic`, `#!/bin/sh\necho >>${tally}\nexec ${restic} "$@"\n`, { mode: 0o755 });
  process.env['PATH'] = `${folder}:${process.env['PATH']}`;
  return {
    runs: async () => (await readFile(tally)).length,
    end: () => rm(folder, { recursive: true }),
  };
}
