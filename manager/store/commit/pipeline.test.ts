// Groups of transactions that run on top of others that are not committed yet, as transcripts.
import { describe, expect, test } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { jsonCodec } from '../../../test/support/json_codec.ts';
import { service } from '../../../test/support/objects.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { WriteTransaction } from '../api.ts';
import { ReplicatedStore } from '../store.ts';

const clock = {
  now: () => 1_000,
  slices: systemClock.slices,
  monotonic: () => 0,
  after: never,
  sleep: never,
};

function never(): never {
  throw new Error('the store needs no timer');
}

/** A store whose entries are applied or lost as the test says, and a log of events. */
function station(defer?: (callback: () => void) => void, readBarrier = () => Promise.resolve()) {
  const log: string[] = [];
  const proposals: { readonly data: Uint8Array; settle: (fate: 'applied' | SkeinError) => void }[] = [];
  let index = 0;
  let lost = 0;
  const store: ReplicatedStore = new ReplicatedStore({
    clock,
    defer,
    codec: jsonCodec,
    proposer: {
      basis: () => lost,
      readBarrier,
      propose: (data, basis) =>
        new Promise((resolve, reject) => {
          log.push(`proposed on ${basis}`);
          const settle = (fate: 'applied' | SkeinError): void => {
            if (fate === 'applied') {
              index += 1;
              store.apply({ index, term: 1, data });
              resolve(index);
            } else {
              lost += 1;
              reject(fate);
            }
          };
          proposals.push({ data, settle });
        }),
    },
  });
  store.watch((event) => {
    if (event.kind === 'commit') {
      log.push(`commit ${event.commit.version}`);
    }
  });
  const write = async (name: string, change: (tx: WriteTransaction) => unknown): Promise<void> => {
    const ended = store.update((tx) => {
      log.push(`${name} runs`);
      return change(tx);
    });
    void ended.then(
      (result) => log.push(`${name}: ${result ?? 'done'}`),
      (error: SkeinError) => log.push(`${name}: ${error.code}`),
    );
    await settled();
  };
  const settle = async (at: number, fate: 'applied' | SkeinError = 'applied'): Promise<void> => {
    log.push(`-- entry ${at} ${fate === 'applied' ? 'applied' : 'lost'}`);
    proposals[at]?.settle(fate);
    await settled();
  };
  /** Applies an entry after its proposer got the answer "unknown". */
  const arrive = (at: number): void => {
    index += 1;
    store.apply({ index, term: 1, data: Uint8Array.from(proposals[at]?.data ?? []) });
  };
  const create = (name: string): Promise<void> =>
    write(name, (tx) => tx.create('service', service({ id: name })));
  return { store, log, write, create, settle, arrive };
}

async function settled(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

const dropped = (): SkeinError => new SkeinError('unavailable', 'proposal-dropped', 'leadership was lost');
const unconfirmed = (): SkeinError => new SkeinError('unavailable', 'earlier-unconfirmed', 'it builds on it');

describe('groups on their way', () => {
  test('the second sees the writes of the first, and both are answered when they are applied', async () => {
    const { store, log, write, create, settle } = station();
    await create('a');
    await write('count', (tx) => `${tx.count('service')} services`);
    await write('b', (tx) => {
      tx.create('service', service({ id: 'b' }));
      return `${tx.count('service')} services`;
    });
    expect(store.view.count('service')).toBe(0);
    await settle(0);
    expect(store.view.count('service')).toBe(1);
    await settle(1);
    expect(log).toEqual([
      'a runs',
      'proposed on 0',
      'count runs',
      'b runs',
      'proposed on 0',
      '-- entry 0 applied',
      'commit 1',
      'a: done',
      'count: 1 services',
      '-- entry 1 applied',
      'commit 2',
      'b: 2 services',
    ]);
  });

  test('a later transaction without changes needs its own proof that this member leads', async () => {
    const { log, write, create, settle } = station(undefined, () => Promise.reject(dropped()));
    await create('a');
    await write('count', (tx) => `${tx.count('service')} services`);
    await settle(0);
    expect(log.slice(-2)).toEqual(['a: done', 'count: proposal-dropped']);
  });

  test('a fifth group waits until one is applied', async () => {
    const { log, create, settle } = station();
    for (const name of ['a', 'b', 'c', 'd', 'e']) {
      await create(name);
    }
    expect(log).toContain('d runs');
    expect(log).not.toContain('e runs');
    await settle(0);
    expect(log.slice(-2)).toEqual(['e runs', 'proposed on 0']);
  });

  test('transactions that come in one turn share an entry', async () => {
    const turns: (() => void)[] = [];
    const { log, create } = station((turn) => turns.push(turn));
    for (const name of ['a', 'b', 'c']) {
      await create(name);
    }
    expect(log).toEqual([]);
    expect(turns).toHaveLength(1);
    turns[0]?.();
    expect(log).toEqual(['a runs', 'b runs', 'c runs', 'proposed on 0']);
  });

  test('a refusal that depends on a group is reported when that group is applied', async () => {
    const { log, create, settle } = station();
    await create('a');
    await create('a');
    expect(log.at(-1)).toBe('a runs');
    await settle(0);
    expect(log.slice(-2)).toEqual(['a: done', 'a: object-exists']);
  });

  test('a watcher may update an object while the next group is on its way', async () => {
    const { store, log, write, create, settle } = station();
    await create('a');
    await create('b');
    store.watch((event) => {
      const heard = event.kind === 'commit' ? event.commit.changes[0]?.object : undefined;
      if (heard?.id === 'a') {
        void write('a again', (tx) => tx.update('service', { ...service({ id: 'a' }), meta: heard.meta }));
      }
    });
    await settle(0);
    await settle(1);
    await settle(2);
    expect(log.at(-1)).toBe('a again: done');
  });
});

describe('a group that is lost', () => {
  test('takes the groups that ran on it along, and leaves no trace', async () => {
    const { store, log, write, create, settle } = station();
    await create('a');
    await create('b');
    await settle(0, dropped());
    await create('c');
    expect(log.slice(-2)).toEqual(['-- entry 0 lost', 'a: proposal-dropped']);
    await settle(1, unconfirmed());
    expect(log.slice(-3)).toEqual(['b: earlier-unconfirmed', 'c runs', 'proposed on 2']);
    await write('count', (tx) => `${tx.count('service')} services`);
    await settle(2);
    expect(log.at(-1)).toBe('count: 1 services');
    expect([...store.view.all('service')].map(({ id }) => id)).toEqual(['c']);
  });

  test('may still be committed, and then comes before the second one', async () => {
    // Its proposer got the answer "unknown". The second group follows it in the log.
    const { store, log, create, settle, arrive } = station();
    await create('a');
    await create('b');
    await settle(0, dropped());
    await create('c');
    arrive(0);
    expect(log).not.toContain('c runs');
    await settle(1);
    expect(log.slice(-4)).toEqual(['commit 2', 'b: done', 'c runs', 'proposed on 1']);
    expect([...store.view.all('service')].map(({ id }) => id)).toEqual(['a', 'b']);
  });

  test('takes refusals that depended on it along', async () => {
    const { log, create, settle } = station();
    await create('a');
    await create('a');
    await settle(0, dropped());
    expect(log.slice(-2)).toEqual(['a: proposal-dropped', 'a: proposal-dropped']);
  });
});
