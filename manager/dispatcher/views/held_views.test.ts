// A node that begins a new session gets only what its views lack.
import { expect, it } from 'vitest';
import { MAX_HELD_VIEWS } from '../../../shared/protocol/dispatcher.ts';
import { description, placed, setUpCluster, TestAgent } from '../../../test/support/dispatcher_agent.ts';

/** Two nodes with a task each have the view of `net`. Then another manager leads, and n1 has found it. */
async function afterElection() {
  const cluster = await setUpCluster(2);
  const { clock, write, connect } = cluster;
  const [first, second] = [await connect('n1'), await connect('n2')];
  await write((tx) => {
    tx.create('task', placed('t1', 'n1'));
    tx.create('task', placed('t2', 'n2'));
  });
  await clock.advance(100);
  await cluster.dispatcher.stop();
  const next = cluster.newDispatcher();
  await next.start();
  const resume = async (last: TestAgent) => {
    const agent = new TestAgent(next, last.nodeId).resume(last);
    await clock.advance(100);
    return agent;
  };
  return { ...cluster, resume, one: await resume(first), second };
}

function revisionsIn({ heard }: TestAgent) {
  const changes = heard.flatMap((message) => (message.kind === 'assignments' ? message.changes : []));
  return changes.flatMap((change) => (change.action === 'revise' ? [change.revision] : []));
}

it('a new leader sends no node and no endpoint of an unchanged view, only its new version', async () => {
  const { one, second } = await afterElection();
  expect(revisionsIn(one)).toMatchObject([{ view: { nodes: [], services: [] }, goneEndpoints: [] }]);
  expect(one.transcript().at(-1)).toBe('full: +task t1, ~view net');
  const [before, after] = [second.views()[0], one.views()[0]];
  expect({ ...after, version: 0 }).toEqual({ ...before, version: 0 });
  expect(after?.version).toBeGreaterThan(before?.version ?? Number.NaN);
});

it('a node that comes late gets what has changed since the election', async () => {
  const { one, second, write, resume } = await afterElection();
  await write((tx) => tx.create('task', placed('t3', 'n1')));
  const two = await resume(second);
  expect(revisionsIn(two)).toMatchObject([{ view: { services: [{ endpoints: [{ taskId: 't3' }] }] } }]);
  expect(two.views()).toEqual(one.views());
});

it('the same leader recognises its newest view, and sends an older one whole', async () => {
  const { one, write, resume, clock } = await afterElection();
  await write((tx) => tx.create('task', placed('t3', 'n2')));
  await clock.advance(100);
  const again = await resume(one);
  expect(again.transcript().at(-1)).toBe('full: +task t1, ~view net');
  again.cut();
  await write((tx) => tx.create('task', placed('t4', 'n2')));
  expect((await resume(again)).transcript().at(-1)).toBe('full: +task t1, +view net');
});

it('a node that asks for a full set again gets whole views', async () => {
  const { one, clock } = await afterElection();
  one.say({ kind: 'resync' });
  await clock.advance(100);
  expect(one.transcript().at(-1)).toBe('full: +task t1, +view net');
});

it('a node gets nothing of a network that it has left', async () => {
  const { second, write, resume } = await afterElection();
  await write((tx) => tx.remove('task', 't2'));
  expect((await resume(second)).transcript().at(-1)).toBe('full:');
});

it.each([
  ['too many views', Array.from({ length: MAX_HELD_VIEWS + 1 }, () => ({ networkId: 'net', digest: '0' }))],
  ['a long digest', [{ networkId: 'net', digest: '0'.repeat(1_000) }]],
])('a registration with %s is refused', async (_what, heldViews) => {
  const { dispatcher, clock } = await setUpCluster(1);
  const node = { description, vtepAddress: '10.99.0.1', address: '', takesRevisions: true };
  const agent = new TestAgent(dispatcher, 'n1').say({ kind: 'register', ...node, heldViews });
  await clock.advance(100);
  expect(agent.ended).toContain(`a node names ${MAX_HELD_VIEWS} views at most`);
});
