// Marks that count: the leader's real control loops, and the real guard of each node on a simulated disk.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replaceManagers } from '../../manager/data/backups/restore.ts';
import { dataJobs } from '../../manager/data/backups/backup_plan.ts';
import { countsOn, RAISE_EVERY_MS } from '../../manager/data/homes/counts.ts';
import { copiesOf, copyOn } from '../../manager/data/homes/records.ts';
import { MAX_CHANGES_PER_TRANSACTION } from '../../manager/store/api.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { node } from '../support/objects.ts';
import { CountingNodes, idleCommits } from './counting_nodes.ts';
import { CONTEXT } from './operated.ts';

let nodes: CountingNodes;

const pass = (ms = 15_000) => nodes.loops.clock.advance(ms);
const view = () => nodes.loops.store.view;
const stored = (nodeId = 'n1') => countsOn(view(), nodeId).map(({ count }) => count);
const copies = () => Object.fromEntries(copiesOf(view(), 'data').map(({ nodeId, state }) => [nodeId, state]));
const trouble = (nodeId = 'n1') => copyOn(view(), 'data', nodeId)?.trouble;

async function stopWriter(): Promise<void> {
  await nodes.loops.change('db', { mode: { kind: 'replicated', replicas: 0 } });
  await pass();
}

async function goDown(nodeId: string): Promise<void> {
  await nodes.loops.setNode(nodeId, { state: 'down' });
  await pass();
}

describe('a home', () => {
  beforeEach(async () => {
    nodes = new CountingNodes();
    await nodes.start();
    await nodes.createWriter('db', ['data']);
  });
  afterEach(() => nodes.stop());

  it('counts its start, and every few minutes only while a writer runs', async () => {
    expect(stored()).toEqual([1]);
    await pass(2 * RAISE_EVERY_MS);
    expect(stored()).toEqual([3]);
    await stopWriter();
    await pass(2 * RAISE_EVERY_MS);
    expect(stored()).toEqual([3]);
  });

  it('is an older copy on a snapshot, which is stopped and not saved, and never counts on', async () => {
    const [snapshot, [task]] = [nodes.disk('n1').copy(), nodes.loops.running('db')];
    await pass(RAISE_EVERY_MS);
    const sound = nodes.disk('n1');
    await nodes.boot('n1', snapshot);
    await pass(5 * RAISE_EVERY_MS);
    expect([trouble(), stored(), snapshot.mounted.get('data')?.count?.count]).toEqual(['older', [2], 1]);
    expect(nodes.loops.running('db').map(({ id }) => id)).not.toContain(task?.id);
    expect(dataJobs(view())).toMatchObject([{ obstacle: expect.stringContaining('lacks the last writes') }]);
    await nodes.boot('n1', sound);
    expect(trouble()).toBeUndefined();
  });

  it('is sound after a power cut between its disk and the store', async () => {
    const disk = nodes.disk('n1');
    await nodes.raiseUnheard('n1', 'data');
    await nodes.boot('n1', disk);
    expect([trouble(), stored()]).toEqual([undefined, [2]]);
  });

  it('is sound in a restored state that has a lower counter', async () => {
    await nodes.raiseUnheard('n1', 'data');
    nodes.loops.volumes.clear();
    await replaceManagers(nodes.loops.store, node({ id: 'restored' }));
    await nodes.boot('n1', nodes.disk('n1'));
    expect([trouble(), stored()]).toEqual([undefined, [2]]);
  });

  it('follows its host to a new id, also while the old entry still counts as up', async () => {
    const disk = nodes.unplug('n1');
    await nodes.boot('again', disk);
    expect(copies()).toEqual({ n1: 'home' });
    await goDown('n1');
    expect([copies(), stored('again'), stored('n1')]).toEqual([{ again: 'home' }, [1], []]);
  });

  it('stays away from a host that joins again with an older disk, whatever its name', async () => {
    const snapshot = nodes.disk('n1').copy();
    await pass(RAISE_EVERY_MS);
    nodes.unplug('n1');
    await goDown('n1');
    await nodes.boot('again', snapshot, 'n1');
    await nodes.loops.api.removeNode({ ref: 'n1', force: true }, CONTEXT);
    await pass();
    expect([copies(), nodes.loops.running('db')]).toEqual([{ n1: 'home', again: 'left' }, []]);
  });

  it('counts on when a clone joins that has its counter, and stays during a reboot', async () => {
    await stopWriter();
    await nodes.boot('clone', nodes.disk('n1').copy());
    await goDown('n1');
    expect([copies(), stored()]).toEqual([{ n1: 'home', clone: 'left' }, [2]]);
    expect(nodes.disk('clone').mounted.get('data')?.note?.isLeft).toBe(true);
  });

  it('follows its host as a released copy, also beside a clone with its mark', async () => {
    await stopWriter();
    await nodes.boot('clone', nodes.disk('n1').copy());
    const disk = nodes.unplug('n1');
    await goDown('n1');
    await nodes.loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
    await nodes.boot('again', disk);
    expect(copies()).toEqual({ again: 'left', clone: 'left' });
  });

  it.each(['deleted', 'not mounted'])('does not follow a clone whose copy is %s', async (fate) => {
    const clone = nodes.disk('n1').copy();
    const note = clone.noteFile.get('data');
    clone.isMissing = true;
    if (fate === 'deleted' && note !== undefined) {
      clone.noteFile.set('data', { ...note, isRemoved: true });
    }
    await nodes.boot('clone', clone);
    await goDown('n1');
    expect(copies()).toEqual({ n1: 'home' });
  });

  it('loses its counter with its record', async () => {
    await nodes.loops.api.removeService({ ref: 'db' }, CONTEXT);
    await pass();
    const disk = nodes.disk('n1');
    const note = disk.noteFile.get('data');
    disk.mounted.delete('data');
    if (note !== undefined) {
      disk.noteFile.set('data', { ...note, isRemoved: true });
    }
    await nodes.boot('n1', disk);
    expect(view().count('volume')).toBe(0);
  });
});

it('a mark of 1.2.0 begins to count once every manager can store that, also without a writer', async () => {
  nodes = new CountingNodes();
  await nodes.start();
  const { loops } = nodes;
  await loops.store.update((tx) =>
    tx.update('node', { ...node({ id: 'n1' }), ...tx.get('node', 'n1'), role: 'manager' }),
  );
  await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-rules'));
  await nodes.createWriter('db', ['data']);
  await stopWriter();
  const disk = nodes.disk('n1');
  delete disk.mounted.get('data')?.count;
  await nodes.boot('n1', disk);
  expect(stored()).toEqual([]);
  await loops.setFeatures(FEATURE_PLUGINS);
  await pass();
  expect([stored(), trouble()]).toEqual([[1], undefined]);
  await nodes.stop();
});

it('the idle leader commits once for all counters of a node, also if they are more than a transaction has changes', async () => {
  const many = MAX_CHANGES_PER_TRANSACTION + 10;
  expect([await idleCommits(10, RAISE_EVERY_MS), await idleCommits(many, RAISE_EVERY_MS)]).toEqual([
    { commits: 1, counters: 10, lowestCount: 2 },
    { commits: 1, counters: many, lowestCount: 2 },
  ]);
});
