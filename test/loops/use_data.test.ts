// `skein volume use`: the real control API and loops, with simulated agents.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { copyOn } from '../../manager/data/homes/records.ts';
import { siteOf } from '../../manager/data/homes/whereabouts.ts';
import { beginOperation } from '../../manager/operations/records.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { dataClaim } from '../../shared/model/operation.ts';
import type { MarkOrder } from '../../shared/model/volumes/mark.ts';
import { markOf } from '../../shared/model/volumes/volume.ts';
import { putCopy } from '../support/put_copy.ts';
import { commandsIn, DataScene, using } from './data_scene.ts';

const ASIDE = 'data.before-abcd1234';

let scene: DataScene;
beforeEach(async () => {
  scene = new DataScene();
  await scene.start(3);
});
afterEach(() => scene.stop());

const recordOn = (nodeId: string) => copyOn(scene.store.view, 'data', nodeId) ?? expect.fail('no record');
const hostOf = (nodeId: string) => siteOf(scene.store.view, nodeId).hostname;
const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => expect.fail('the choice was accepted'),
    (error: Error) => error.message,
  );

async function begunOnFirst(names: readonly string[]): Promise<void> {
  await scene.create('db', using(names, 'node.id==n1'));
  await scene.change('db', using(names));
}

/** The home is n2, and n1 has left copies. */
async function moved(names = ['data']): Promise<void> {
  await begunOnFirst(names);
  await scene.type('skein volume move data n2');
}

it('a left copy becomes the home as a new generation, and the former home is left', async () => {
  await moved();
  const before = markOf(recordOn('n2')) ?? expect.fail('no mark');
  expect(await scene.use(['data'], '', true)).toBe(
    `This goes on with the files on ${hostOf('n1')} as volume data. What was written only on ${hostOf('n2')} will be missing. The copy on ${hostOf('n2')} will be left there.\nThis restarts db. No file is deleted.`,
  );
  expect(scene.where()).toBe('n2');
  await scene.type('skein volume use data');
  expect([scene.where(), scene.copies()]).toEqual(['n1', { n1: 'home', n2: 'left' }]);
  expect(markOf(recordOn('n1'))).toMatchObject({ id: before.id, generation: before.generation + 1 });
});

it('a former home has the present name of its node', async () => {
  await moved();
  await scene.store.update((tx) => putCopy(tx, 'data', { ...recordOn('n2'), hostname: 'clone' }));
  expect(await scene.use(['data'])).toContain(`The copy on ${hostOf('n2')} is left there.`);
});

it('a home that has left the cluster is told apart from a node with its name', async () => {
  await moved();
  await scene.store.update((tx) => {
    putCopy(tx, 'data', { ...recordOn('n2'), hostname: hostOf('n1') });
    tx.remove('node', 'n2');
  });
  expect(await scene.use(['data'], 'n1', true)).toContain(`written only on the former ${hostOf('n1')} will`);
});

it('the node gets the order until it reports the mark, and the task takes no other files meanwhile', async () => {
  await begunOnFirst(['data']);
  const orders: MarkOrder[] = [];
  scene.volumes.marks.connect((_, sent) => orders.push(...sent));
  scene.files.set(`n1 ${ASIDE}`, 'files');
  expect(await scene.use([ASIDE])).toContain('is set aside under a new name');
  scene.volumes.marks.replace('n1', []);
  await scene.pass();
  const mark = markOf(recordOn('n1')) ?? expect.fail('no mark');
  expect(orders.slice(-2)).toEqual(Array(2).fill({ action: 'stamp', name: 'data', mark, chosen: ASIDE }));
  expect(scene.running('db')[0]?.data).toMatchObject([{ name: 'data', mark, accepts: 'marked' }]);
  expect(await refusalOf(scene.type('skein volume move data n2'))).toContain('that was last written');

  scene.volumes.marks.replace('n1', [{ name: 'data', mark, state: 'current' }]);
  await scene.pass();
  expect([recordOn('n1').mark, recordOn('n1').chosen]).toEqual([mark, undefined]);
});

it('a folder that was copied to another node takes its service along', async () => {
  await begunOnFirst(['/srv/db']);
  scene.files.set('n3 /srv/db', 'files');
  await scene.type('skein volume use /srv/db/');
  expect([scene.where(), scene.copies('/srv/db')]).toEqual(['n3', { n1: 'left', n3: 'home' }]);
});

it('a released copy is the home again', async () => {
  await begunOnFirst(['data']);
  await scene.type('skein volume release data', 'skein volume use --node n1 data');
  expect(scene.where()).toBe('n1');
});

it('the choice of the only home restarts nothing', async () => {
  await moved();
  const [task] = scene.running('db');
  expect(await scene.use(['data'], 'n2')).toContain('is the home already');
  await scene.pass();
  expect(scene.running('db').map(({ id }) => id)).toEqual([task?.id]);
});

it('two services with a copy each can share one', async () => {
  await begunOnFirst(['data']);
  await scene.create('other', using(['data'], 'node.id==n2'));
  await scene.change('other', using(['data']));
  await scene.type('skein volume use --node n2 data');
  expect([scene.where(), scene.where('other'), scene.copies()]).toEqual([
    'n2',
    'n2',
    { n1: 'left', n2: 'home' },
  ]);
});

it('the home of another service under that name stays', async () => {
  await begunOnFirst(['data']);
  await scene.create('other', using(['data'], 'node.id==n3'));
  await scene.type('skein volume move --from n1 data n2', 'skein volume use --node n1 data');
  expect(scene.copies()).toEqual({ n1: 'home', n2: 'left', n3: 'home' });
});

describe('the choice is refused', () => {
  it.each([
    ['none', 'has no volume data'],
    ['empty', 'has no files in volume data'],
  ] as const)('where the node has %s', async (found, text) => {
    await moved();
    scene.files.set('n1 data', found);
    expect(await refusalOf(scene.use(['data'], 'n1'))).toContain(text);
    expect(scene.copies()).toEqual({ n1: 'left', n2: 'home' });
  });

  it('without a node, if several have a copy', async () => {
    await moved();
    scene.files.set('n3 data', 'files');
    expect(await refusalOf(scene.use(['data']))).toContain('choose one with --node');
  });

  it('for a node that is down', async () => {
    await moved();
    await scene.setNode('n1', { state: 'down' });
    expect(await refusalOf(scene.use(['data'], 'n1'))).toContain('is not ready');
  });

  it('for a node of an earlier release', async () => {
    await moved();
    await scene.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-rules'));
    expect(await refusalOf(scene.use(['data'], 'n1'))).toMatch(/needs this release.*upgrade/);
  });

  it('while a restore is under way', async () => {
    await moved();
    const restore = {
      names: ['data'],
      node: '',
      as: '',
      backup: '',
      homes: [],
      latestAt: 0,
      restored: [],
      lacks: [],
    };
    const wish = { id: 'one', subject: 'data', author: '', claims: [dataClaim('data')] };
    await scene.store.update((tx) => beginOperation(tx, { ...wish, kind: 'restore', restore }));
    expect(await refusalOf(scene.use(['data'], 'n1'))).toContain('a restore of volume data is under way');
  });

  it('until the constraint that it names is removed', async () => {
    await moved();
    await scene.change('db', using(['data'], 'node.id==n2'));
    await scene.type(...commandsIn(await refusalOf(scene.use(['data'], 'n1'))), 'skein volume use data');
    expect(scene.where()).toBe('n1');
  });

  it("for a part of a replica's data, and the command that it names takes all", async () => {
    await moved(['data', 'log']);
    const [all = ''] = commandsIn(await refusalOf(scene.use(['data'], 'n1')));
    await scene.type(all);
    expect([scene.where(), scene.copies('log')]).toEqual(['n1', { n1: 'home', n2: 'left' }]);
  });
});
