import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { nodeFigures } from '../../test/support/figures.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { History } from './history.ts';
import { Sampler } from './sampler.ts';
import { openUseFiles } from './use_files.ts';

it('turns counters into rates, also over a restart, and samples once a period for a reader', async () => {
  const clock = new VirtualClock();
  let startedAt = clock.now();
  const close = vi.fn();
  const levels = { memoryBytes: 1, totalMemoryBytes: 2, diskBytes: 1, totalDiskBytes: 2, load: 0 };
  const sampler = new Sampler({
    clock,
    log: silentLogger,
    running: () => [{ id: 'c', startedAt }],
    open: async () => ({
      read: async () => ({ cpuNs: (clock.now() - startedAt) * 5e5, memoryBytes: 7 }),
      close,
    }),
    readMachine: async () => ({
      ...levels,
      processors: 4,
      busySeconds: clock.now(),
      idleSeconds: 3 * clock.now(),
    }),
  });
  await sampler.start();
  await clock.advance(9_000);
  startedAt = clock.now() - 1_000;
  for (let round = 0; round < 3; round += 1) {
    expect((await sampler.latest()).machine).toMatchObject({ nanoCpus: 1e9, totalNanoCpus: 4e9 });
    await clock.advance(10_100);
  }
  await sampler.stop();
  expect(sampler.history.ofContainer('c').map(({ nanoCpus }) => nanoCpus)).toEqual([5e8, 5e8, 5e8, 5e8]);
  expect(close).toHaveBeenCalledTimes(2);
  expect(clock.timers).toBe(0);
});

it('the history keeps an hour, and forgets containers that ended', () => {
  const history = new History();
  for (let at = 0; at < 1_000; at += 1) {
    const use = { nanoCpus: at, memoryBytes: 0 };
    const containers = new Map(['old', at < 998 ? 'ended' : 'new'].map((id) => [id, use]));
    history.add({ machine: { ...nodeFigures('n').machine, at }, containers });
  }
  expect(['old', 'new', 'ended'].map((id) => history.ofContainer(id).length)).toEqual([360, 2, 0]);
  expect(history.ofContainer('old').every(({ at, nanoCpus }) => at === nanoCpus)).toBe(true);
});

it('reads the use from the files of cgroups v2, and nothing if they are gone', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skt-use-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const places = { isUnified: true, directories: { cpu: folder, memory: folder }, pid: 1 };
  expect(await (await openUseFiles(places)).read()).toBeUndefined();
  await writeFile(join(folder, 'cpu.stat'), 'usage_usec 5\n');
  await writeFile(join(folder, 'memory.current'), '900\n');
  await writeFile(join(folder, 'memory.stat'), 'anon 1\ninactive_file 200\n');
  const files = await openUseFiles(places);
  onTestFinished(() => files.close());
  expect(await files.read()).toEqual({ cpuNs: 5_000, memoryBytes: 700 });
});
