import { afterEach, beforeEach, expect, it } from 'vitest';
import { containerSpec, taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(2, 5);
});
afterEach(() => loops.stop());

const labels = { 'skein.pid': 'host' };
const task = taskSpec({ container: containerSpec({ labels }) });

async function rule(name: string, value: string): Promise<void> {
  const { spec, meta } = await loops.api.getCluster(CONTEXT);
  const rotations = { rotateWorkerToken: false, rotateManagerToken: false, rotateUnlockKey: false };
  const changed = { ...spec, labels: { [`skein.privileges.${name}`]: value } };
  await loops.api.updateCluster({ ...rotations, version: meta.version, spec: changed }, CONTEXT);
  await loops.settle();
}

it('a privilege needs the policy, and a rollback does not get around it', async () => {
  await expect(loops.create('web', { task })).rejects.toThrow('--allow-privilege pid');
  await rule('pid', 'allow');
  await loops.create('web', { task });
  await expect(rule('pid', 'deny')).rejects.toThrow('update or remove web first');
  await loops.change('web', { task: taskSpec() });
  await rule('pid', 'deny');
  const { spec, meta } = loops.service('web');
  await expect(
    loops.api.updateService({ ref: 'web', version: meta.version, spec, rollback: 'previous' }, CONTEXT),
  ).rejects.toThrow('does not allow pid');
});

it('capabilities are allowed until they are denied', async () => {
  const capable = { task: taskSpec({ container: containerSpec({ capabilityAdd: ['CAP_NET_ADMIN'] }) }) };
  await loops.create('web', capable);
  await loops.remove('web');
  await rule('capabilities', 'deny');
  await expect(loops.create('web', capable)).rejects.toThrow('does not allow capabilities');
});

it('a task of a spec that was never checked waits for the policy', async () => {
  await loops.create('web', { mode: { kind: 'replicated', replicas: 0 } });
  const stored = loops.service('web');
  await loops.store.update((tx) => tx.update('service', { ...stored, spec: { ...stored.spec, task } }));
  await loops.change('web', { mode: { kind: 'replicated', replicas: 1 } });
  expect(loops.tasks('web')[0]?.status.error).toContain('does not allow pid');
  await rule('pid', 'allow');
  expect(loops.running('web')).toHaveLength(1);
});

it('wrong rules, misplaced labels and earlier releases are refused', async () => {
  await expect(rule('root', 'allow')).rejects.toThrow('unknown privilege');
  await expect(rule('pid', 'yes')).rejects.toThrow('allow or deny');
  await expect(loops.create('web', { labels })).rejects.toThrow('--container-label');
  await loops.setFeatures([]);
  await expect(loops.create('web', { task })).rejects.toThrow('needs this release');
});
