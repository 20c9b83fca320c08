import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { AutoRebalance, STEADY_MS } from '../../manager/scheduler/auto_rebalance.ts';
import { DueLoop } from '../../manager/store/loops/due_loop.ts';
import { silentLogger } from '../../shared/log.ts';
import type { Placement, ServiceSpec } from '../../shared/model/service.ts';
import { containerSpec, node, service, serviceSpec, taskSpec } from '../support/objects.ts';
import { policy } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

let loops: OperatedLoops;
/** The fewest and the most tasks of `web` that served at once. */
let range: [number, number];

beforeEach(() => {
  loops = new OperatedLoops();
  return loops.start(1);
});
afterEach(() => loops.stop());

/** All replicas begin on n1. Then n2 and n3 join, in a zone of their own. */
async function crowded(replicas: number, over: Partial<ServiceSpec> = {}): Promise<void> {
  await loops.create('web', { mode: { kind: 'replicated', replicas }, ...over });
  for (const id of ['n2', 'n3']) {
    await loops.setNode(id, { labels: { zone: 'b' } });
  }
  loops.behaviour = { start: () => 'running', startMs: 500, stopMs: 500 };
  range = [replicas, replicas];
  loops.store.watch(() => {
    const { length } = loops.running('web');
    range = [Math.min(range[0], length), Math.max(range[1], length)];
  });
}

const spread = () =>
  ['n1', 'n2', 'n3'].map((id) => loops.running('web').filter(({ nodeId }) => nodeId === id).length).join();
const availability = () => loops.store.view.get('node', 'n1')?.spec.availability;
const drain = (withinMs = 60_000) => loops.api.drainNode({ ref: 'n1', withinMs }, CONTEXT);
const rebalance = (dryRun = false) => loops.api.rebalanceService({ ref: 'web', dryRun }, CONTEXT);
const placed = (over: Partial<Placement>) => ({
  task: taskSpec({ placement: { constraints: [], preferences: [], maxReplicas: 0, platforms: [], ...over } }),
});
const WITH_VOLUME = {
  task: taskSpec({
    container: containerSpec({ mounts: [{ type: 'volume', source: 'data', target: '/d', readOnly: false }] }),
  }),
};

async function underChangingLeaders(): Promise<void> {
  for (let turn = 0; turn < 25; turn += 1) {
    await loops.clock.advance(700);
    await loops.changeLeader();
  }
}

describe('a drain', () => {
  it.each([
    ['no update config', {}, [4, 5]],
    ['a volume', WITH_VOLUME, [3, 4]],
    ['stop-first', { update: policy({}) }, [3, 4]],
    ['start-first by twos', { update: policy({ order: 'start-first', parallelism: 2 }) }, [4, 6]],
  ])('moves replicas with %s, whoever leads', async (_name, over, expected) => {
    await crowded(4, over);
    await drain();
    await underChangingLeaders();
    expect([spread(), availability(), range]).toEqual(['0,2,2', 'drain', expected]);
  });

  it.each([
    ['fails', {}, 'failed'],
    ['is rejected', { update: policy({}) }, 'rejected'],
    ['finds no node', placed({ constraints: ['node.id==n1'] }), 'running'],
  ] as const)('keeps a replica until the deadline if the new task %s', async (_name, over, state) => {
    await crowded(2, over);
    loops.behaviour = { ...loops.behaviour, start: () => state };
    await drain();
    await loops.clock.advance(59_000);
    expect([spread(), availability()]).toEqual(['2,0,0', 'pause']);
    await loops.clock.advance(1_200);
    expect([spread(), availability()]).toEqual(['0,0,0', 'drain']);
  });

  it('lets a job end, and stops global services last', async () => {
    await loops.create('agent', { mode: { kind: 'global' } });
    await loops.create('job', { mode: { kind: 'global-job' } });
    await drain();
    await loops.clock.advance(10_000);
    expect(loops.running('agent')).toHaveLength(1);
    await loops.endAll('job', 'complete');
    expect(loops.running('agent')).toEqual([]);
  });

  it('that is cancelled takes back the move under way', async () => {
    await crowded(2);
    await drain();
    await loops.clock.advance(1_000);
    await loops.setNode('n1', { availability: 'active' });
    await loops.clock.advance(70_000);
    expect([spread(), availability(), loops.tasks('web').length]).toEqual(['2,0,0', 'active', 2]);
  });
});

describe('a rebalance', () => {
  it.each([
    [6, {}, '2,2,2'],
    [4, {}, '2,1,1'],
    [1, {}, '1,0,0'],
    [4, { constraints: ['node.id!=n2'] }, '2,0,2'],
    [8, { preferences: [{ spreadDescriptor: 'node.labels.zone' }] }, '4,2,2'],
  ])('of %i replicas with %j gives %s, and the next moves nothing', async (replicas, placement, expected) => {
    await crowded(replicas, placed(placement));
    expect(await rebalance(true)).toEqual(await rebalance());
    await underChangingLeaders();
    expect([spread(), range[0], (await rebalance()).moves]).toEqual([expected, replicas, []]);
  });

  it('stops at a new task that fails, and loses no replica', async () => {
    await crowded(3);
    loops.behaviour = { ...loops.behaviour, livesMs: () => 1_000 };
    await rebalance();
    await loops.clock.advance(30_000);
    expect([spread(), range[0]]).toEqual(['3,0,0', 3]);
    expect(loops.service('web').rebalance?.error).toMatch(/replica 2 stays/);
  });

  it('does not part replicas from their data', async () => {
    await crowded(3, WITH_VOLUME);
    await expect(rebalance()).rejects.toThrow(/volume data/);
  });

  it('by policy waits until no node comes and goes', async () => {
    const auto = new DueLoop({ ...loops, log: silentLogger }, new AutoRebalance(loops));
    await auto.start();
    onTestFinished(() => auto.stop());
    await crowded(3, { labels: { 'skein.rebalance': 'auto' } });
    for (let turn = 0; turn < 3; turn += 1) {
      await loops.clock.advance(STEADY_MS - 1_000);
      await loops.setNode('n3', { state: 'down' });
      await loops.setNode('n3', { state: 'ready' });
    }
    expect(loops.tasks('web')).toHaveLength(3);
    await loops.clock.advance(10 * STEADY_MS);
    expect([spread(), loops.tasks('web').length]).toEqual(['1,1,1', 5]);
  });

  it('by policy concerns the services that have the label when a node returns', () => {
    const work = new AutoRebalance(loops);
    const labelled = service({ id: 'a', spec: serviceSpec({ labels: { 'skein.rebalance': 'auto' } }) });
    const plain = { ...labelled, spec: serviceSpec() };
    const concerned = () => [
      ...work.affectedBy({ table: 'node', action: 'create', object: node({ id: 'n2' }) }),
    ];

    work.affectedBy({ table: 'service', action: 'create', object: labelled });
    expect(concerned()).toEqual(['a']);
    work.affectedBy({ table: 'service', action: 'update', previous: labelled, object: plain });
    expect(concerned()).toEqual([]);
    work.affectedBy({ table: 'service', action: 'update', previous: plain, object: labelled });
    work.affectedBy({ table: 'service', action: 'remove', object: labelled });
    expect(concerned()).toEqual([]);
  });
});
