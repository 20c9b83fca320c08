// What a build costs skeind and its helper processes, and what one of ten times the size costs.
import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Contender, say } from '../support/contender.ts';
import { listProcesses, peakKib, processorMs } from '../support/processes.ts';
import { buildx } from './buildx.ts';
import { BASE } from './projects.ts';

const CONTEXT_MIB = 100;
/** Ten times as many are near the limits: 2,000 instructions, and 127 layers. */
const INSTRUCTIONS: readonly (readonly [count: number, line: string])[] = [
  [199, 'ENV V#=#'],
  [12, 'COPY data /#'],
  [12, 'RUN touch /#'],
];

/** @returns two figures for each name */
export async function measureGrowth(
  skein: Contender,
  folder: string,
): Promise<Record<string, readonly number[]>> {
  const [daemon = 0] = (await skein.daemons()).values();
  const pids = async () => [
    daemon,
    ...(await listProcesses())
      .filter(({ parent, command }) => parent === daemon && command.includes('file_process'))
      .map(({ pid }) => pid),
  ];
  const build = async (lines: readonly string[]): Promise<number> => {
    await writeFile(join(folder, 'Dockerfile'), [`FROM ${BASE}`, ...lines].join('\n'));
    await buildx(skein, folder, ['prune', '--all', '--force']);
    const before = await processorMs(await pids());
    await buildx(skein, folder, ['build', '--output', 'type=cacheonly', '.']);
    return (await processorMs(await pids())) - before;
  };
  const figures: Record<string, readonly number[]> = {};
  const note = async (what: string, measure: (factor: number) => Promise<number>): Promise<void> => {
    figures[what] = [await measure(1), await measure(10)];
    say(`${what}: ${figures[what].join(', ')}`);
  };
  await mkdir(folder);
  await writeFile(join(folder, 'data'), '');
  await note(`MiB of memory at most, context of ${CONTEXT_MIB} MiB`, async (factor) => {
    await truncate(join(folder, 'data'), factor * CONTEXT_MIB * 1024 ** 2);
    await build(['COPY data /', 'RUN true']);
    return (await Promise.all((await pids()).map(peakKib))).reduce((sum, kib) => sum + kib) / 1024;
  });
  await truncate(join(folder, 'data'), 1);
  for (const [count, line] of INSTRUCTIONS) {
    await note(`ms of processor, ${count} × ${line.split(' ')[0]}`, (factor) =>
      build(Array.from({ length: count * factor }, (_, at) => line.replaceAll('#', String(at)))),
    );
  }
  return figures;
}
