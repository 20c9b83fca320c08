import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import type { Copy } from '../../../shared/model/volumes/volume.ts';
import { readSources } from '../../../test/rules/sources.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { changeHome, noRecord } from './change_home.ts';
import { copyOn } from './records.ts';

const mark = (generation: number) => ({ id: 'rows', generation, origin: `o${generation}` });
const HOME: Copy = {
  nodeId: 'n1',
  hostname: 'h1',
  state: 'home',
  storage: 'local',
  writers: [],
  apart: [],
  mark: mark(2),
};

async function storeWithHome() {
  const lines: object[] = [];
  const store = memoryStore({ log: { ...silentLogger, info: (fields) => lines.push(fields) } });
  await store.update((tx) => changeHome(tx, 'started', 'data', HOME));
  return { store, lines };
}

describe('a change of a home', () => {
  it('is logged with its event and its reason', async () => {
    const { store, lines } = await storeWithHome();
    await store.update((tx) => changeHome(tx, 'removed', 'data', noRecord('n1')));
    expect(lines).toMatchObject([
      { data: 'data', node: 'h1', event: 'started', from: 'none', to: 'home', generation: 2 },
      {
        event: 'removed',
        from: 'home',
        to: 'none',
        reason: 'The volume was deleted there, by a person or by its mirror',
      },
    ]);
  });

  it('is not logged if it changes only the writers', async () => {
    const { store, lines } = await storeWithHome();
    const writers = [{ service: 'db', slot: 1, constraints: [] }];
    await store.update((tx) => changeHome(tx, 'noted', 'data', { ...HOME, writers }));
    expect(copyOn(store.view, 'data', 'n1')?.writers).toEqual(writers);
    expect(lines).toHaveLength(1);
  });

  it('is not logged if its transaction fails', async () => {
    const { store, lines } = await storeWithHome();
    const failing = store.update((tx) => {
      changeHome(tx, 'given-up', 'data', { ...HOME, state: 'left' });
      throw new Error('refused');
    });
    await expect(failing).rejects.toThrow('refused');
    expect(lines).toHaveLength(1);
  });

  it.each([
    ['noted', { ...HOME, state: 'left' }, 'noted cannot change a copy of data from home to left'],
    ['assigned', noRecord('n1'), 'assigned cannot change a copy of data from home to none'],
    ['noted', { ...HOME, mark: mark(1) }, 'the generation of the home of data would fall'],
    ['given-up', { ...HOME, state: 'left', trouble: 'older' }, 'is no home has trouble'],
  ] as const)('by %s to %j is refused', async (event, next, message) => {
    const { store } = await storeWithHome();
    await expect(store.update((tx) => changeHome(tx, event, 'data', next))).rejects.toThrow(message);
    expect(copyOn(store.view, 'data', 'n1')).toEqual(HOME);
  });

  it('has no other way into the store', () => {
    const writers = readSources()
      .filter(({ path }) => path.startsWith('manager/') && !/\.test\.ts$|\/test\//.test(path))
      .filter(({ text }) => /\.(?:create|update)\('volume'/.test(text));
    // Release 1.1.0 keeps its moves in the same table. The counters of marks are there too, and are no copies.
    expect(writers.map(({ path }) => path).sort()).toEqual([
      'manager/data/homes/change_home.ts',
      'manager/data/homes/counts.ts',
      'manager/operations/records.ts',
    ]);
  });
});
