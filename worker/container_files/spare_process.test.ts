import { readFileSync } from 'node:fs';
import { afterEach, expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { type SpawnedProcess, textOf } from '../kernel/process/spawn.ts';
import { SpareProcess } from './spare_process.ts';

const clock = new VirtualClock();
const spare = new SpareProcess(
  { clock },
  { file: '/bin/cat', args: [], env: {}, readFrom: [1], writeTo: [0] },
);
afterEach(() => spare.stop());

const children = () =>
  readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);

async function use(child: SpawnedProcess): Promise<number> {
  child.pipes.get(0)?.end('hello');
  expect(await textOf(child.pipes.get(1), 100)).toBe('hello');
  await child.exited;
  return child.pid;
}

it('the second caller gets the process that was started ahead', async () => {
  await use(spare.take());
  expect(children()).toEqual([await use(spare.take())]);
});

it('a borrowed process serves the next caller too, and none is started for it', async () => {
  const borrowed = spare.borrow();
  spare.keep(borrowed);
  expect(children()).toEqual([borrowed.pid]);
  expect(await use(spare.take())).toBe(borrowed.pid);
});

it('a spare that nobody needs ends', async () => {
  await use(spare.take());
  expect(children()).toHaveLength(1);
  await clock.advance(30_000);
  await expect.poll(children).toEqual([]);
});

it('a spare that was killed is not given out', async () => {
  await use(spare.take());
  const [waiting = Number.NaN] = children();
  process.kill(waiting, 'SIGKILL');
  await expect.poll(children).toEqual([]);
  expect(await use(spare.take())).not.toBe(waiting);
});
