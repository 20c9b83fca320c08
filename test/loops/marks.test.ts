// The leader's side of marks: the real control loops, with reports of n1, n2 and n3 as agents of release 1.2.0 would send
// them. counts.test.ts has agents whose marks count.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replaceManagers } from '../../manager/data/backups/restore.ts';
import { planRestore } from '../../manager/data/backups/restore_plan.ts';
import { homeClaims } from '../../manager/data/homes/claims.ts';
import { issueMark } from '../../manager/data/homes/marks.ts';
import { settleArrival } from '../../manager/data/homes/arrival.ts';
import { copiesOf, copyOn } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { forgetRemoved, stopUsers } from '../../manager/data/homes/release.ts';
import { nextTask } from '../../manager/data/homes/next_task.ts';
import { siteOf, whereabouts } from '../../manager/data/homes/whereabouts.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { type DataMark, isSameMark, type MarkOrder, type NodeMark } from '../../shared/model/volumes/mark.ts';
import { markOf } from '../../shared/model/volumes/volume.ts';
import { node, taskSpec } from '../support/objects.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const NODES = ['n1', 'n2', 'n3'];
const MOUNTS = [{ type: 'volume', source: 'data', target: '/data', readOnly: false }] as const;

let loops: OperatedLoops;
let orders: (MarkOrder & { readonly nodeId: string })[];
let home: string;
let other: string;

const pass = (ms = 15_000) => loops.clock.advance(ms);
const where = () =>
  loops
    .running('db')
    .map(({ nodeId }) => nodeId)
    .join();
const copies = () =>
  Object.fromEntries(copiesOf(loops.store.view, 'data').map(({ nodeId, state }) => [nodeId, state]));
const record = (nodeId = home) => copyOn(loops.store.view, 'data', nodeId);
const later = (mark: DataMark, origin = other) => ({ ...mark, generation: mark.generation + 1, origin });
const afterOf = (mark: DataMark) => later(mark, expect.any(String));

function markAt(nodeId = home): DataMark {
  const copy = record(nodeId);
  const mark = copy && markOf(copy);
  if (mark === undefined) {
    throw new Error(`no mark on ${nodeId}`);
  }
  return mark;
}

/** As the dispatcher takes a registration. */
async function register(
  nodeId: string,
  mark?: DataMark,
  state: NodeMark['state'] = 'current',
): Promise<void> {
  const hasVolume = mark !== undefined && state !== 'removed';
  loops.volumes.replace(nodeId, hasVolume ? [{ name: 'data', createdAt: 0, usedAt: 0 }] : []);
  loops.volumes.marks.replace(nodeId, mark === undefined ? [] : [{ name: 'data', mark, state }]);
  await loops.store.update((tx) => forgetRemoved({ tx, places: loops.volumes }, nodeId));
  await loops.settle();
}

async function createDatabase(): Promise<void> {
  const task = taskSpec({ container: { ...taskSpec().container, mounts: MOUNTS } });
  await loops.create('db', { mode: { kind: 'replicated', replicas: 1 }, task });
  home = where();
  other = NODES.find((id) => id !== home) ?? '';
}

async function crash(): Promise<void> {
  await loops.endAll('db', 'failed');
  await pass();
}

beforeEach(async () => {
  loops = new OperatedLoops();
  orders = [];
  loops.volumes.marks.connect((nodeId, more) => orders.push(...more.map((order) => ({ ...order, nodeId }))));
  await loops.start(3);
  for (const id of NODES) {
    await register(id);
  }
});
afterEach(() => loops.stop());

it('a home of 1.1.0 gets its mark once every manager knows marks, and its task runs on', async () => {
  await loops.store.update((tx) =>
    tx.update('node', { ...(tx.get('node', 'n1') ?? node({ id: 'n1' })), role: 'manager' }),
  );
  await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-marks'));
  await createDatabase();
  const [task] = loops.running('db');
  expect([task?.data, record()?.nextMark, orders]).toEqual([undefined, undefined, []]);
  await loops.setFeatures(FEATURE_PLUGINS);
  await loops.settle();
  expect(orders[0]).toEqual({ nodeId: home, action: 'stamp', name: 'data', mark: markAt() });
  await register(home, markAt());
  expect(record()).toMatchObject({ mark: { generation: 1 } });
  expect(loops.running('db')).toEqual([task]);
});

describe('a home with a mark', () => {
  let first: DataMark;
  beforeEach(async () => {
    await createDatabase();
    first = markAt();
    await register(home, first);
  });

  it('is asked of each later task', async () => {
    expect(loops.running('db')[0]?.data).toEqual([{ name: 'data', mark: first, accepts: 'any' }]);
    await crash();
    expect(loops.running('db')[0]?.data).toEqual([{ name: 'data', mark: first, accepts: 'marked' }]);
  });

  it('outlives a report without its volume, and cannot move meanwhile', async () => {
    await register(home);
    expect(record()).toMatchObject({ state: 'home', trouble: 'missing' });
    const move = loops.api.moveData({ name: 'data', from: '', to: other }, CONTEXT);
    await expect(move).rejects.toThrow('does not have the volume data that was last written');
    await register(home, first);
    expect(record()?.trouble).toBeUndefined();
  });

  it('ends with `volume rm`, and the next data has another id', async () => {
    await register(home, first, 'removed');
    expect(markAt()).toEqual(first);
    await crash();
    expect(markAt(where()).id).not.toBe(first.id);
  });

  it('gets the next generation by a release, and the old node is told', async () => {
    await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
    await pass();
    expect(markAt(where())).toEqual(afterOf(first));
    expect(orders).toContainEqual({ nodeId: home, action: 'leave', name: 'data', mark: first });
  });

  it('keeps its id if it is released while it is missing', async () => {
    await register(home);
    await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
    await pass();
    expect(markAt(where())).toEqual(afterOf(first));
  });

  it('is one copy after its release, although its host has reported it under two ids', async () => {
    await loops.change('db', { mode: { kind: 'replicated', replicas: 0 } });
    await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
    await loops.setNode(home, { state: 'down' });
    await register(other, first);
    const view = loops.store.view;
    const seeker = {
      view,
      places: loops.volumes,
      task: nextTask(view, loops.service('db'), 1),
      service: loops.service('db').spec,
    };
    const [claim] = homeClaims(view, seeker.task);
    expect(claim && whereabouts(seeker, claim).avoided.map(({ nodeId }) => nodeId)).toEqual([other]);
  });

  it('continues the mark of the files to which it goes back', async () => {
    await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
    await pass();
    await register(home, first, 'left');
    const { spec, meta } = loops.service('db');
    const placement = { constraints: [`node.id==${home}`], preferences: [], maxReplicas: 0, platforms: [] };
    const pinned = { ...spec, task: { ...spec.task, placement } };
    await loops.api.updateService(
      { ref: 'db', version: meta.version, spec: pinned, rollback: 'none', isTyped: true },
      CONTEXT,
    );
    await pass();
    expect([where(), record()?.lineage]).toEqual([home, [markAt(), first]]);
  });

  describe('that was released, and to which a pinned task returns', () => {
    const pinTo = (...constraints: string[]) => {
      const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
      return loops.change('db', { task: { ...loops.service('db').spec.task, placement } });
    };
    beforeEach(async () => {
      await pinTo(`node.id==${home}`);
      await pass();
      loops.behaviour = { ...loops.behaviour, startMs: 60_000 };
      await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
      await pass();
    });

    it('holds the next task before that start is reported', async () => {
      expect(copies()).toEqual({ [home]: 'planned' });
      loops.behaviour = { ...loops.behaviour, startMs: 0 };
      await pinTo();
      await pass(120_000);
      expect([where(), copies()]).toEqual([home, { [home]: 'home' }]);
    });

    it('is left again if the task never starts', async () => {
      await loops.change('db', { mode: { kind: 'replicated', replicas: 0 } });
      await pass(120_000);
      expect(copies()).toEqual({ [home]: 'left' });
    });
  });

  it('does not return to the old entry of its host after a release', async () => {
    await loops.change('db', { mode: { kind: 'replicated', replicas: 0 } });
    await loops.setNode(home, { state: 'down' });
    await register(other, first);
    await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
    await register(other, { ...first, generation: 0 });
    await pass();
    expect(copies()).toEqual({ [other]: 'left' });
  });

  it('gives no generation twice, although the newest was removed', async () => {
    await loops.store.update((tx) => {
      stopUsers(tx, ['data'], home);
      settleArrival({ tx, places: loops.volumes }, 'data', home, siteOf(tx, other));
    });
    await pass();
    const second = markAt(other);
    await register(other, second);
    await register(other, second, 'removed');
    await crash();
    expect([second, markAt(where()).id === first.id]).toEqual([afterOf(first), false]);
  });

  it('does not give a node the mark of a copy that was removed there', async () => {
    const removed = later(first);
    await register(other, removed, 'removed');
    await loops.store.update((tx) =>
      settleArrival({ tx, places: loops.volumes }, 'data', home, siteOf(tx, other)),
    );
    expect(markAt(other)).toEqual(afterOf(removed));
  });

  it('tells apart two generations that got one number on one node, as after a restore of the state', async () => {
    const issue = async () => {
      await pass();
      return loops.store.update((tx) => issueMark({ tx, places: loops.volumes }, 'data', home, [first]));
    };
    const [before, after] = [await issue(), await issue()];
    expect([after.generation, isSameMark(before, after)]).toEqual([before.generation, false]);
  });

  it('lets a person choose between a restore and an unknown copy of the same generation', async () => {
    await register(home, first, 'left');
    await loops.store.update((tx) =>
      settleArrival({ tx, places: loops.volumes }, 'data', home, siteOf(tx, home)),
    );
    await register(other, later(first));
    expect(copies()).toEqual({ [home]: 'home', [other]: 'home' });
  });

  it('takes no late report of an earlier plan for a newer copy', async () => {
    const mark = later(markAt());
    const plan = { ...siteOf(loops.store.view, other), storage: 'local', writers: [], apart: [] } as const;
    await loops.store.update((tx) =>
      putCopy(tx, 'data', { ...plan, state: 'planned', nextMark: later(mark) }),
    );
    await register(other, mark);
    expect([where(), copies()]).toEqual([home, { [home]: 'home', [other]: 'planned' }]);
  });

  it('stays the only home if a plan of a removed service turns out to have begun', async () => {
    const writers = [{ service: 'removed', slot: 1, constraints: [] }];
    const plan = { ...siteOf(loops.store.view, other), storage: 'local', writers, apart: [] } as const;
    await loops.store.update((tx) =>
      putCopy(tx, 'data', { ...plan, state: 'planned', nextMark: later(first) }),
    );
    await register(other, later(first));
    expect([where(), copies()]).toEqual([home, { [home]: 'home', [other]: 'left' }]);
  });

  it('frees the tasks that were sent to the old entry of its host', async () => {
    loops.behaviour = {
      ...loops.behaviour,
      start: ({ nodeId }) => (nodeId === home ? 'preparing' : 'running'),
    };
    const mounts = [{ ...MOUNTS[0], source: 'new' }];
    const placement = { constraints: ['node.labels.a==b'], preferences: [], maxReplicas: 0, platforms: [] };
    await loops.setNode(home, { labels: { a: 'b' } });
    const task = taskSpec({ container: { ...taskSpec().container, mounts }, placement });
    await loops.create('late', { mode: { kind: 'replicated', replicas: 1 }, task });
    await loops.setNode(home, { state: 'down' });
    await loops.setNode('again', { state: 'ready', labels: { a: 'b' } });
    await register('again', first);
    await pass();
    expect(loops.running('late').map(({ nodeId }) => nodeId)).toEqual(['again']);
  });

  it('does not become the data of a disk that returns with the same generation', async () => {
    await register(home, { ...first, origin: 'before' });
    expect([markAt(), record()?.trouble]).toEqual([first, 'other']);
  });

  it('stays lost after a restore, if its host joins again and has removed it', async () => {
    loops.volumes.clear();
    await replaceManagers(loops.store, node({ id: 'restored' }), 'all');
    await register('restored', first, 'removed');
    await pass(60_000);
    expect([where(), copies()]).toEqual(['', { [home]: 'home' }]);
    const groups = planRestore(loops.store.view, { names: [], node: '', as: '' });
    expect(groups).toMatchObject([{ data: [{ name: 'data', from: home }] }]);
  });

  describe('in a restored state', () => {
    beforeEach(async () => {
      loops.volumes.clear();
      await replaceManagers(loops.store, node({ id: 'restored' }));
      await register('restored');
      await register(home, first);
      await loops.endAll('db', 'failed');
    });

    it('waits for the other nodes, and yields to the newer copy that one of them has', async () => {
      await pass();
      expect(where()).toBe('');
      await register(other, later(first));
      await pass(30_000);
      expect([where(), copies()]).toEqual([other, { [home]: 'left', [other]: 'home' }]);
    });

    it('lets a person choose between two copies that have got one generation from two states', async () => {
      await register(home, later(first));
      await register(other, { ...later(first), origin: 'another state' });
      await pass(60_000);
      expect([where(), copies()]).toEqual(['', { [home]: 'home', [other]: 'home' }]);
    });

    it('lets a person choose if both copies have taken writes', async () => {
      await pass(60_000);
      expect(where()).toBe(home);
      await register(other, later(first));
      await pass();
      expect([where(), copies()]).toEqual(['', { [home]: 'home', [other]: 'home' }]);
      await loops.api.releaseData({ names: ['data'], node: home, dryRun: false }, CONTEXT);
      await pass();
      expect(where()).toBe(other);
    });

    it('waits for the newer copy of a node that lacks its disk', async () => {
      await register(other, later(first), 'missing');
      await pass(30_000);
      expect([copies(), record(other)?.trouble]).toEqual([{ [home]: 'left', [other]: 'home' }, 'missing']);
    });

    it('yields to a plan whose mark is on its node', async () => {
      const plan = { ...siteOf(loops.store.view, other), storage: 'local', apart: [] } as const;
      const writers = record()?.writers ?? [];
      await loops.store.update((tx) =>
        putCopy(tx, 'data', { ...plan, writers, state: 'planned', nextMark: later(first) }),
      );
      await register(other, later(first));
      await pass(30_000);
      expect([where(), copies()]).toEqual([other, { [home]: 'left', [other]: 'home' }]);
    });

    it('counts as older if its node knows that it was left', async () => {
      await register(home, first, 'left');
      expect(record()?.trouble).toBe('older');
      await register(home, later(later(first), home), 'left');
      await register(other, later(first));
      expect([record()?.trouble, copies()[other]]).toEqual(['older', 'left']);
    });

    it('waits for a volume that was removed after the backup, until its service is removed', async () => {
      // A real node holds the task. The harness would start it.
      loops.behaviour = { ...loops.behaviour, startMs: 600_000 };
      await register(home, first, 'removed');
      await register(other);
      await pass(60_000);
      expect(record()).toMatchObject({ state: 'home', trouble: 'missing', mark: first });
      const wanted = loops.tasks('db').filter(({ desiredState }) => desiredState === 'running');
      expect(wanted).toMatchObject([{ data: [{ mark: first, accepts: 'marked' }] }]);
      loops.behaviour = { ...loops.behaviour, startMs: 0 };
      await loops.api.removeService({ ref: 'db' }, CONTEXT);
      await pass(600_000);
      await createDatabase();
      await pass();
      expect(markAt(where()).id).not.toBe(first.id);
    });

    it('is named by a restore of all lost data while its node lacks it, and replaced only by name', async () => {
      const plan = (...names: string[]) => planRestore(loops.store.view, { names, node: '', as: '' });
      expect(plan()).toEqual([]);
      await register(home, first, 'missing');
      expect(plan()).toMatchObject([{ obstacle: expect.stringContaining('`skein volume restore data`') }]);
      expect(plan('data')).toMatchObject([{ nodeId: home, obstacle: '' }]);
    });

    it('takes the mark of data that began anew on its node', async () => {
      await register(home, { ...first, id: 'anew' });
      expect([record()?.mark?.id, record()?.trouble]).toEqual(['anew', undefined]);
    });
  });
});

it('a first plan becomes the home by its mark, although no start was reported', async () => {
  const mark = { id: 'a', generation: 1, origin: 'n2' };
  const plan = { ...siteOf(loops.store.view, 'n2'), storage: 'local', writers: [], apart: [] } as const;
  await loops.store.update((tx) => putCopy(tx, 'data', { ...plan, state: 'planned', nextMark: mark }));
  await register('n2', mark);
  expect(record('n2')).toMatchObject({ state: 'home', mark });
});

it('a state that knows only the plan of data takes a later copy', async () => {
  const mark = { id: 'a', generation: 1, origin: 'n2' };
  const plan = { ...siteOf(loops.store.view, 'n2'), storage: 'local', writers: [], apart: [] } as const;
  await loops.store.update((tx) => putCopy(tx, 'data', { ...plan, state: 'planned', nextMark: mark }));
  await register('n3', later(mark, 'n3'));
  expect(copies()).toEqual({ n2: 'planned', n3: 'home' });
});

it('a state that knows nothing of the data takes its newest copy', async () => {
  const first = { id: 'a', generation: 1, origin: 'n1' };
  await register('n1', first);
  await register('n3', later(first, 'n3'));
  await createDatabase();
  expect([home, markAt().id]).toEqual(['n3', 'a']);
});

it('a state that knows only a left copy waits for the newer one, although an empty node suits', async () => {
  const first = { id: 'a', generation: 1, origin: 'n1' };
  await register('n1', first, 'left');
  await createDatabase();
  await pass();
  expect(loops.tasks('db').map(({ status }) => status.error)).toEqual([
    expect.stringContaining('let the host with the newer copy join'),
  ]);
  await register('n3', later(first, 'n3'));
  await pass();
  expect(where()).toBe('n3');
});
