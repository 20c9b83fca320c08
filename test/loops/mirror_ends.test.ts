// What ends a mirror, and when its operation is done: the real control API, loops and drivers. The test plays the nodes.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { openChanges, originAtHome } from '../../manager/data/homes/mirror_records.ts';
import { siteOf } from '../../manager/data/homes/whereabouts.ts';
import { MirrorDriver } from '../../manager/data/mirrors/driver.ts';
import { MirrorWishes } from '../../manager/data/mirrors/wishes.ts';
import { OperationRunner } from '../../manager/operations/runner.ts';
import { RolloutDriver } from '../../manager/rollouts/driver.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import { silentLogger as log } from '../../shared/log.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { RolloutWish } from '../../shared/model/stack.ts';
import { MIB, MIRROR_LABEL, MIRROR_PLUGIN } from '../../shared/model/volumes/mirror.ts';
import type { DiskReport } from '../../shared/protocol/mirrors.ts';
import { seededRandom } from '../../shared/random.ts';
import { diskReport, mirrorRecord } from '../support/mirrored_disks.ts';
import { containerSpec, taskSpec } from '../support/objects.ts';
import { stackSpec, submission } from '../support/rollouts.ts';
import { commandsIn, DataScene, using } from './data_scene.ts';
import { CONTEXT } from './operated.ts';

const REQUEST = {
  name: 'data',
  from: '',
  node: '',
  sizeBytes: 0,
  isEnd: false,
  isForced: false,
  author: 'ann',
};
const DRBD = [MIRROR_PLUGIN.kernel, MIRROR_PLUGIN.programs].map((name) => ({
  type: MIRROR_PLUGIN.type,
  name,
}));

let scene: DataScene;
let parts: Startable[];

beforeEach(async () => {
  scene = new DataScene();
  await scene.start(3);
  await scene.setFeatures([...FEATURE_PLUGINS, ...DRBD]);
  const { store, clock, volumes, progress } = scene;
  const random = seededRandom(5);
  volumes.mirrors.begin(() => clock.monotonic());
  const start = ({ spec }: { spec: ServiceSpec['task'] }) =>
    spec.container.image === 'broken' ? 'failed' : 'running';
  scene.behaviour = { start, startMs: 10, stopMs: 10 };
  await scene.api.createService(
    { spec: stackSpec('s', 'db', 'v1', using(['data'], 'node.id==n1')) },
    CONTEXT,
  );
  await scene.pass();
  await store.update((tx) => {
    const made = mirrorRecord({ state: 'current', home: siteOf(tx, 'n1'), mirror: siteOf(tx, 'n2') });
    tx.create('mirror', { ...made, held: [{ name: 'data', origin: originAtHome(tx, made, 'data') ?? '' }] });
  });
  const rollout = new RolloutDriver({ store, clock, volumes, progress, random });
  parts = [];
  await run(new OperationRunner({ store, clock, progress, log, drivers: { rollout } }));
  await run(new MirrorWishes({ store, clock, log, volumes, random }));
  await deploy([database({ isLabelled: true })]);
  expect(record().isLabelled).toBe(true);
});
afterEach(async () => {
  await Promise.all(parts.map((part) => part.stop()));
  await scene.stop();
});

function run(part: Startable): Promise<void> {
  parts.push(part);
  return part.start();
}

function database({ isLabelled = false, readOnly = false, image = 'v1', stack = 's' }): ServiceSpec {
  const volume = { noCopy: false, labels: isLabelled ? { [MIRROR_LABEL]: '256m' } : {} };
  const mounts = [{ type: 'volume', source: 'data', target: '/0', readOnly, volume } as const];
  return stackSpec(stack, 'db', image, { task: taskSpec({ container: containerSpec({ mounts }) }) });
}

const record = () => scene.store.view.get('mirror', 'disk') ?? expect.fail('no mirror');
const changes = () => openChanges(scene.store.view).map(({ subject, author }) => `${subject} by ${author}`);

/** The home serves meanwhile. */
async function pass(seconds = 60, over: Partial<DiskReport> = {}, stepMs = 2_000): Promise<void> {
  for (let ms = 0; ms < seconds * 1_000; ms += stepMs) {
    const { epoch, held } = record();
    const disk = diskReport({
      epoch,
      isPrimary: true,
      isOpen: true,
      link: 'connected',
      inside: held,
      ...over,
    });
    scene.volumes.mirrors.take('n1', [], { disks: [disk], freeBytes: 2 ** 40 });
    await scene.clock.advance(stepMs);
  }
}

async function deploy(
  specs: readonly ServiceSpec[],
  wish?: Partial<RolloutWish>,
  stack = 's',
): Promise<void> {
  await scene.api.submitRollout(submission(scene.store.view, stack, specs, wish), CONTEXT);
  await pass();
}

it('a deploy without the label ends the mirror, in the name of its author', async () => {
  await deploy([database({})]);
  expect(changes()).toEqual(['data off by root']);
});

it.each([false, true])(
  'a deploy that fails ends nothing, with a rollback: %s',
  async (rollsBackOnFailure) => {
    await deploy([database({ image: 'broken' })], { rollsBackOnFailure });
    await pass();
    expect([changes(), record().isLabelled]).toEqual([[], rollsBackOnFailure]);
  },
);

it('an update without the label keeps the mirror, and names the command that ends it', async () => {
  const request = { ref: 's_db', version: scene.service('s_db').meta.version, spec: database({}) };
  const { warnings } = await scene.api.updateService({ ...request, rollback: 'none' }, CONTEXT);
  await pass();
  await deploy([database({ image: 'v2' })]);
  expect([changes(), commandsIn(warnings.join())]).toEqual([[], ['skein volume mirror --off data']]);
  await scene.api.changeMirror({ ...REQUEST, isEnd: true }, CONTEXT);
  expect(changes()).toEqual(['data off by ann']);
});

it.each([
  ['a service that reads it', () => scene.api.createService({ spec: database({ readOnly: true }) }, CONTEXT)],
  ['a service that writes it', () => scene.api.createService({ spec: database({}) }, CONTEXT)],
  ['another stack', () => deploy([database({ stack: 't' })], {}, 't')],
])('after its service is removed, the mirror outlives %s', async (_title, use) => {
  await scene.api.removeService({ ref: 's_db' }, CONTEXT);
  await pass();
  await use();
  await pass();
  expect([changes(), record().state]).toEqual([[], 'current']);
});

it('a copy that advances for more than six hours is done only at its end', async () => {
  const { store, clock, volumes, progress } = scene;
  const mirror = new MirrorDriver({
    store,
    clock,
    volumes,
    steps: () => expect.fail('nothing is converted'),
  });
  await parts.pop()?.stop();
  await run(new OperationRunner({ store, clock, progress, log, drivers: { mirror } }));
  await store.update((tx) => tx.update('mirror', { ...record(), state: 'copying' }));
  const { operationId } = await scene.api.changeMirror(REQUEST, CONTEXT);
  const state = () => store.view.get('operation', operationId)?.state;
  for (let left = 240; left > 0; left -= 1) {
    await pass(100, { leftBytes: left * MIB }, 100_000);
  }
  expect(state()).toBe('running');
  await store.update((tx) => tx.update('mirror', { ...record(), state: 'current' }));
  await pass(2);
  expect(state()).toBe('done');
});
