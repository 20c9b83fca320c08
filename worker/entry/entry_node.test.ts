import { expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import type { EntryItem, RoutedService } from '../../shared/model/networks/entry.ts';
import type { AgentMessage } from '../../shared/protocol/dispatcher.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { EntryNode } from './entry_node.ts';

const RELEASED = { kind: 'released', taskIds: ['t1'] };

function items(over: Partial<RoutedService> = {}) {
  const groups = [{ names: [{ host: 'a.test', path: '' }], port: 80, replicas: [] }];
  const web: RoutedService = {
    kind: 'service',
    id: 'web',
    name: 'web',
    groups,
    networkIds: ['net'],
    leaving: [],
    ...over,
  };
  return new Map([['web', web]]);
}

function session() {
  const sent: AgentMessage[] = [];
  return { sent, send: (message: AgentMessage) => sent.push(message) };
}

function world(requestMs = 0) {
  const clock = new VirtualClock();
  const steps: string[] = [];
  const failing = new Set<string>();
  const step = async (name: string) => {
    if (failing.has(name)) {
      throw new Error('refused');
    }
    steps.push(name);
  };
  const node = new EntryNode({
    clock,
    log: silentLogger,
    network: {
      takenPort: undefined,
      open: async () => '/sandbox',
      reach: () => step('reach'),
      retain: () => step('retain'),
      close: () => step('close'),
    },
    proxy: {
      apply: ({ routes }) => step(`apply ${routes.length}`),
      idle: (_taskId, signal) => clock.sleep(requestMs, signal),
      status: () => ({ state: 'serving' }),
      closedPorts: () => [],
      onStatus: () => () => undefined,
    },
  });
  return { clock, node, steps, failing, leader: session() };
}

it('the proxy outlasts the last domain until its requests have ended', async () => {
  const { clock, node, steps, leader } = world(2_000);
  node.assign(items(), leader);
  await clock.advance(100);
  node.assign(items({ groups: [], leaving: [{ taskId: 't1', waitMs: 5_000 }] }), leader);
  await clock.advance(3_000);
  expect([steps.includes('apply 0'), leader.sent.at(-1)]).toEqual([false, RELEASED]);
  node.assign(new Map(), leader);
  await clock.advance(100);
  expect(steps.slice(-2)).toEqual(['apply 0', 'close']);
});

it('changes nothing before the leader has spoken, and says nothing to one without domains', async () => {
  const { clock, node, steps, leader } = world();
  await clock.advance(60_000);
  expect(steps).toEqual([]);
  node.assign(new Map(), leader);
  await clock.advance(100);
  expect(steps).toEqual(['apply 0', 'close']);
  expect(leader.sent).toEqual([]);
});

it.each([
  [2_000, 2_000],
  [3_600_000, 5_000],
])(
  'releases a task with a request of %i ms after %i ms, and tells each leader',
  async (requestMs, afterMs) => {
    const { clock, node, leader } = world(requestMs);
    const leaving = [{ taskId: 't1', waitMs: 5_000 }];
    node.assign(items({ leaving }), leader);
    await clock.advance(afterMs - 100);
    expect(leader.sent).not.toContainEqual(RELEASED);
    await clock.advance(200);
    expect(leader.sent).toContainEqual(RELEASED);
    const next = session();
    node.assign(items({ leaving }), next);
    await clock.advance(100);
    expect(next.sent).toEqual(leader.sent);
  },
);

it('releases no task before the proxy has confirmed the plan', async () => {
  const { clock, node, leader, failing } = world();
  failing.add('apply 1');
  node.assign(items({ leaving: [{ taskId: 't1', waitMs: 100 }] }), leader);
  await clock.advance(3_000);
  expect(leader.sent).toMatchObject([{ proxy: { problem: 'refused' } }]);
  failing.clear();
  await clock.advance(2_000);
  expect(leader.sent).toContainEqual(RELEASED);
});

it('serves on beside a network that fails, reports it, and retries', async () => {
  const { clock, node, leader, failing, steps } = world();
  failing.add('reach');
  node.assign(items(), leader);
  await clock.advance(100);
  failing.clear();
  await clock.advance(5_000);
  expect(steps).toEqual(['apply 1', 'retain', 'reach', 'apply 1', 'retain']);
  expect(leader.sent).toMatchObject([
    { proxy: { problem: 'the proxy cannot reach service web: refused' } },
    { proxy: { problem: '' } },
  ]);
});

it('reports a token only when the proxy has taken it', async () => {
  const { clock, node, failing, leader } = world();
  const account = { kind: 'account', id: 'account', thumbprint: 'thumb', tokens: ['open'] } as const;
  failing.add('apply 1');
  node.assign(new Map<string, EntryItem>([...items(), ['account', account]]), leader);
  await clock.advance(100);
  expect(leader.sent.at(-1)).not.toHaveProperty('tokens');
  failing.clear();
  await clock.advance(5_000);
  expect(leader.sent.at(-1)).toHaveProperty('tokens', ['open']);
});
