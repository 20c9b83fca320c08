import { afterEach, expect, it } from 'vitest';
import { SkeinError } from '../../shared/errors.ts';
import { silentLogger } from '../../shared/log.ts';
import type { OperationOf } from '../../shared/model/operation.ts';
import { memoryStore } from '../../test/support/memory_store.ts';
import { node } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { Attempt } from './attempt.ts';
import { OperationProgress } from './progress.ts';
import { beginOperation } from './records.ts';
import { OperationRunner } from './runner.ts';

const END = { nodeId: 'n', hostname: 'h' };
const MOVE = { names: [], from: END, to: END, since: 0, sealedRound: 0, setAside: [] };

interface Started {
  readonly attempt: Attempt<OperationOf<'move'>>;
  readonly end: () => void;
  readonly fail: (error: Error) => void;
}

const runners: OperationRunner[] = [];
afterEach(() => Promise.all(runners.splice(0).map((runner) => runner.stop())));

async function scene(atOnce = 10) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  const started: Started[] = [];
  const run = (attempt: Started['attempt']) =>
    new Promise<void>((end, fail) => {
      attempt.signal.addEventListener('abort', () => fail(attempt.signal.reason));
      started.push({ attempt, end, fail });
    });
  const tidying = { calls: 0, works: true };
  const tidy = async () => {
    tidying.calls += 1;
    return tidying.works ? undefined : Promise.reject(new Error('busy'));
  };
  const progress = new OperationProgress();
  const lead = async () => {
    const drivers = { move: { atOnce, run, tidy } };
    const runner = new OperationRunner({
      store,
      clock,
      log: silentLogger,
      progress,
      drivers,
    });
    runners.push(runner);
    await runner.start();
    await clock.advance(100);
    return runner;
  };
  const begin = async (id: string, ...claims: string[]) => {
    const move = { ...MOVE, phase: 'copying' } as const;
    await store.update((tx) =>
      beginOperation(tx, { id, subject: id, claims, author: 'root', kind: 'move', move }),
    );
    await clock.advance(100);
  };
  const states = () => [...store.view.all('operation')].map(({ id, state }) => `${id} ${state}`);
  return { clock, store, started, tidying, progress, lead, begin, states, leader: await lead() };
}

it('operations with one claim take turns in their order, and others run beside them', async () => {
  const { clock, started, begin, states } = await scene();
  await begin('a', 'x');
  await begin('b', 'x', 'y');
  await begin('c', 'y');
  await begin('d', 'z');
  expect(states()).toEqual(['a running', 'b waiting', 'c waiting', 'd running']);
  started[0]?.end();
  await clock.advance(100);
  expect(states()).toEqual(['a done', 'b running', 'c waiting', 'd running']);
});

it('a kind runs only as many at once as its driver allows', async () => {
  const { begin, states } = await scene(1);
  await begin('a', 'x');
  await begin('b', 'y');
  expect(states()).toEqual(['a running', 'b waiting']);
});

it('the next leader goes on, and the earlier attempt can write no result', async () => {
  const { clock, started, begin, lead, leader, states } = await scene();
  await begin('a');
  await leader.stop();
  await lead();
  await expect(started[0]?.attempt.write((one) => ({ ...one, state: 'failed' }))).rejects.toThrow();
  started[1]?.end();
  await clock.advance(100);
  expect(states()).toEqual(['a done']);
});

it('a passing error leads to another attempt, and a refusal is the result', async () => {
  const { clock, store, started, begin } = await scene();
  await begin('a');
  started[0]?.fail(new SkeinError('unavailable', 'away', 'h2 is down'));
  await clock.advance(2_000);
  expect(store.view.get('operation', 'a')).toMatchObject({ state: 'running', round: 2, error: 'h2 is down' });
  started[1]?.fail(new SkeinError('conflict', 'refused', 'no room'));
  await clock.advance(5_000);
  expect(store.view.get('operation', 'a')).toMatchObject({ state: 'failed', round: 2, error: 'no room' });
});

it('a cancellation stops the attempt, and the result is forgotten after two weeks', async () => {
  const { clock, store, started, begin, states } = await scene();
  await begin('a');
  await store.update((tx) => {
    for (const one of [...tx.all('operation')]) {
      tx.update('operation', { ...one, cancelledBy: 'root' });
    }
  });
  await clock.advance(100);
  expect(started[0]?.attempt.signal.aborted).toBe(true);
  expect(states()).toEqual(['a cancelled']);
  await clock.advance(15 * 86_400_000);
  expect(states()).toEqual([]);
});

it('ten failures end an operation, and an election is none', async () => {
  const { clock, started, begin, lead, leader, states } = await scene();
  await begin('a');
  await leader.stop();
  await lead();
  for (let failures = 0; failures < 10; failures += 1) {
    expect(states()).toEqual(['a running']);
    started.at(-1)?.fail(new Error('lost'));
    await clock.advance(11_000);
  }
  expect([started.length, ...states()]).toEqual([11, 'a failed']);
});

it('an operation that outlasts a hundred leaders fails', async () => {
  const { begin, lead, leader, states } = await scene();
  await begin('a');
  let present = leader;
  for (let count = 0; count < 100; count += 1) {
    await present.stop();
    present = await lead();
  }
  expect(states()).toEqual(['a failed']);
});

it('the leader forgets the progress soon after the end', async () => {
  const { clock, started, progress, begin } = await scene();
  await begin('a');
  started[0]?.attempt.show([{ name: 'web', state: 'done', text: '' }]);
  started[0]?.end();
  await clock.advance(60_000);
  expect(progress.get('a').parts).toHaveLength(1);
  await clock.advance(61_000);
  expect(progress.get('a').parts).toEqual([]);
});

it('a record stays while its node is away, and a clean-up that fails backs off', async () => {
  const { clock, store, started, tidying, begin, states } = await scene();
  const away = node({ id: 'n' });
  await store.update((tx) => tx.create('node', { ...away, status: { ...away.status, state: 'down' } }));
  await begin('a');
  await started[0]?.attempt.write((one) => ({ ...one, state: 'done', untidy: ['n', 'removed'] }));
  await clock.advance(15 * 86_400_000);
  expect([tidying.calls, store.view.get('operation', 'a')?.untidy]).toEqual([0, ['n']]);
  tidying.works = false;
  await store.update((tx) => {
    for (const one of [...tx.all('node')]) {
      tx.update('node', { ...one, status: { ...one.status, state: 'ready' } });
    }
  });
  await clock.advance(60_000);
  expect([tidying.calls, ...states()]).toEqual([6, 'a done']);
  tidying.works = true;
  await clock.advance(60_000);
  expect(store.view.get('operation', 'a')?.untidy).toEqual([]);
});
