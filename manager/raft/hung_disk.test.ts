// A disk that ends no write, on real nodes in one process.
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster, until } from './test/cluster.ts';

it('a leader whose disk hangs hands over, and follows when its disk goes on', async () => {
  const cluster = await TestCluster.make();
  let resume = () => {};
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  onTestFinished(() => {
    resume();
    return cluster.end();
  });
  const nodes = await cluster.three({ hungWriteMs: 1_500 });
  const hung = await cluster.leader();
  const write = hung.storage.write.bind(hung.storage);
  hung.storage.write = (...args) => resumed.then(() => write(...args));
  const first = hung.node.propose(Buffer.from('first')).catch(() => undefined);
  await until('another leader', () =>
    nodes.some((one) => one !== hung && one.node.status().role === 'leader'),
  );
  await (await cluster.leader()).node.propose(Buffer.from('second'));
  expect(hung.machine.items).toEqual([]);
  resume();
  await first;
  await until('the old leader has caught up', () => hung.machine.items.includes('second'));
  expect([hung.machine.items, hung.failures]).toEqual([['first', 'second'], []]);
});
