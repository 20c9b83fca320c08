// The real store on real raft, at a leader that does not know yet that it was replaced.
import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../shared/clock.ts';
import { jsonCodec } from '../test/support/json_codec.ts';
import { config } from '../test/support/objects.ts';
import { TestCluster, type TestNode, until } from './raft/test/cluster.ts';
import { ReplicatedStore } from './store/store.ts';

function withStore({ node, machine }: TestNode) {
  const store = new ReplicatedStore({ clock: systemClock, codec: jsonCodec, proposer: node });
  machine.apply = (entry) => store.apply(entry);
  return { node, store };
}

test('a replaced leader does not report success for a change that only its old state makes needless', async () => {
  const cluster = await TestCluster.make();
  onTestFinished(() => cluster.end());
  const all = await cluster.three();
  const leader = await cluster.leader();
  const old = withStore(leader);
  const others = all.filter((member) => member !== leader).map(withStore);
  const next = () => others.find(({ node }) => node.status().role === 'leader');

  cluster.net.cut(leader.raftId);
  await until('a new leader', () => next() !== undefined);
  await next()?.node.readBarrier();
  await next()?.store.update((tx) => tx.create('config', config({ id: 'a' })));
  const removal = old.store.update((tx) => {
    if (tx.get('config', 'a') !== undefined) {
      tx.remove('config', 'a');
    }
  });
  cluster.net.heal();

  await expect(removal).rejects.toMatchObject({ code: 'stale-state' });
  expect(old.store.view.count('config')).toBe(1);
});
