// Tasks for more nodes than one flush serves.
import { expect, it } from 'vitest';
import { AsyncQueue } from '../../shared/async/queue.ts';
import type { AgentMessage } from '../../shared/protocol/dispatcher.ts';
import { description, placed, setUpCluster, TestAgent } from '../../test/support/dispatcher_agent.ts';
import { node } from '../../test/support/objects.ts';
import { settle } from '../../test/support/virtual_clock.ts';

const NODES = 200;
const isAssignments = ({ kind }: { readonly kind: string }) => kind === 'assignments';

it('new tasks reach many nodes in turn, and a stop does not wait for them', async () => {
  const { dispatcher, write, clock } = await setUpCluster(NODES);
  const agents = Array.from({ length: NODES }, (_, at) => new TestAgent(dispatcher, `n${at + 1}`).register());
  await clock.advance(100);
  await write((tx) => tx.create('task', placed('old', `n${NODES}`, { networks: [] })));
  await clock.advance(100);
  const heard = agents.map((agent) => ({ agent, before: agent.heard.filter(isAssignments).length }));
  const told = () => heard.map(({ agent, before }) => agent.heard.filter(isAssignments).length > before);

  await write((tx) => {
    for (let number = 1; number <= NODES; number += 1) {
      tx.create('task', placed(`t${number}`, `n${number}`, { networks: [] }));
    }
    tx.update('task', { ...(tx.get('task', 'old') ?? placed('old', '')), desiredState: 'shutdown' });
  });
  await clock.advance(1);
  expect([told().at(0), told().at(-2), told().at(-1)]).toEqual([true, false, true]);
  await clock.advance(200);
  expect(told().every(Boolean)).toBe(true);
});

it('a large view goes to a few nodes at a time, and nodes that do not read give their places up', async () => {
  const { dispatcher, write, clock } = await setUpCluster(33);
  await write((tx) => {
    for (const node of tx.all('node')) {
      tx.update('node', { ...node, vtepAddress: `10.99.0.${node.overlayIndex}` });
    }
    for (let number = 0; number < 500; number += 1) {
      tx.create('task', placed(`t${number}`, `n${(number % 33) + 1}`, { name: 'long'.repeat(32) }));
    }
  });
  for (let number = 1; number <= 32; number += 1) {
    const said = new AsyncQueue<AgentMessage>(10);
    const vtepAddress = `10.99.0.${number}`;
    said.push({ kind: 'register', description, vtepAddress, address: '', takesRevisions: true });
    const peer = {
      kind: 'node',
      nodeId: `n${number}`,
      role: 'worker',
      clusterId: 'cluster',
      address: '',
    } as const;
    await dispatcher.session(said, { peer, signal: new AbortController().signal }).next();
  }
  const last = new TestAgent(dispatcher, 'n33').register();
  await clock.advance(500);
  expect(last.heard.some(isAssignments)).toBe(false);
  await clock.advance(700);
  expect(last.heard.some(isAssignments)).toBe(true);
});

it('while the views rest, other changes leave at once, and a new session waits for the next view', async () => {
  const { dispatcher, write, change, clock } = await setUpCluster(NODES + 1);
  const [first] = Array.from({ length: NODES }, (_, at) =>
    new TestAgent(dispatcher, `n${at + 1}`).register(),
  );
  await clock.advance(1_000);
  await write((tx) => {
    for (let number = 1; number <= NODES + 1; number += 1) {
      tx.create('task', placed(`t${number}`, `n${number}`));
    }
  });
  await clock.advance(10);
  expect(first?.transcript().at(-1)).toBe('increment: +view net, +task t1');

  await change('t1', { desiredState: 'shutdown' });
  const late = new TestAgent(dispatcher, `n${NODES + 1}`).register();
  await clock.advance(50);
  expect(first?.transcript()).toEqual(['increment: +task t1']);
  expect(late.has()).toEqual([]);
  await clock.advance(150);
  expect(first?.transcript()).toEqual(['increment: ~view net']);
  expect(late.views()[0]?.nodes).toHaveLength(NODES + 1);
});

it('a new leader marks nodes as unknown although their descriptions exceed one entry', async () => {
  const { dispatcher, newDispatcher, write, view } = await setUpCluster(40);
  await dispatcher.stop();
  const large = { ...description, engine: { ...description.engine, labels: { a: 'x'.repeat(60_000) } } };
  for (const node of [...view.all('node')]) {
    await write((tx) =>
      tx.update('node', { ...node, description: large, status: { ...node.status, state: 'ready' } }),
    );
  }
  await newDispatcher().start();
  expect(new Set(Array.from(view.all('node'), ({ status }) => status.state))).toEqual(new Set(['unknown']));
});

/** A new leader that none of its nodes has reached yet. */
async function newLeader() {
  const { dispatcher, newDispatcher, write, clock } = await setUpCluster(0);
  await dispatcher.stop();
  for (let number = 100; number < 400; number += 1) {
    const status = { state: 'unknown', message: '', address: `host ${number}` } as const;
    await write((tx) => tx.create('node', node({ id: `n${number}`, description, status })));
  }
  const probed = new Set<string>();
  const next = newDispatcher(async (address) => {
    probed.add(address);
    return false;
  });
  await next.start();
  return { next, clock, probed };
}

it('a new leader probes the absent nodes, but not one that has registered', async () => {
  const { next, clock, probed } = await newLeader();
  const restarting = new TestAgent(next, 'n399');
  restarting.say({
    kind: 'register',
    description,
    vtepAddress: '10.99.0.1',
    address: '',
    takesRevisions: true,
  });
  await settle();
  restarting.cut();
  await clock.advance(10_000);
  expect([...probed].sort()).toEqual(Array.from({ length: 299 }, (_, at) => `host ${100 + at}`));
});

it('a leader that stops while nodes are absent leaves no timer', async () => {
  const { next, clock } = await newLeader();
  await Promise.all([next.stop(), clock.advance(100)]);
  expect(clock.timers).toBe(0);
});
