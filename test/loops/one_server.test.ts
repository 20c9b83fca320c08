// One database, one server: the real control API and loops, with simulated agents on n1, n2 and n3.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkSharing } from '../../shared/doctor/sharing_checks.ts';
import { copiesOf } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { IMAGE_VOLUME_LABEL } from '../../shared/api/stack_names.ts';
import type { Mount } from '../../shared/model/container.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { serviceSpec, taskSpec } from '../support/objects.ts';
import { Loops } from './harness.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const DATA: Mount = { type: 'volume', source: 'data', target: '/d', readOnly: false };
const POSTGRES: Mount = { ...DATA, target: '/var/lib/postgresql/data/' };
const SHARED = { 'skein.shared-writes': 'true' };
const JOB = { kind: 'replicated-job', maxConcurrent: 1, totalCompletions: 1 } as const;

interface Wish {
  readonly mount?: Mount;
  readonly image?: string;
  readonly args?: readonly string[];
  readonly replicas?: number;
  readonly mode?: ServiceSpec['mode'];
  readonly labels?: Record<string, string>;
  readonly constraints?: readonly string[];
}

function specOf(wish: Wish = {}): Partial<ServiceSpec> {
  const { mount = DATA, image = 'box:1', args = [], replicas = 1, labels = {}, constraints = [] } = wish;
  return {
    mode: wish.mode ?? { kind: 'replicated', replicas },
    labels,
    task: taskSpec({
      container: { ...taskSpec().container, image, args, mounts: [mount] },
      placement: { constraints, preferences: [], maxReplicas: 0, platforms: [] },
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

/** As an earlier release has stored it, or the autoscaler. */
const store = (name: string, wish?: Wish) => Loops.prototype.create.call(loops, name, specOf(wish));
const rewrite = (name: string, wish: Wish) =>
  Loops.prototype.change.call(loops, loops.service(name).id, specOf(wish));

async function seeDatabase(nodeId: string, name = 'data'): Promise<void> {
  loops.volumes.replace(nodeId, []);
  loops.volumes.change(nodeId, [{ name, createdAt: 0, usedAt: 0, isDatabase: true }], []);
  await loops.settle();
}

async function database(wish: Wish = {}, name = 'db'): Promise<string> {
  await create(name, wish);
  const [home = ''] = where(name);
  await seeDatabase(home, wish.mount?.source);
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

  it('refuses the same image in another service, until the advice is followed', async () => {
    const home = await database({ mount });
    const second = { mount: { ...mount, target: '/new' }, image: 'docker.io/library/box:2', args: ['-c'] };
    await expect(create('new', second)).rejects.toThrow('`skein service scale db=0`');
    await update('db', { mount, replicas: 0 });
    await create('new', second);
    expect(where('new')).toEqual([home]);
    await expect(update('db', { mount })).rejects.toThrow('is the database of new');
  });

  it('lets a stored second server wait, and starts it once the first is gone', async () => {
    const home = await database({ mount });
    await store('new', { mount });
    await loops.endAll('db', 'failed');
    await pass();
    expect([where('db'), where('new')]).toEqual([[home], []]);
    expect(errors('new')).toContain('is the database of db');
    expect(await doctor()).toEqual([expect.stringContaining('new would be a second server')]);
    await loops.remove('db');
    await pass();
    expect([where('new'), await doctor()]).toEqual([[home], []]);
  });
});

it.each([
  ['an empty twin', { constraints: ['node.id==n2'] }],
  ['a global service', { mode: { kind: 'global' } }],
  ['several replicas', { replicas: 3 }],
  ['a job with the same command', { mode: JOB }],
] as const)('another service is refused as %s', async (_, wish) => {
  await database({ constraints: ['node.id==n1'] });
  await expect(create('new', wish)).rejects.toMatchObject({ code: 'second-server' });
});

it.each([
  ['another image', { image: 'backup:1' }],
  ['a reader', { mount: { ...DATA, readOnly: true } }],
  ['a job with a command of its own', { mode: JOB, args: ['chown'] }],
  ['a service with the label', { labels: SHARED }],
])('%s runs beside a database, and lets it restart', async (_, wish) => {
  const home = await database();
  expect(await create('side', wish)).toBe('');
  await loops.endAll('db', 'failed');
  await pass();
  expect([where('db'), where('side'), await doctor()]).toEqual([[home], [home], []]);
});

it('knows a renamed stack whose image is built, and a server of another image', async () => {
  await database({ image: 'old-db:1', labels: { [STACK_LABEL]: 'old' } }, 'old_db');
  await expect(create('new_db', { image: 'new-db:2', labels: { [STACK_LABEL]: 'new' } })).rejects.toThrow(
    'old_db',
  );
  await update('old_db', { image: 'postgres:16' });
  await expect(create('gis', { image: 'postgis/postgis:16' })).rejects.toThrow('old_db');
});

it('a dry run names a first server of the same stack, which the deploy may remove', async () => {
  const labels = { [STACK_LABEL]: 's' };
  await database({ labels }, 's_db');
  const tryOut = (wish: Wish) =>
    loops.api.tryCreateService({ spec: serviceSpec({ name: 's_new', ...specOf(wish) }) }, CONTEXT);
  expect(await tryOut({ labels })).toMatchObject({ rival: 's_db', waiting: 1 });
  await expect(tryOut({})).rejects.toMatchObject({ code: 'second-server' });
});

it('starts one of two servers that come together, before any file exists', async () => {
  await Promise.all([store('a', { mount: POSTGRES }), store('b', { mount: POSTGRES })]);
  await pass();
  expect([...where('a'), ...where('b')]).toHaveLength(1);
});

it('a replica that was asked for before the report waits for it', async () => {
  await create('db');
  const [home = ''] = where('db');
  await loops.change('db', { mode: { kind: 'replicated', replicas: 4 } });
  await loops.clock.advance(2_000);
  await seeDatabase(home);
  await pass();
  expect(where('db')).toEqual([home]);
  expect(errors('db')).toContain('is a database');
  await update('db', { replicas: 1 });
  expect([where('db'), errors('db')]).toEqual([[home], '']);
});

it('stops no second server that runs, and still takes updates of it', async () => {
  await create('db');
  const [home = ''] = where('db');
  await create('new');
  await rewrite('db', { replicas: 2 });
  await pass();
  await seeDatabase(home);
  await update('db', { replicas: 2, labels: { team: 'a' } });
  expect([where('db').length, where('new')]).toEqual([2, [home]]);
  expect(await doctor()).toHaveLength(2);
});

it('a successor of a removed service starts only after that has ended', async () => {
  await create('old');
  const { id } = loops.service('old');
  loops.behaviour = { ...loops.behaviour, stopMs: 10_000 };
  await loops.remove('old');
  await loops.create('new', specOf({ image: 'other:1' }));
  await loops.clock.advance(5_000);
  expect(loops.store.view.tasksByService(id)).toHaveLength(1);
  expect(errors('new')).toContain('until old.1 has ended');
  await pass();
  expect(where('new')).toHaveLength(1);
});

it('refuses a further replica of a database on a file server', async () => {
  const driver = { name: '', options: { type: 'nfs', device: ':/x', o: 'addr=nas.example' } };
  const mount = { ...POSTGRES, volume: { noCopy: false, labels: {}, driver } };
  await create('db', { mount });
  await expect(update('db', { mount, replicas: 2 })).rejects.toMatchObject({ code: 'second-server' });
  await expect(create('new', { mount })).rejects.toMatchObject({ code: 'second-server' });
});

it('another service gets no empty twin of a database that is stopped', async () => {
  const [there, elsewhere] = [['node.id==n1'], ['node.id==n2']];
  await database({ constraints: there });
  await store('new', { constraints: elsewhere });
  await update('db', { constraints: there, replicas: 0 });
  await pass();
  expect(where('new')).toEqual([]);
  expect(errors('new')).toContain('begins empty, because its constraints exclude');
  await expect(create('third', { constraints: elsewhere })).rejects.toMatchObject({ code: 'second-server' });
  await update('new', { constraints: there });
  await pass();
  expect(where('new')).toEqual(['n1']);
});

it('another service follows a stopped database that a person has sent away', async () => {
  const home = await database();
  await update('db', { replicas: 0 });
  const { spec, meta } = loops.service('db');
  const constraints = [`node.id!=${home}`];
  const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
  const sent = { ...spec, task: { ...spec.task, placement } };
  await loops.api.updateService(
    { ref: 'db', version: meta.version, spec: sent, rollback: 'none', isTyped: true },
    CONTEXT,
  );
  await create('new', { constraints });
  await pass();
  expect(where('new')).toHaveLength(1);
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

  it('keeps its home for the replacement of a global service, and advises what works for that', async () => {
    await create('db', { constraints: there, mode: { kind: 'global' } });
    await expect(create('trial', { constraints: elsewhere })).rejects.toThrow('the constraints exclude');
    await expect(create('new')).rejects.toThrow('`skein service rm db`');
    await loops.remove('db');
    await create('new');
    expect(where('new')).toEqual(['n1']);
  });
});

describe('a clustered database works', () => {
  it.each([
    ['as a global service', { mode: { kind: 'global' } }, {}, 3],
    ['if it began with several replicas', { replicas: 2 }, { replicas: 3 }, 3],
    [
      'with a volume for each slot',
      { mount: { ...POSTGRES, source: 'd{{.Task.Slot}}' } },
      { replicas: 3 },
      3,
    ],
    ['with the label', {}, { replicas: 3, labels: SHARED }, 3],
  ] as const)('%s', async (_, first, then, count) => {
    await create('db', { mount: POSTGRES, ...first });
    await update('db', { mount: POSTGRES, ...first, ...then });
    await loops.endAll('db', 'failed');
    await pass();
    expect([where('db').length, await doctor()]).toEqual([count, []]);
  });

  it('as services of one stack, each on its node', async () => {
    for (const node of ['n1', 'n2']) {
      await create(`s_${node}`, {
        mount: POSTGRES,
        labels: { [STACK_LABEL]: 's' },
        constraints: [`node.id==${node}`],
      });
    }
    await loops.endAll('s_n1', 'failed');
    await pass();
    expect([where('s_n1'), where('s_n2'), await doctor()]).toEqual([['n1'], ['n2'], []]);
  });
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

  it('name the other writer', async () => {
    await create('old');
    expect(await create('new')).toContain('old and new run the same program');
    expect(where('new')).toEqual(where('old'));
    expect(await doctor()).toEqual([expect.stringContaining('old and new')]);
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
    await create('db', { mount });
    await expect(update('db', { mount, replicas: 2 })).rejects.toThrow('would be a second server');
    await update('db', { mount, replicas: 0 });
    await expect(update('db', { mount, replicas: 2 })).rejects.toThrow('would be a second server');
    await update('db', { mount, replicas: 2, labels: SHARED });
    expect(where('db')).toHaveLength(2);
  });

  it('gets no empty twin when its service is created again', async () => {
    await create('db', { mount });
    await loops.remove('db');
    await expect(create('db', { mount, replicas: 2 })).rejects.toThrow('one replica');
  });

  it('scales freely if it began with several replicas', async () => {
    await create('db', { mount, replicas: 2 });
    await update('db', { mount, replicas: 1 });
    await update('db', { mount, replicas: 3 });
    expect([where('db').length, await doctor()]).toEqual([3, []]);
  });
});

it('a database that was released at 0 replicas does not come back with two', async () => {
  await create('db', { mount: POSTGRES });
  await update('db', { mount: POSTGRES, replicas: 0 });
  await loops.api.releaseData({ names: ['data'], node: '', dryRun: false }, CONTEXT);
  await expect(update('db', { mount: POSTGRES, replicas: 2 })).rejects.toThrow('a further replica of db');
});

describe("a single server's data", () => {
  const GLOBAL = { mode: { kind: 'global' } } as const;
  const SEVERAL = [
    ['a global service', GLOBAL],
    ['several replicas', { replicas: 3 }],
  ] as const;

  describe.each(SEVERAL)('and %s', (_, wish) => {
    it.each(['db', 'new'])('under the name %s are refused, and one replica finds it', async (name) => {
      const home = await database();
      await loops.remove('db');
      await pass();
      await expect(create(name, wish)).rejects.toThrow(/is a database.*one replica/);
      await create(name);
      expect(where(name)).toEqual([home]);
    });

    it('are refused while that server is stopped', async () => {
      await database();
      await update('db', { replicas: 0 });
      await expect(create('new', wish)).rejects.toMatchObject({ code: 'second-server' });
    });

    it('are refused in a dry run, before that server is removed', async () => {
      const labels = { [STACK_LABEL]: 's' };
      await database({ labels }, 's_db');
      const spec = serviceSpec({ name: 's_new', ...specOf({ ...wish, labels }) });
      await expect(loops.api.tryCreateService({ spec }, CONTEXT)).rejects.toThrow('one replica');
    });

    it('wait if no command was there to refuse them', async () => {
      const home = await database();
      await loops.remove('db');
      await store('new', wish);
      await pass();
      await loops.endAll('new', 'failed');
      await pass();
      expect(where('new')).toEqual(wish === GLOBAL ? [home] : []);
      expect([errors('new'), ...(await doctor())]).toEqual(
        Array(2).fill(expect.stringContaining('is a database')),
      );
    });

    it('run with the label', async () => {
      await database();
      await loops.remove('db');
      await create('new', { ...wish, labels: SHARED });
      expect(where('new')).toHaveLength(3);
    });

    it('get a warning if it is no database', async () => {
      await create('web');
      await loops.remove('web');
      expect(await create('new', wish)).toContain('write a separate copy');
      expect(where('new')).toHaveLength(3);
    });

    it("differ from a cluster's data, to which a sidecar has given a home", async () => {
      await create('side', { mount: POSTGRES, image: 'backup:1', args: ['save'] });
      await create('db', { ...wish, mount: POSTGRES });
      await loops.remove('side');
      await loops.endAll('db', 'failed');
      await pass();
      expect([where('db').length, await doctor()]).toEqual([3, []]);
      for (const nodeId of where('db')) {
        await seeDatabase(nodeId);
      }
      await loops.remove('db');
      await create('renamed', { ...wish, mount: POSTGRES });
      expect([where('renamed').length, await doctor()]).toEqual([3, []]);
    });
  });

  it('may go to a global service that runs only at its home', async () => {
    const home = await database();
    await loops.remove('db');
    await create('db', { ...GLOBAL, constraints: [`node.id==${home}`] });
    expect([where('db'), await doctor()]).toEqual([[home], []]);
    await expect(update('db', GLOBAL)).rejects.toMatchObject({ code: 'second-server' });
  });

  it('may be the seed of members that its stack keeps on other nodes', async () => {
    const labels = { [STACK_LABEL]: 's' };
    await database({ labels, constraints: ['node.id==n1'] }, 's_seed');
    await create('s_member', { labels, replicas: 2, constraints: ['node.id!=n1'] });
    expect([where('s_member').length, await doctor()]).toEqual([2, []]);
  });
});

describe("another image on a database's files", () => {
  it.each([
    [{ image: 'postgres:16' }, { image: 'acme/db:1', args: ['postgres', '-c', 'fsync=on'] }],
    [{ image: 'acme/db:1', args: ['/usr/sbin/mysqld'] }, { image: 'mariadb:11' }],
  ])('is refused if image or command name a server: %j and %j', async (first, second) => {
    await database(first);
    await expect(create('new', second)).rejects.toThrow('is the database of db');
  });

  it('gets a warning if it mounts them where a server would', async () => {
    const home = await database({ mount: POSTGRES, image: 'acme/db:1' });
    const other = { mount: POSTGRES, image: 'acme/other:1' };
    expect(await create('new', other)).toMatch(/both db and new mount it as a server would/);
    expect([where('new'), await doctor()]).toEqual([[home], [expect.stringContaining('as a server would')]]);
    await loops.endAll('db', 'failed');
    await pass();
    expect(where('db')).toEqual([home]);
    await expect(update('new', { mount: POSTGRES, image: 'acme/db:2' })).rejects.toThrow('second server');
  });

  it.each([
    ['a command of its own', { mount: POSTGRES, args: ['wal-g', 'postgres'] }],
    ['another path', {}],
  ])('gets none with %s', async (_, wish) => {
    await database({ mount: POSTGRES, image: 'postgres:16' });
    expect([await create('side', { image: 'backup:1', ...wish }), await doctor()]).toEqual(['', []]);
  });
});
