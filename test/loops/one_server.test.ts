// What the managers do about second servers: the real control API and loops, with simulated agents on n1, n2 and n3.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkSharing } from '../../shared/doctor/sharing_checks.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { IMAGE_VOLUME_LABEL } from '../../shared/api/stack_names.ts';
import type { Mount } from '../../shared/model/container.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import { serviceSpec, taskSpec } from '../support/objects.ts';
import { Loops } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const DATA: Mount = { type: 'volume', source: 'data', target: '/d', readOnly: false };
const POSTGRES: Mount = { ...DATA, target: '/var/lib/postgresql/data/' };
const SHARED = { 'skein.shared-writes': 'true' };
const GLOBAL = { mode: { kind: 'global' } } as const;

interface Wish {
  readonly mount?: Mount;
  readonly image?: string;
  readonly args?: readonly string[];
  readonly replicas?: number;
  readonly mode?: ServiceSpec['mode'];
  readonly labels?: Record<string, string>;
  readonly constraints?: readonly string[];
  readonly maxReplicas?: number;
  readonly endpoint?: ServiceSpec['endpoint'];
}

function specOf(wish: Wish = {}): Partial<ServiceSpec> {
  const { mount = DATA, image = 'box:1', args = [], replicas = 1, labels = {}, constraints = [] } = wish;
  return {
    mode: wish.mode ?? { kind: 'replicated', replicas },
    labels,
    ...(wish.endpoint && { endpoint: wish.endpoint }),
    task: taskSpec({
      container: { ...taskSpec().container, image, args, mounts: [mount] },
      placement: { constraints, preferences: [], maxReplicas: wish.maxReplicas ?? 0, platforms: [] },
    }),
  };
}

let loops: OperatedLoops;
beforeEach(async () => {
  loops = new OperatedLoops();
  await loops.start(3);
});
afterEach(() => loops.stop());

const pass = () => loops.clock.advance(40_000);
const where = (name: string) => loops.running(name).map(({ nodeId }) => nodeId);
const errors = (name: string) =>
  loops
    .tasks(name)
    .map(({ status }) => status.error)
    .join('');
const doctor = async () =>
  checkSharing((await loops.api.listData({ node: '' }, CONTEXT)).copies).map(({ problem }) => problem);

async function create(name: string, wish?: Wish): Promise<string> {
  const { warnings } = await loops.api.createService(
    { spec: serviceSpec({ name, ...specOf(wish) }) },
    CONTEXT,
  );
  await pass();
  return warnings.join();
}

async function update(name: string, wish: Wish): Promise<string> {
  const { spec, meta } = loops.service(name);
  const request = {
    ref: name,
    version: meta.version,
    spec: { ...spec, ...specOf(wish) },
    rollback: 'none',
  } as const;
  const { warnings } = await loops.api.updateService(request, CONTEXT);
  await pass();
  return warnings.join();
}

/** As an earlier release has stored it. */
const store = (name: string, wish?: Wish) => Loops.prototype.create.call(loops, name, specOf(wish));
const rewrite = (name: string, wish: Wish) =>
  Loops.prototype.change.call(loops, loops.service(name).id, specOf(wish));

async function report(nodeId: string, name: string, facts: Partial<NodeVolume>): Promise<void> {
  loops.volumes.replace(nodeId, []);
  loops.volumes.change(nodeId, [{ name, createdAt: 0, usedAt: 0, ...facts }], []);
  await loops.settle();
}

/** @returns its node, which has seen the server */
async function database(
  wish: Wish = {},
  server = 'db',
  name = wish.mount?.source ?? 'data',
): Promise<string> {
  await create(server, wish);
  const [home = ''] = where(server);
  await report(home, name, { isDatabase: true, server });
  return home;
}

describe.each([
  ['a volume', DATA],
  ['a bound folder', { type: 'bind', source: '/srv/db', target: '/d', readOnly: false } as const],
])('a database in %s', (_, mount) => {
  it('refuses a further replica, also while its home is down and under another leader', async () => {
    const home = await database({ mount });
    await expect(update('db', { mount, replicas: 2 })).rejects.toMatchObject({ code: 'second-server' });
    await loops.setNode(home, { state: 'down' });
    loops.volumes.clear();
    await loops.changeLeader();
    await expect(update('db', { mount, replicas: 2 })).rejects.toThrow('`skein service scale db=1`');
  });

  it('leaves a second service to the node, and says that it will wait', async () => {
    const home = await database({ mount });
    expect(await create('new', { mount, image: 'mirror.example/box:2' })).toContain('its task will wait');
    expect(where('new')).toEqual([home]);
  });
});

it('takes no image and no path for a database', async () => {
  const wish = { mount: POSTGRES, image: 'postgres:16' };
  await create('db', wish);
  await update('db', { ...wish, replicas: 2 });
  expect(where('db')).toHaveLength(2);
});

it('lets a sidecar of a database grow', async () => {
  const side = { args: ['backup'], constraints: ['node.id==n1'] };
  await database({ constraints: side.constraints });
  expect([await create('side', side), await update('side', { ...side, replicas: 2 })]).toEqual(['', '']);
  expect(where('side')).toEqual(['n1', 'n1']);
});

it('refuses several replicas of a database that is created again', async () => {
  await database();
  await loops.remove('db');
  await expect(create('db', { replicas: 3 })).rejects.toThrow('Use one replica');
});

it.each<[string, Wish]>([
  ['one replica on each node', { replicas: 3, maxReplicas: 1 }],
  ['the mode global', GLOBAL],
  [
    'a port of the host',
    {
      replicas: 3,
      endpoint: {
        mode: 'vip',
        ports: [{ name: '', protocol: 'tcp', target: 1, published: 1, mode: 'host' }],
      },
    },
  ],
])('only warns of a database that grows with %s', async (_, wish) => {
  await database();
  await loops.remove('db');
  expect(await create('db', wish)).toMatch(/begins empty.*If the replicas form a cluster/);
  expect(where('db')).toHaveLength(3);
});

it('a further replica that no command has refused waits, until the service gets the label', async () => {
  const home = await database();
  await rewrite('db', { replicas: 2 });
  await pass();
  expect([where('db'), errors('db')]).toEqual([[home], expect.stringContaining('is a database')]);
  await update('db', { replicas: 2, labels: SHARED });
  expect(where('db')).toHaveLength(2);
  // The node reads the label from its task, which was not restarted.
  expect(loops.running('db').find(({ slot }) => slot === 1)?.labels).toEqual(SHARED);
});

it('stops no second server that runs, restarts it, and still takes updates of it', async () => {
  await create('db');
  const [home = ''] = where('db');
  await rewrite('db', { replicas: 2 });
  await pass();
  await report(home, 'data', { isDatabase: true, server: 'db' });
  await update('db', { replicas: 2, labels: { team: 'a' } });
  await loops.endAll('db', 'failed');
  await pass();
  expect([where('db').length, await doctor()]).toEqual([2, [expect.stringContaining('begins empty')]]);
});

describe('a database on a file server, where no node sees all tasks,', () => {
  const driver = { name: '', options: { type: 'nfs', device: ':/x', o: 'addr=nas.example' } };
  const mount = { ...DATA, volume: { noCopy: false, labels: {}, driver } };
  const labels = { [STACK_LABEL]: 's' };
  beforeEach(async () => {
    await create('s_db', { mount, labels });
    await report(where('s_db')[0] ?? '', 'data', { storage: 'shared', isDatabase: true, server: 's_db' });
  });

  it('gets no further replica and no second service, but a tool', async () => {
    const refusal = { code: 'second-server' };
    await expect(update('s_db', { mount, labels, replicas: 2, maxReplicas: 1 })).rejects.toMatchObject(
      refusal,
    );
    await expect(create('new', { mount, args: ['-c', 'fsync=off'] })).rejects.toMatchObject(refusal);
    await create('side', { mount, args: ['backup'] });
    expect(where('side')).toHaveLength(1);
  });

  it('can be renamed, because a dry run names the first server of the stack', async () => {
    const spec = serviceSpec({ name: 's_new', ...specOf({ mount, labels }) });
    expect(await loops.api.tryCreateService({ spec }, CONTEXT)).toMatchObject({ rival: 's_db', waiting: 1 });
    await loops.remove('s_db');
    await create('s_new', { mount, labels });
    expect(where('s_new')).toHaveLength(1);
  });
});

describe('on a node of 1.2.0, which goes by a file and trusts the managers,', () => {
  let home = '';
  beforeEach(async () => {
    await loops.setFeatures(FEATURE_PLUGINS.filter(({ name }) => name !== 'data-rules'));
    await create('db');
    [home = ''] = where('db');
    await report(home, 'data', { isDatabase: true });
  });

  it('a second server is refused, or waits until the first is gone', async () => {
    await expect(create('new')).rejects.toThrow('is the database of db');
    await store('new');
    await loops.endAll('db', 'failed');
    await pass();
    expect([where('db'), where('new')]).toEqual([[home], []]);
    await loops.remove('db');
    await pass();
    expect(where('new')).toEqual([home]);
  });

  it('a wrong guess ends with the upgrade', async () => {
    await store('worker');
    await expect(update('db', { replicas: 2 })).rejects.toThrow('is a database');
    await loops.setFeatures(FEATURE_PLUGINS);
    await report(home, 'data', { isDatabase: false });
    await update('db', { replicas: 2 });
    expect([where('db').length, where('worker')]).toEqual([2, [home]]);
    expect(copiesOf(loops.store.view, 'data')[0]?.isDatabase).toBeUndefined();
  });
});

describe('a database whose service is gone', () => {
  const [there, elsewhere] = [['node.id==n1'], ['node.id==n2']];
  beforeEach(async () => {
    await database({ constraints: there });
    await loops.remove('db');
    await pass();
  });

  it('gets no empty twin under a new name, unless a label asks for it', async () => {
    await expect(create('new', { constraints: elsewhere })).rejects.toThrow('the constraints exclude');
    await create('new', { constraints: elsewhere, labels: SHARED });
    expect(where('new')).toEqual(['n2']);
  });

  it('keeps the name of a removed host for its heir', async () => {
    const { hostname } = copiesOf(loops.store.view, 'data')[0] ?? expect.fail('no home');
    await loops.store.update((tx) => {
      putCopy(tx, 'data', {
        ...(copiesOf(tx, 'data')[0] ?? expect.fail('no home')),
        hostname: `${hostname}x`,
      });
      tx.remove('node', 'n1');
    });
    await create('new');
    expect(copiesOf(loops.store.view, 'data')).toMatchObject([
      { hostname: `${hostname}x`, writers: [{ service: 'new' }] },
    ]);
  });

  it('gets none by a mount that a person adds', async () => {
    await create('new', { constraints: elsewhere, mount: { ...DATA, source: 'other' } });
    const { spec, meta } = loops.service('new');
    const mounted = { ...spec, ...specOf({ constraints: elsewhere }) };
    const request = { ref: 'new', version: meta.version, spec: mounted, isTyped: true } as const;
    await expect(loops.api.updateService({ ...request, rollback: 'none' }, CONTEXT)).rejects.toThrow(
      'the constraints exclude',
    );
  });
});

it.each([
  ['as a global service', GLOBAL, {}, 'data'],
  ['if it began with several replicas', { replicas: 2 }, { replicas: 3 }, 'data'],
  ['with a volume for each slot', { mount: { ...DATA, source: 'd{{.Task.Slot}}' } }, { replicas: 3 }, 'd1'],
  ['with the label', {}, { replicas: 3, labels: SHARED }, 'data'],
] as const)('a clustered database works %s', async (_, first, then, name) => {
  await database(first, 'db', name);
  await update('db', { ...first, ...then });
  await loops.endAll('db', 'failed');
  await pass();
  expect([where('db').length, await doctor()]).toEqual([3, []]);
});

describe('for other data, the command and the doctor', () => {
  it('name the split of a service that grows', async () => {
    await create('web');
    expect(await update('web', { replicas: 2 })).toContain('write a separate copy');
    expect(where('web')).toHaveLength(2);
    expect(await doctor()).toEqual([expect.stringContaining('volume data is on')]);
    for (const nodeId of where('web')) {
      loops.volumes.replace(nodeId, [{ name: 'data', createdAt: 0, usedAt: 0 }]);
    }
    await update('web', { replicas: 1 });
    expect(await doctor()).toEqual([expect.stringContaining('which may have other files')]);
  });

  it('name the same program of another stack, but only once', async () => {
    await create('old');
    expect(await create('new')).toContain('old has the same image and command, and also writes volume data');
    expect(where('new')).toEqual(where('old'));
    expect(await doctor()).toEqual([]);
  });

  it('say nothing of replicas on one node, or of a worker beside its application', async () => {
    const constraints = ['node.id==n1'];
    await create('web', { constraints });
    expect(await update('web', { constraints, replicas: 2 })).toBe('');
    expect(await create('worker', { args: ['work'] })).toBe('');
    expect(await doctor()).toEqual([]);
  });
});

describe("a database in an image's volume", () => {
  const mount: Mount = {
    ...POSTGRES,
    source: 'd-{{.Task.Slot}}',
    volume: { noCopy: false, labels: { [IMAGE_VOLUME_LABEL]: 'true' } },
  };

  it('gets no further replica on an empty twin, also after a stop', async () => {
    await database({ mount }, 'db', 'd-1');
    await expect(update('db', { mount, replicas: 2 })).rejects.toThrow('would be a second server');
    await update('db', { mount, replicas: 0 });
    await expect(update('db', { mount, replicas: 2 })).rejects.toThrow('would be a second server');
    await update('db', { mount, replicas: 2, labels: SHARED });
    expect(where('db')).toHaveLength(2);
  });

  it('gets no empty twin when its service is created again', async () => {
    await database({ mount }, 'db', 'd-1');
    await loops.remove('db');
    await expect(create('db', { mount, replicas: 2 })).rejects.toThrow('one replica');
  });

  it('scales freely if it began with several replicas', async () => {
    await database({ mount, replicas: 2 }, 'db', 'd-1');
    await update('db', { mount, replicas: 1 });
    await update('db', { mount, replicas: 3 });
    expect([where('db').length, await doctor()]).toEqual([3, []]);
  });
});
