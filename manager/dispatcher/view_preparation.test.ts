// A large view is encoded over many turns, and sessions may change meanwhile.
import { expect, it, onTestFinished, vi } from 'vitest';
import { FieldWriter } from '../../shared/wire/field_writer.ts';
import { placed, setUpCluster, status, TestAgent } from '../../test/support/dispatcher_agent.ts';
import type { WriteTransaction } from '../store/api.ts';

const TASKS = 1_000;
const IDS = Array.from({ length: TASKS }, (_, at) => `far${at}`);

/** n2 has one task, and the others are on n1, which has no session. So only views name them. Each step takes a turn. */
async function largeNetwork() {
  const cluster = await setUpCluster(2);
  const { clock, store } = cluster;
  const writeAll = (write: (tx: WriteTransaction, id: string) => void) =>
    Promise.all(IDS.map((id) => store.update((tx) => write(tx, id))));
  await cluster.write((tx) => {
    for (const node of tx.all('node')) {
      tx.update('node', { ...node, vtepAddress: `10.99.0.${node.overlayIndex}` });
    }
    tx.create('task', placed('own', 'n2'));
  });
  await writeAll((tx, id) => tx.create('task', placed(id, 'n1')));
  await clock.advance(100);
  clock.sliceMs = 0;

  /** Runs the clock, and returns how many of those tasks were encoded in each turn that had any. */
  const encodedByTurn = async (afterFirst?: () => void) => {
    const counts: number[] = [];
    const text = vi.spyOn(FieldWriter.prototype, 'text');
    onTestFinished(() => text.mockRestore());
    const after = clock.after.bind(clock);
    clock.after = (delayMs, callback) => {
      const count = text.mock.calls.filter(([, value]) => /^far\d+$/.test(value)).length;
      text.mockClear();
      if (count > 0 && counts.push(count) === 1) {
        afterFirst?.();
      }
      return after(delayMs, callback);
    };
    await clock.advance(500);
    return counts;
  };
  return { ...cluster, writeAll, encodedByTurn };
}

const reported = (state: 'running' | 'failed') => (tx: WriteTransaction, id: string) =>
  tx.update('task', { ...(tx.get('task', id) ?? placed(id, '')), status: status(state) });
const endpointsOf = (agent: TestAgent) => agent.views()[0]?.services[0]?.endpoints ?? [];

function expectSliced(counts: readonly number[]): void {
  expect(counts.reduce((sum, count) => sum + count, 0)).toBe(TASKS);
  expect(Math.max(...counts)).toBeLessThan(TASKS / 3);
}

it('a first view is encoded once, in slices', async () => {
  const { dispatcher, encodedByTurn } = await largeNetwork();
  const agent = new TestAgent(dispatcher, 'n2').register();
  expectSliced(await encodedByTurn());
  expect(endpointsOf(agent)).toHaveLength(TASKS + 1);
});

it.each([
  ['running', TASKS + 1],
  ['failed', 1],
] as const)('a revision in which all tasks are %s is encoded once, in slices', async (state, left) => {
  const { connect, writeAll, encodedByTurn } = await largeNetwork();
  const agent = await connect('n2');
  await writeAll(reported(state));
  expectSliced(await encodedByTurn());
  expect(endpointsOf(agent)).toHaveLength(left);
});

it('a new leader encodes the view that a node holds in slices', async () => {
  const { connect, dispatcher, newDispatcher, clock, encodedByTurn } = await largeNetwork();
  const before = await connect('n2');
  const next = newDispatcher();
  await Promise.all([dispatcher.stop().then(() => next.start()), clock.advance(100)]);
  const agent = new TestAgent(next, 'n2').resume(before);
  expectSliced(await encodedByTurn());
  expect(agent.transcript().at(-1)).toBe('full: +task own, ~view net');
});

it('a node that asks for a full set between two slices gets the whole view', async () => {
  const { connect, writeAll, encodedByTurn } = await largeNetwork();
  const agent = await connect('n2');
  agent.transcript();
  await writeAll(reported('running'));
  const counts = await encodedByTurn(() => agent.say({ kind: 'resync' }));
  expect(Math.max(...counts)).toBeLessThan(TASKS / 3);
  expect(agent.transcript()).toEqual(['full: +task own, +view net']);
});
