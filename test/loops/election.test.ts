// After an election every node is `unknown`, and then `ready` again.
import { expect, it, vi } from 'vitest';
import { Loops } from './harness.ts';

it.for([
  ['small', {}],
  ['large', { wholePlanReplicas: 0 }],
] as const)(
  'a %s global service waits until a node is ready again',
  async ([, options], { onTestFinished }) => {
    const loops = new Loops(options);
    onTestFinished(() => loops.stop());
    await loops.start(2);
    await loops.setNode('n2', { state: 'unknown' });
    await loops.create('agent', { mode: { kind: 'global' } });
    const hosts = () => loops.running('agent').map(({ nodeId }) => nodeId);
    expect(hosts()).toEqual(['n1']);
    await loops.setNode('n2', { state: 'ready' });
    expect(hosts().sort()).toEqual(['n1', 'n2']);
  },
);

it('a replicated service is planned again only when its node is down', async ({ onTestFinished }) => {
  const loops = new Loops();
  onTestFinished(() => loops.stop());
  await loops.start(2);
  await loops.create('web', { mode: { kind: 'replicated', replicas: 2 } });
  const reads = vi.spyOn(loops.store.view, 'tasksByService');
  await loops.setNode('n2', { state: 'unknown' });
  await loops.setNode('n2', { state: 'ready' });
  await loops.setNode('n2', { state: 'unknown' });
  expect(reads).not.toHaveBeenCalled();
  await loops.setNode('n2', { state: 'down' });
  expect(reads).toHaveBeenCalledWith('web');
});
