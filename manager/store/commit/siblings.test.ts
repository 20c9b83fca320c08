// A compact log gives every member the same tasks as a plain one, in fewer bytes.
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Task } from '../../../shared/model/task.ts';
import { storeCodec } from '../../../shared/wire/objects/store.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { cluster, task } from '../../../test/support/objects.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import type { AppliedEntry } from '../../raft/api.ts';
import type { Store, WriteTransaction } from '../api.ts';
import type { StoreCodec } from '../codec.ts';

const MARK = 'a label of the spec';
const web = task({ id: 'a', serviceId: 'web', labels: { mark: MARK } });
const KINDS: readonly Task[] = [
  web,
  task({ id: 'a', serviceId: 'db', jobIteration: 2 }),
  { ...web, endpoint: { spec: { mode: 'vip', ports: [] }, ports: [], virtualIps: [] } },
  { ...web, replaces: 'old' },
  { ...web, namedResources: [{ kind: 'gpu', value: 'GPU-0' }] },
];

/** Without a kind, it removes the task. */
type Step = readonly [id: string, slot: number, kind: Task | undefined];

function write(tx: WriteTransaction, steps: readonly Step[]): void {
  for (const [id, slot, kind] of steps) {
    const stored = tx.get('task', id);
    if (kind !== undefined) {
      tx[stored ? 'update' : 'create']('task', { ...kind, id, slot, meta: stored?.meta ?? kind.meta });
    } else if (stored !== undefined) {
      tx.remove('task', id);
    }
  }
}

/** The transactions of a group share an entry. */
async function committed(
  isCompact: boolean,
  groups: readonly (readonly (readonly Step[])[])[],
  codec: StoreCodec = storeCodec,
) {
  const log: AppliedEntry[] = [];
  const leader = memoryStore({
    codec,
    clock: new VirtualClock(),
    observe: (index, data) => log.push({ index, term: 1, data: Uint8Array.from(data) }),
  });
  await leader.update((tx) => tx.create('cluster', cluster(isCompact ? { hasCompactLog: true } : {})));
  for (const group of groups) {
    await Promise.all(group.map((steps) => leader.update((tx) => write(tx, steps))));
  }
  return { leader, log };
}

const tasksOf = (store: Store) => [...store.view.all('task')];

test('leader, follower and restored member have the tasks that a plain log gives', async () => {
  const step = fc.tuple(fc.constantFrom(...'abcde'), fc.nat(9), fc.constantFrom(undefined, ...KINDS));
  const history = fc.array(fc.array(fc.array(step), { maxLength: 3 }), { maxLength: 4 });
  const property = fc.property(history, async (groups) => {
    const wanted = tasksOf((await committed(false, groups)).leader);
    const { leader, log } = await committed(true, groups);
    const [follower, restored] = [memoryStore(), memoryStore()];
    for (const entry of log) {
      follower.apply(entry);
    }
    await restored.restore(leader.version, Readable.from(leader.snapshot()));
    expect([leader, follower, restored].map(tasksOf)).toStrictEqual([wanted, wanted, wanted]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

const three = (slot: number) => [[...'abc'].map((id): Step => [id, slot, web])];

test.each([
  { isCompact: true, inLog: 1, inSnapshot: 1, head: 'skein-store-2' },
  { isCompact: false, inLog: 6, inSnapshot: 3, head: 'skein-store-1' },
])(
  'two writes of three siblings put their spec $inLog times into the log',
  async ({ isCompact, ...wanted }) => {
    const { leader, log } = await committed(isCompact, [three(1), three(2)]);
    const snapshot = Buffer.concat([...leader.snapshot()]).toString();
    expect({
      inLog:
        Buffer.concat(log.map(({ data }) => data))
          .toString()
          .split(MARK).length - 1,
      inSnapshot: snapshot.split(MARK).length - 1,
      head: snapshot.split('\n')[0],
    }).toEqual(wanted);
  },
);

test('a snapshot that lacks the whole task of its siblings is refused', async () => {
  const { leader } = await committed(true, [three(1)], {
    ...storeCodec,
    encodeRecord: (record) =>
      storeCodec.encodeRecord(
        'sibling' in record ? { ...record, sibling: { ...record.sibling, like: 'lost' } } : record,
      ),
  });
  await expect(memoryStore().restore(2, Readable.from(leader.snapshot()))).rejects.toMatchObject({
    code: 'bad-snapshot',
  });
});
