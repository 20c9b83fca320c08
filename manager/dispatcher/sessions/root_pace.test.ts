// New roots reach the nodes of a large cluster in turn.
import { expect, it } from 'vitest';
import { description, setUpCluster, TestAgent } from '../../../test/support/dispatcher_agent.ts';
import { cluster, node } from '../../../test/support/objects.ts';

const NODES = 70;

it('32 workers at a time learn of new roots, and managers at once', async () => {
  const { dispatcher, write, clock } = await setUpCluster(NODES);
  const agents = Array.from({ length: NODES }, (_, at) => new TestAgent(dispatcher, `n${at + 1}`).register());
  const report = (agent: TestAgent, trustRootPem: string) =>
    agent.say({ kind: 'describe', description: { ...description, trustRootPem } });
  const live = async (seconds: number): Promise<void> => {
    for (let beat = 0; beat < 4 * seconds; beat += 1) {
      for (const agent of agents) {
        agent.say({ kind: 'heartbeat' });
      }
      await clock.advance(250);
    }
  };
  const told = (roots: string) =>
    agents.filter(
      ({ heard }) => heard.findLast((message) => message.kind === 'session')?.rootCertPem === roots,
    );
  await live(1);
  for (const agent of agents) {
    report(agent, 'CERT');
  }
  await live(1);

  await write((tx) => {
    const stored = tx.get('cluster', 'cluster') ?? cluster();
    tx.update('cluster', { ...stored, rootCa: { ...stored.rootCa, certPem: 'NEW' } });
    tx.update('node', { ...(tx.get('node', `n${NODES}`) ?? node({ id: '' })), role: 'manager' });
  });
  await live(1);
  expect([told('NEW').length, told('').length, told('NEW').at(-1)?.nodeId]).toEqual([33, 37, `n${NODES}`]);
  for (const agent of told('NEW').slice(0, 2)) {
    report(agent, 'NEW');
  }
  await live(1);
  expect(told('NEW')).toHaveLength(35);
  // Nodes that never renew do not hold up the others.
  await live(20);
  expect(told('NEW')).toHaveLength(NODES);
});
