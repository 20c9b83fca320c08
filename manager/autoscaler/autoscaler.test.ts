import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import type { Labels } from '../../shared/model/meta.ts';
import { harness } from '../../test/support/control_harness.ts';
import { nodeFigures, taskFigures } from '../../test/support/figures.ts';
import { containerSpec, node, service, serviceSpec, task, taskSpec } from '../../test/support/objects.ts';
import { Autoscaler } from './autoscaler.ts';

const OWN = { 'skein.replicas-max': '2' };
const status = { state: 'running', timestamp: 0, message: '', error: '', ports: [] } as const;

/** The service `web`, with one replica that uses a whole processor. */
async function scene(labels: Labels, container = containerSpec()) {
  const spec = serviceSpec({ labels, task: taskSpec({ container }) });
  const bed = await harness((tx) => {
    tx.create(
      'service',
      service({ id: 'web', spec, previousSpec: { ...spec, task: taskSpec({ forceUpdate: 7 }) } }),
    );
    tx.create('task', task({ id: 't1', serviceId: 'web', status }));
  });
  const collect = async () => [nodeFigures('n1', [taskFigures({ nanoCpus: 1e9 })])];
  const autoscaler = new Autoscaler({ ...bed, log: silentLogger, collect });
  await autoscaler.start();
  onTestFinished(() => autoscaler.stop());
  return { ...bed, web: () => bed.store.view.get('service', 'web') };
}

it('scales with one write, and keeps the spec that a rollback returns to', async () => {
  const { clock, store, web } = await scene(OWN);
  const before = store.version;
  await clock.advance(100_000);
  expect(web()).toMatchObject({
    specVersion: 1,
    spec: { mode: { replicas: 2 } },
    previousSpec: { mode: { replicas: 2 }, task: { forceUpdate: 7 } },
    autoscale: { last: { from: 1, to: 2, reason: 'cpu at 100% per replica, above 70%' }, note: '' },
  });
  expect(store.version).toBe(before + 1);
});

it('adds no replica to a database, and says why', async () => {
  const mounts = [{ type: 'volume', source: 'rows', target: '/d', readOnly: false } as const];
  const { clock, store, web } = await scene(OWN, containerSpec({ mounts }));
  const writers = [{ service: web()?.spec.name ?? '', slot: 1, constraints: [] }];
  const copy = {
    nodeId: 'n1',
    hostname: 'h1',
    state: 'home',
    storage: 'local',
    writers,
    apart: [],
    isDatabase: true,
  } as const;
  const spec = { name: 'rows', labels: {}, driver: 'local' };
  await store.update((tx) => tx.create('volume', { id: 'v', meta: task({ id: 't' }).meta, spec, copy }));
  await clock.advance(100_000);
  expect(web()).toMatchObject({
    spec: { mode: { replicas: 1 } },
    autoscale: { note: expect.stringContaining('volume rows is a database') },
  });
});

it('leaves a stopped service its number of replicas', async () => {
  const { clock, web } = await scene({ ...OWN, 'skein.stopped': 'true' });
  await clock.advance(100_000);
  expect(web()?.spec.mode).toEqual({ kind: 'replicated', replicas: 1 });
});

it('removes its status and rests when the labels are gone', async () => {
  const { clock, api, context, web } = await scene(OWN);
  await clock.advance(30_000);
  await api.updateService(
    { ref: 'web', version: web()?.meta.version ?? 0, spec: serviceSpec(), rollback: 'none' },
    context,
  );
  await clock.advance(30_000);
  expect([web()?.autoscale, clock.timers]).toEqual([undefined, 0]);
});

it('leaves swarm.autoscaler labels to the service that reads them, while that runs', async () => {
  const { clock, store, web } = await scene({ 'swarm.autoscaler': 'true', 'swarm.autoscaler.minimum': '3' });
  const container = containerSpec({ image: 'jcwimer/docker-swarm-autoscaler:0.1.0' });
  await store.update((tx) => {
    tx.create(
      'service',
      service({ id: 'other', spec: serviceSpec({ name: 'other', task: taskSpec({ container }) }) }),
    );
    tx.create('task', task({ id: 't2', serviceId: 'other', status }));
  });
  await clock.advance(30_000);
  expect(web()).toMatchObject({
    spec: { mode: { replicas: 1 } },
    autoscale: { note: expect.stringContaining('left to the service other') },
  });
  await store.update((tx) => tx.remove('service', 'other'));
  await clock.advance(30_000);
  expect(web()).toMatchObject({ spec: { mode: { replicas: 3 } }, autoscale: { note: '' } });
});

it('beside a manager of an earlier release it writes no status and takes no new policy', async () => {
  const { clock, store, api, context, web } = await scene(OWN);
  await store.update((tx) => tx.create('node', node({ id: 'old', role: 'manager' })));
  await clock.advance(30_000);
  expect([web()?.spec.mode, web()?.autoscale]).toEqual([{ kind: 'replicated', replicas: 2 }, undefined]);
  await expect(
    api.createService({ spec: serviceSpec({ name: 'new', labels: OWN }) }, context),
  ).rejects.toThrow('upgrade old first');
});

it('wrong labels of skein are refused, and wrong labels of swarm.autoscaler get a warning', async () => {
  const { api, context } = await harness();
  const create = (labels: Labels) => api.createService({ spec: serviceSpec({ labels }) }, context);
  await expect(create({ 'skein.replicas-max': 'x' })).rejects.toMatchObject({ kind: 'invalid' });
  await expect(create({ ...OWN, 'skein.replicas-min': '0' })).rejects.toMatchObject({
    kind: 'not-implemented',
  });
  const { warnings } = await create({ 'swarm.autoscaler': 'true', 'swarm.autoscaler.maximum': 'x' });
  expect(warnings).toEqual([expect.stringContaining('will not scale itself')]);
});
