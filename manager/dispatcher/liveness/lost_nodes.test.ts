// How the dispatcher finds lost nodes: by heartbeats, ended streams and farewells, and after a change of leader.
import { describe, expect, it } from 'vitest';
import { placed, setUpCluster, status } from '../../../test/support/dispatcher_agent.ts';
import { settle } from '../../../test/support/virtual_clock.ts';

describe('heartbeats', () => {
  it('a node is down after three missed heartbeats, and its replicas get no traffic', async () => {
    const { connect, write, view, clock } = await setUpCluster(2);
    await write((tx) => {
      tx.create('task', placed('t1', 'n1', { status: status('running') }));
      tx.create('task', placed('t2', 'n2', { status: status('running') }));
    });
    const [one, two] = [await connect('n1'), await connect('n2')];
    for (let second = 0; second < 6; second += 1) {
      one.say({ kind: 'heartbeat' });
      if (second < 1) {
        two.say({ kind: 'heartbeat' });
      }
      await clock.advance(1_000);
    }
    expect(view.get('node', 'n1')?.status.state).toBe('ready');
    expect(view.get('node', 'n2')?.status).toMatchObject({ state: 'down', message: 'heartbeat failure' });
    expect(two.ended).toContain('no heartbeat');
    expect(one.views()[0]?.services[0]?.endpoints.map(({ taskId }) => taskId)).toEqual(['t1']);
    expect(one.views()[0]?.nodes.map(({ nodeId }) => nodeId)).toEqual(['n1']);
    await clock.advance(8_000);
    const back = await connect('n2');
    expect(view.get('node', 'n2')?.status.state).toBe('ready');
    expect(back.has()).toEqual(['task t2', 'view net']);
  });

  it.each([
    [200, 1],
    [1_000, 0],
    [40_000, 1],
  ])('with a period of %i ms, an agent that only reports is told of it %i times', async (periodMs, times) => {
    const { connect, write, clock } = await setUpCluster(1);
    const agent = await connect('n1');
    await write((tx) => {
      for (const found of tx.all('cluster')) {
        const dispatcher = { heartbeatPeriodMs: periodMs };
        tx.update('cluster', { ...found, spec: { ...found.spec, dispatcher } });
      }
    });
    agent.applyViews().applyViews();
    await clock.advance(10);
    const told = agent.heard.flatMap((one) => (one.kind === 'heartbeat' ? [one.heartbeatPeriodMs] : []));
    expect(told.map((toldMs) => Math.round(toldMs / periodMs))).toEqual(Array(times).fill(1));
  });

  it('a daemon that stands still on a living host has fifteen more seconds', async () => {
    const { connect, view, clock, next, asked } = await afterLeaderChange({ dead: [], probeMs: 800 });
    await connect('n1', next);
    await clock.advance(16_000);
    expect(view.get('node', 'n1')?.status.state).toBe('ready');
    await clock.advance(3_000);
    expect(view.get('node', 'n1')?.status.state).toBe('down');
    expect(asked.filter((address) => address === '192.0.2.1')).toHaveLength(1);
    await next.stop();
  });

  it('a daemon that closed its stream has ten seconds to restart', async () => {
    const { connect, view, clock } = await setUpCluster(1);
    const agent = await connect('n1');
    agent.cut();
    await clock.advance(9_000);
    expect(view.get('node', 'n1')?.status.state).toBe('ready');
    await connect('n1');
    await clock.advance(2_000);
    expect(view.get('node', 'n1')?.status.state).toBe('ready');
    await clock.advance(2_000);
    expect(view.get('node', 'n1')?.status.state).toBe('down');
  });

  it('a node is down fifteen seconds after its stream closed', async () => {
    const { connect, view, clock } = await setUpCluster(1);
    const agent = await connect('n1');
    agent.cut();
    await clock.advance(15_500);
    expect(view.get('node', 'n1')?.status.state).toBe('down');
  });

  it('a stream that is cut after a silence gives the node no more than three periods', async () => {
    const { connect, view, clock } = await setUpCluster(1);
    const agent = await connect('n1');
    await clock.advance(2_100);
    agent.cut();
    await clock.advance(1_500);
    expect(view.get('node', 'n1')?.status.state).toBe('down');
  });

  it('any stream that ends without a farewell gives the daemon time to restart', async () => {
    const { connect, view, clock } = await setUpCluster(1);
    const agent = await connect('n1');
    agent.finish();
    await clock.advance(50);
    agent.cut();
    await clock.advance(9_000);
    expect(view.get('node', 'n1')?.status.state).toBe('ready');
  });

  it('a node that says farewell is down at once, and that is kept until it returns', async () => {
    const { connect, view } = await setUpCluster(1);
    const agent = await connect('n1');
    agent.leave();
    await settle();
    agent.cut();
    await settle();
    expect(view.get('node', 'n1')?.status).toMatchObject({ state: 'down', hasLeft: true });
    await connect('n1');
    expect(view.get('node', 'n1')?.status.hasLeft).toBeUndefined();
  });

  it('a node that says it will leave is drained first', async () => {
    const { connect, view, clock } = await setUpCluster(1);
    const agent = await connect('n1');
    agent.transcript();
    agent.say({ kind: 'leaving' });
    await clock.advance(50);
    expect(view.get('node', 'n1')?.spec.availability).toBe('drain');
    expect(agent.transcript()).toEqual(['session: drain, index 1, 0 managers']);
  });

  it('a new leader waits for the nodes for three periods, and orphans tasks of one lost for a day', async () => {
    const { connect, view, dispatcher, newDispatcher, write, clock } = await setUpCluster(2);
    await write((tx) => tx.create('task', placed('t2', 'n2', { status: status('running') })));
    await connect('n1');
    await connect('n2');
    await dispatcher.stop();
    const next = newDispatcher();
    await next.start();
    await settle();
    expect([...view.all('node')].map((node) => node.status.state)).toEqual(['unknown', 'unknown']);
    await clock.advance(1_000);
    const one = await connect('n1', next);
    expect(one.has()).toEqual([]);
    await clock.advance(2_500);
    expect(view.get('node', 'n1')?.status.state).toBe('ready');
    expect(view.get('node', 'n2')?.status.state).toBe('down');
    await clock.advance(24 * 3_600_000);
    expect(view.get('task', 't2')?.status.state).toBe('orphaned');
    await next.stop();
  });

  it('a new leader probes the host of a silent node, and a live host gets fifteen seconds more', async () => {
    const { view, clock, connect, next, asked } = await afterLeaderChange({ dead: ['n2'] });
    const agent = await connect('n1', next);
    for (let beat = 0; beat < 4; beat += 1) {
      agent.say({ kind: 'heartbeat' });
      await clock.advance(875);
    }
    expect(asked).toEqual(['address of n2', 'address of n3']);
    expect(view.get('node', 'n2')?.status.state).toBe('down');
    expect(view.get('node', 'n3')?.status.state).toBe('unknown');
    await clock.advance(15_000);
    expect(asked.filter((address) => address.startsWith('address'))).toHaveLength(2);
    expect(view.get('node', 'n3')?.status.state).toBe('down');
    await next.stop();
  });

  it('a manager that raft cannot reach is probed at once, and is down if its host does not answer', async () => {
    const { view, clock, next, asked, unreachable } = await afterLeaderChange({ dead: ['n2', 'n3'] });
    await unreachable('n1');
    await unreachable('n2');
    await clock.advance(1);
    expect(asked).toEqual(['address of n1', 'address of n2']);
    expect([...view.all('node')].map(({ status }) => status.state)).toEqual(['unknown', 'down', 'unknown']);
    await clock.advance(4_000);
    expect([...view.all('node')].map(({ status }) => status.state)).toEqual(['unknown', 'down', 'down']);
    await next.stop();
  });

  it('a daemon may restart for three heartbeat periods if the operator made them long', async () => {
    const { view, write, clock, next, unreachable } = await afterLeaderChange({ dead: [] });
    await write((tx) => {
      for (const found of tx.all('cluster')) {
        tx.update('cluster', {
          ...found,
          spec: { ...found.spec, dispatcher: { heartbeatPeriodMs: 40_000 } },
        });
      }
    });
    await unreachable('n2');
    await clock.advance(119_000);
    expect(view.get('node', 'n2')?.status.state).toBe('unknown');
    await clock.advance(2_000);
    expect(view.get('node', 'n2')?.status.state).toBe('down');
    await next.stop();
  });

  it('a node that registers during the probe stays ready', async () => {
    const { view, clock, connect, next, unreachable } = await afterLeaderChange({
      dead: ['n2'],
      probeMs: 500,
    });
    await unreachable('n2');
    await connect('n2', next);
    await clock.advance(1_000);
    expect(view.get('node', 'n2')?.status.state).toBe('ready');
    await next.stop();
  });
});

/** Three nodes with addresses, and a leader that has just come; the hosts of some are dead. */
async function afterLeaderChange({ dead, probeMs = 0 }: { dead: readonly string[]; probeMs?: number }) {
  const cluster = await setUpCluster(3);
  const { connect, write, dispatcher, newDispatcher, clock } = cluster;
  for (const nodeId of ['n1', 'n2', 'n3']) {
    await connect(nodeId);
  }
  await write((tx) => {
    for (const found of tx.all('node')) {
      tx.update('node', { ...found, status: { ...found.status, address: `address of ${found.id}` } });
    }
  });
  await dispatcher.stop();
  const asked: string[] = [];
  const next = newDispatcher(async (address) => {
    asked.push(address);
    await clock.sleep(probeMs);
    return !dead.some((nodeId) => address.endsWith(nodeId));
  });
  await next.start();
  const unreachable = (nodeId: string) =>
    write((tx) => {
      const found = tx.get('node', nodeId);
      if (found !== undefined) {
        const managerStatus = { raftId: 1, address: '', leader: false, reachability: 'unreachable' as const };
        tx.update('node', { ...found, managerStatus });
      }
    });
  return { ...cluster, next, asked, unreachable };
}
