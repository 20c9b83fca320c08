// Whoever leaves data behind is told: by the answer to the change, and by the doctor until the service returns or a
// person gives the data up.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { COMPOSE_LABEL } from '../../shared/api/stack_labels.ts';
import { IMAGE_PATHS_LABEL, IMAGE_VOLUME_LABEL } from '../../shared/api/stack_names.ts';
import { checkData } from '../../shared/doctor/data_checks.ts';
import type { Mount } from '../../shared/model/container.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { SHARED_WRITES_LABEL, WAIT_LABEL } from '../../shared/model/volumes/volume.ts';
import { serviceSpec, taskSpec } from '../support/objects.ts';
import { commandsIn, DataScene } from './data_scene.ts';
import { CONTEXT } from './operated.ts';

interface Wish {
  /** As `source:target`. */
  readonly volumes?: readonly string[];
  readonly image?: string;
  /** The VOLUMEs of the image. */
  readonly declares?: readonly string[];
  readonly env?: readonly string[];
  readonly node?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

let scene: DataScene;

beforeEach(async () => {
  scene = new DataScene();
  await scene.start(2);
  for (const { id } of scene.store.view.all('node')) {
    scene.volumes.replace(id, []);
  }
});
afterEach(() => scene.stop());

/** The part of the name before `_` is the stack. */
function specOf(name: string, wish: Wish): ServiceSpec {
  const { volumes = ['s_data:/db'], image = 'pg:17', declares = [], env = [], node = 'n1' } = wish;
  const listed = volumes.map((text): Mount => {
    const [source = '', target = ''] = text.split(':');
    return { type: source.startsWith('/') ? 'bind' : 'volume', source, target, readOnly: false };
  });
  const ofImage = declares
    .filter((path) => !listed.some(({ target }) => target === path))
    .map(
      (target): Mount => ({
        type: 'volume',
        source: `${name}${target.replaceAll('/', '-')}`,
        target,
        readOnly: false,
        volume: { noCopy: false, labels: { [IMAGE_VOLUME_LABEL]: target } },
      }),
    );
  return serviceSpec({
    name,
    labels: {
      [STACK_LABEL]: name.split('_')[0] ?? '',
      [IMAGE_PATHS_LABEL]: [image, ...declares].join('\n'),
      ...wish.labels,
    },
    mode: { kind: 'replicated', replicas: 1 },
    task: taskSpec({
      container: { ...taskSpec().container, image, env, mounts: [...listed, ...ofImage] },
      placement: { constraints: [`node.id==${node}`], preferences: [], maxReplicas: 0, platforms: [] },
    }),
  });
}

/** Creates or updates the service. @returns the warnings about left data */
async function deploy(name: string, wish: Wish = {}): Promise<readonly string[]> {
  const spec = specOf(name, wish);
  const [stored] = scene.store.view.byName('service', name);
  const { warnings } =
    stored === undefined
      ? await scene.api.createService({ spec }, CONTEXT)
      : await scene.api.updateService(
          { ref: name, version: stored.meta.version, spec, rollback: 'none' },
          CONTEXT,
        );
  await scene.pass();
  return warnings.filter((text) => text.includes(' behind in '));
}

async function report(name: string, content: 'database' | 'files' | 'empty', node = 'n1'): Promise<void> {
  const facts = { hasFiles: content !== 'empty', ...(content === 'database' && { isDatabase: true }) };
  scene.volumes.change(node, [{ name, createdAt: 0, usedAt: 0, ...facts }], []);
  await scene.pass();
}

async function remove(name: string): Promise<void> {
  await scene.remove(name);
  await scene.pass();
}

async function findings(): Promise<readonly string[]> {
  const { copies } = await scene.api.listData({ node: '' }, CONTEXT);
  return checkData(copies)
    .filter(({ severity }) => severity !== 'note')
    .map(({ severity, problem }) => `${severity}: ${problem}`);
}

async function followAdvice(): Promise<void> {
  const [finding = ''] = await findings();
  await scene.type(...commandsIn(finding, 'If the change is intended'));
}

const PG17 = { declares: ['/db'] };
const PG18 = { image: 'pg:18', declares: ['/pg'] };

describe.each<[string, Wish, Wish, string]>([
  ['another volume', {}, { volumes: ['s_typo:/db'] }, 'it has volume s_typo at /db instead'],
  ['a folder', {}, { volumes: ['/srv/db:/db'] }, 'it has folder /srv/db at /db instead'],
  ['no volume', {}, { volumes: [] }, 'it has no data at /db any more'],
  ['another path', {}, { volumes: ['s_data:/new'] }, 'the mount has moved to /new'],
  ['swapped volumes', {}, { volumes: ['s_data:/old', 's_b:/db'], env: ['OLD=/old'] }, 'moved to /old'],
  ['an image whose VOLUME has moved', PG17, PG18, 'its new image keeps data in /pg'],
  [
    'an image with a VOLUME around the mount',
    { volumes: ['s_data:/pg/data'] },
    { volumes: ['s_data:/pg/data'], ...PG18 },
    'its new image keeps data in /pg',
  ],
])('a database that gets %s', (_, before, after, reason) => {
  beforeEach(async () => {
    await deploy('s_db', before);
    await report('s_data', 'database');
  });

  it('is told once, and is critical until it returns', async () => {
    expect(await deploy('s_db', after)).toEqual([expect.stringContaining(reason)]);
    expect(await deploy('s_db', { ...after, labels: { again: 'yes' } })).toEqual([]);
    expect(await findings()).toEqual([
      expect.stringMatching(/^critical: s_db leaves its database behind in volume s_data on /),
    ]);
    await report('s_typo', 'empty');
    await deploy('s_db', before);
    expect(await findings()).toEqual([]);
  });

  it('runs on when a person gives the data up as advised', async () => {
    await deploy('s_db', after);
    const running = scene.running('s_db').map(({ id }) => id);
    await followAdvice();
    expect(await findings()).toEqual([]);
    expect(scene.running('s_db').map(({ id }) => id)).toEqual(running);
  });
});

describe('the release of a database that was left on purpose', () => {
  /** Without a constraint, which would lead a task back to the old copy. */
  async function mountFreely(volume: string): Promise<void> {
    const { placement: _, ...task } = specOf('s_db', { volumes: [`${volume}:/db`] }).task;
    await scene.change('s_db', { task });
    await scene.pass();
  }

  beforeEach(async () => {
    await deploy('s_db');
    await report('s_data', 'database');
  });

  it('is said to end the way back, unless the service still mounts the data', async () => {
    await deploy('s_db', { volumes: ['s_data:/new'] });
    expect(await findings()).toEqual([expect.stringMatching(/volume release --node n1 s_data`\.$/)]);
    await mountFreely('s_new');
    expect(await findings()).toEqual([expect.stringContaining('s_data`. That also ends the way back')]);
  });

  it.each(['before', 'after'])('is undone by the command of the plan, %s the way back', async (when) => {
    const use = 'skein volume use --node n1 s_data';
    await mountFreely('s_new');
    await followAdvice();
    if (when === 'before') {
      await scene.type(use);
    }
    await mountFreely('s_data');
    if (when === 'after') {
      expect(scene.where('s_db')).toBe('n2');
      await scene.type(use);
    }
    expect(scene.where('s_db')).toBe('n1');
    expect(scene.copies('s_data')['n1']).toBe('home');
  });
});

describe('no fault', () => {
  it.each<[string, Wish, Wish]>([
    ['a mount that moves with its setting', {}, { volumes: ['s_data:/new'], env: ['PGDATA=/new'] }],
    ['a new image that is told to stay', PG17, { ...PG18, env: ['PGDATA=/db/pgdata'] }],
    ['an image that drops its VOLUME', PG17, { image: 'pg:18' }],
    ['an image that adds a VOLUME', PG17, { image: 'pg:18', declares: ['/db', '/logs'] }],
    ['a cache', { labels: { [WAIT_LABEL]: 'false' } }, { volumes: ['s_other:/db'] }],
  ])('is found in %s', async (_, before, after) => {
    await deploy('s_db', before);
    await report('s_data', 'database');
    expect(await deploy('s_db', after)).toEqual([]);
    expect(await findings()).toEqual([]);
  });

  it('is found in an empty volume', async () => {
    await deploy('s_db');
    await report('s_data', 'empty');
    expect(await deploy('s_db', { volumes: ['s_other:/db'] })).toEqual([]);
    expect(await findings()).toEqual([]);
  });

  it('is found in a removal, or in a new name for the same data', async () => {
    await deploy('s_db');
    await report('s_data', 'database');
    await remove('s_db');
    expect(await findings()).toEqual([]);
    expect(await deploy('s_pg')).toEqual([]);
    expect(await findings()).toEqual([]);
  });

  it('is found in the removal of an older neighbour, or of a staging stack', async () => {
    await deploy('s_db');
    await report('s_data', 'database');
    await deploy('s_reports', { volumes: ['s_reports:/db'] });
    await deploy('live_db', { volumes: ['live_data:/db'] });
    await scene.clock.advance(2 * 3_600_000);
    await remove('s_db');
    expect(await findings()).toEqual([]);
  });

  it('is found in a worker that no longer needs the files of its application', async () => {
    await deploy('s_app', { image: 'app:1' });
    await deploy('s_worker', { image: 'worker:1' });
    await report('s_data', 'files');
    expect(await deploy('s_worker', { image: 'worker:1', volumes: [] })).toEqual([]);
    expect(await findings()).toEqual([]);
  });

  it.each([
    ['a stack file names both', { [COMPOSE_LABEL]: 'true' }],
    ['it has the label', { [SHARED_WRITES_LABEL]: 'true' }],
  ])('is found in a further member of a cluster if %s', async (_, labels) => {
    await deploy('s_db');
    await report('s_data', 'files');
    expect(await deploy('s_db2', { node: 'n2', labels })).toEqual([]);
    expect(await findings()).toEqual([]);
  });
});

describe('a successor', () => {
  it.each([true, false])('on an empty twin is told, while the old service exists: %s', async (exists) => {
    await deploy('s_db');
    await report('s_data', 'database');
    expect(await deploy('s_pg', { node: 'n2' })).toEqual([
      expect.stringContaining('s_pg leaves the database of s_db behind in volume s_data'),
    ]);
    if (!exists) {
      await remove('s_db');
    }
    expect(await findings()).toEqual([expect.stringMatching(/^critical: s_pg .* another node/)]);
    await followAdvice();
    expect(await findings()).toEqual([]);
    expect(scene.where('s_pg')).toBe('n2');
  });

  it('returns from an empty twin as advised', async () => {
    await deploy('s_db');
    await report('s_data', 'database');
    await deploy('s_pg', { node: 'n2' });
    await remove('s_db');
    const [finding = ''] = await findings();
    const [use = ''] = commandsIn(finding, 'allow n1 in its constraints');
    const { placement: _, ...task } = scene.service('s_pg').spec.task;
    await scene.change('s_pg', { task });
    await scene.type(use);
    expect(scene.where('s_pg')).toBe('n1');
    expect(await findings()).toEqual([]);
  });

  it('with the volume of its image counts once the old service goes', async () => {
    await deploy('s_db', { volumes: [], declares: ['/db'] });
    await report('s_db-db', 'files');
    const renamed = { volumes: [], declares: ['/db'] };
    const { leftData } = await scene.api.tryCreateService({ spec: specOf('s_pg', renamed) }, CONTEXT);
    expect(leftData).toEqual([{ text: expect.stringContaining('volume s_db-db'), replaced: 's_db' }]);
    expect(await deploy('s_pg', renamed)).toEqual([]);
    await remove('s_db');
    expect(await findings()).toEqual([expect.stringMatching(/^warning: s_pg leaves the files of s_db/)]);
    await report('s_pg-db', 'files');
    const back = await scene.api.tryCreateService({ spec: specOf('s_db', renamed) }, CONTEXT);
    expect(back.leftData).toEqual([{ text: expect.stringContaining('in volume s_pg-db'), replaced: 's_pg' }]);
  });

  it('in a renamed stack is told until it names the old volume', async () => {
    const env = ['DB=shop'];
    await deploy('s_db', { env });
    await report('s_data', 'database');
    await remove('s_db');
    expect(await deploy('other_db', { env, image: 'mysql:8', volumes: ['other_data:/db'] })).toEqual([]);
    expect(await deploy('wiki_db', { env: ['DB=wiki'], volumes: ['wiki_data:/db'] })).toEqual([]);
    expect(await deploy('new_db', { env, volumes: ['new_data:/db'] })).toHaveLength(1);
    expect(await findings()).toEqual([expect.stringMatching(/^critical: new_db .* mount s_data at \/db/)]);
    await deploy('new_db', { env });
    expect(await findings()).toEqual([]);
  });

  it('in another stack is told what skein assumes', async () => {
    const env = ['DB=shop'];
    await deploy('shop_db', { env, volumes: ['shop_data:/db'] });
    await report('shop_data', 'database');
    await remove('shop_db');
    const told = [expect.stringContaining('looks like that service in a renamed stack')];
    expect(await deploy('live_db', { env, volumes: ['live_data:/db'] })).toEqual(told);
    expect(await findings()).toEqual(told);
  });

  it('of another application is not told of a removed service that had no variables', async () => {
    await deploy('cloud_redis', { image: 'redis:7', volumes: ['cloud_redis:/data'] });
    await report('cloud_redis', 'database');
    await remove('cloud_redis');
    expect(await deploy('wiki_redis', { image: 'redis:7', volumes: ['wiki_redis:/data'] })).toEqual([]);
    expect(await findings()).toEqual([]);
  });

  it("of another application is not told of the image's volume of a removed stack", async () => {
    const cache = { image: 'redis:7', env: ['TZ=UTC'], volumes: [], declares: ['/data'] };
    await deploy('cloud_redis', cache);
    await report('cloud_redis-data', 'database');
    await remove('cloud_redis');
    expect(await deploy('monitor_redis', cache)).toEqual([]);
    expect(await findings()).toEqual([]);
  });
});

it('tells of a change, but stores nothing, while a manager is older', async () => {
  await scene.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-rules'));
  await scene.store.update((tx) => {
    for (const node of [...tx.all('node')]) {
      tx.update('node', { ...node, role: 'manager' });
    }
  });
  await deploy('s_db');
  await report('s_data', 'files');
  expect(await deploy('s_db', { volumes: ['s_other:/db'] })).toHaveLength(1);
  expect(await findings()).toEqual([]);
});
