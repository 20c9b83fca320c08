import { expect, it } from 'vitest';
import { checkCluster } from '../../../shared/doctor/cluster_checks.ts';
import { setUpCluster, TestAgent } from '../../../test/support/dispatcher_agent.ts';

/** The node registers from each address in turn. @returns what the doctor says of twins, at once and after a calm */
async function findingsAfter(...addresses: readonly string[]): Promise<readonly (readonly string[])[]> {
  const { dispatcher, store, clock } = await setUpCluster(1);
  for (const address of addresses) {
    const agent = new TestAgent(dispatcher, 'n1', 'cluster', `192.0.2.${address}`).register();
    // Slowly enough for the limit on registrations.
    for (let second = 0; second < 4; second += 1) {
      agent.say({ kind: 'heartbeat' });
      await clock.advance(1_000);
    }
  }
  const cluster = { nodes: [...store.view.all('node')], services: [], tasks: [] };
  return [0, 60_000].map((laterMs) =>
    checkCluster(cluster, store.now() + laterMs)
      .filter(({ aspect }) => aspect === 'twins')
      .map(({ severity, problem }) => `${severity}: ${problem}`),
  );
}

it('the doctor names two hosts that take a session from each other, until one is off', async () => {
  expect(await findingsAfter('1', '2', '1', '2', '1')).toEqual([
    [
      expect.stringContaining(
        'critical: Two hosts have the id of node n1: host at 192.0.2.1 and host at 192.0.2.2.',
      ),
    ],
    [],
  ]);
});

it('a host that connects again and again, or gets another address, is no twin', async () => {
  expect(await findingsAfter('1', '1', '1', '2', '2', '2')).toEqual([[], []]);
});

it.each([
  ['a clone that leaves does not drain its original', '192.0.2.2', 'active'],
  ['a host that leaves in its second session is drained', '192.0.2.1', 'drain'],
])('%s', async (_title, address, availability) => {
  const { dispatcher, store, clock, connect } = await setUpCluster(1);
  await connect('n1');
  new TestAgent(dispatcher, 'n1', 'cluster', address).register().say({ kind: 'leaving' });
  await clock.advance(100);
  expect(store.view.get('node', 'n1')?.spec.availability).toBe(availability);
});
