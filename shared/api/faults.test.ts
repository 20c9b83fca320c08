import { expect, test } from 'vitest';
import { isNodeFaulty, type JudgedService, type JudgedTask, serviceFaults } from './faults.ts';

const NOW = 10_000_000;
const WEB: JudgedService = { isJob: false, wanted: 1, mayEnd: false, update: undefined };
const RUNS: JudgedTask = {
  place: '1',
  state: 'running',
  desiredState: 'running',
  at: NOW,
  error: '',
  isBlocked: false,
};
const NEXT = { state: 'ready', desiredState: 'ready' };
const ended = (state: string, secondsAgo: number) => ({
  state,
  desiredState: 'shutdown',
  at: NOW - secondsAgo * 1_000,
});

test.each<[string, string, Partial<JudgedService>, Partial<JudgedTask>[]]>([
  ['starts', '', {}, [{ state: 'preparing' }]],
  ['ended with 0', 'failing', {}, [ended('complete', 1), NEXT]],
  ['may end with 0', '', { mayEnd: true }, [ended('complete', 1)]],
  ['failed for good', 'failing', { mayEnd: true }, [ended('failed', 900)]],
  ['runs between two ends', 'failing', {}, [ended('complete', 20), ended('complete', 6), RUNS]],
  ['runs after one crash', '', {}, [ended('failed', 900), ended('failed', 6), RUNS]],
  ['has left its loop', '', {}, [ended('failed', 70), ended('failed', 61), RUNS]],
  ['was scaled away', '', { wanted: 0 }, [ended('failed', 1)]],
  ['has no task', 'incomplete', {}, []],
  ['has no task in an update', '', { update: { state: 'updating', message: '' } }, []],
  ['finds no node', 'waiting', {}, [{ state: 'pending', error: 'no node' }]],
  ['waits for the one before', '', {}, [{ state: 'pending', error: 'port in use', isBlocked: true }]],
  ['fails a check', 'unhealthy', {}, [{ error: 'readiness check fails' }]],
  ['failed its job', 'failing', { isJob: true }, [ended('complete', 9), ended('failed', 1)]],
  ['did its job', '', { isJob: true }, [ended('failed', 9), ended('complete', 1)]],
])('a replica that %s has the fault "%s"', (_what, expected, service, tasks) => {
  const faults = serviceFaults(
    { ...WEB, ...service },
    tasks.map((task) => ({ ...RUNS, ...task })),
    NOW,
  );
  expect(faults.map(({ kind }) => kind).join()).toBe(expected);
});

test.each([
  ['ready', 'active', false, false],
  ['down', 'active', false, true],
  ['down', 'drain', false, false],
  ['down', 'drain', true, true],
])(
  'a node that is %s and %s, unreachable %s, is faulty: %s',
  (state, availability, isUnreachable, expected) => {
    expect(isNodeFaulty({ state, availability, isUnreachable })).toBe(expected);
  },
);
