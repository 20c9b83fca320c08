import { describe, expect, it } from 'vitest';
import type { DataCopy } from '../../client/cluster_data.ts';
import type { SwarmNode, Task } from '../../client/types.ts';
import { type ClusterState, mountsOf, ofSlot, STACK_LABEL } from '../model.ts';
import { deployed, EMPTY, wantedOf } from '../test/project_bed.ts';
import { changesNothing, makePlan } from './plan.ts';

const DB = ['/db'];
const top = { volumes: { data: {} } };

async function planOf(db: object, volumes: readonly string[] | undefined, cluster = EMPTY) {
  const plan = makePlan(await wantedOf({ db }, { top, volumes, cluster }), cluster, { prune: false });
  const { spec } = plan.steps[0] ?? expect.fail('no step');
  return { ...plan, spec, hostname: spec.TaskTemplate.ContainerSpec.Hostname };
}

/** As 1.1.0 has stored it, with a task that runs on a node with these features. */
async function ofEarlierRelease(db: object, features: readonly string[]): Promise<ClusterState> {
  const wanted = await wantedOf({ db }, { top });
  const Plugins = features.map((Name) => ({ Type: 'Feature', Name }));
  const Status = { State: 'running', ContainerStatus: { ContainerID: '0123456789abcdef' } };
  return {
    ...deployed(wanted),
    services: wanted.services.map((Spec) => ({
      ID: 'db',
      Version: { Index: 1 },
      Spec: { ...Spec, Mode: { Replicated: { Replicas: 1 } } },
    })),
    nodes: [{ ID: 'n', Description: { Hostname: 'h2', Engine: { Plugins } } } as unknown as SwarmNode],
    tasks: [{ ServiceID: 'db', NodeID: 'n', Slot: 1, DesiredState: 'running', Status } as Task],
  };
}

describe("an image's volume", () => {
  it.each([
    [[], ['/db']],
    [['data:/db/below'], ['/db/below', '/db']],
    [['data:/db/'], ['/db']],
  ])('gets a volume beside the mounts %j', async (volumes, targets) => {
    const { spec } = await planOf({ volumes }, DB);
    expect(mountsOf(spec).map(({ Target }) => Target)).toEqual(targets);
  });

  it('gets a volume below a named one, and no advice for caches, because it has a home already', async () => {
    const { spec, warnings } = await planOf({ volumes: ['data:/db'] }, ['/db/data']);
    expect(mountsOf(spec)[1]?.Source).toMatch(/^s_db-db-data-\w{6}-\{\{\.Task\.Slot\}\}$/);
    expect(warnings).toEqual([]);
  });

  it('gives a home to a service without one, and the plan names the label against that', async () => {
    expect((await planOf({}, DB)).warnings).toEqual([
      expect.stringMatching(/s_db gets a home.*\/db.*skein\.wait-for-data=false/),
    ]);
    expect((await planOf({ labels: ['skein.wait-for-data=false'] }, DB)).warnings).toEqual([]);
  });

  it('is shown on the nodes of all replicas', async () => {
    const source = mountsOf((await planOf({ scale: 3 }, DB)).spec)[0]?.Source ?? '';
    const copies = ['h1', 'h2', 'h1'].map(
      (Hostname, index) =>
        ({
          Name: ofSlot(source, index + 1),
          Hostname,
          State: 'home',
          NodeState: 'active',
          Users: ['s_db'] as readonly string[],
        }) as DataCopy,
    );
    expect((await planOf({ scale: 3 }, DB, { ...EMPTY, copies })).data).toMatchObject([
      { where: 'on h1, h2' },
    ]);
  });

  it('is not made for a job', async () => {
    expect(mountsOf((await planOf({ deploy: { mode: 'replicated-job' } }, DB)).spec)).toEqual([]);
  });

  it('stays until the image is known to lack it', async () => {
    const cluster = deployed(await wantedOf({ db: {} }, { top, volumes: DB }));
    expect(changesNothing(await planOf({}, DB, cluster))).toBe(true);
    expect(changesNothing(await planOf({}, undefined, cluster))).toBe(true);
    expect(changesNothing(await planOf({ volumes: DB }, DB, cluster))).toBe(true);
    expect(mountsOf((await planOf({}, [], cluster)).spec)).toEqual([]);
  });

  it('restarts no stored task by itself', async () => {
    expect(changesNothing(await planOf({}, DB, await ofEarlierRelease({}, [])))).toBe(true);
  });

  it('stops a deploy that a node of 1.1.0 would delete it for', async () => {
    const problems = async (features: readonly string[]) =>
      (await planOf({ command: 'new' }, DB, await ofEarlierRelease({}, features))).problems;
    expect(await problems([])).toEqual([expect.stringMatching(/data in \/db .* upgrade h2 first/)]);
    expect(await problems(['stack-data'])).toEqual([]);
  });
});

describe('a task of docker stack deploy', () => {
  async function ofDocker(features = ['stack-data']): Promise<ClusterState> {
    const cluster = await ofEarlierRelease({}, features);
    const services = cluster.services.map((service) => ({
      ...service,
      Spec: { ...service.Spec, Labels: { [STACK_LABEL]: 's' } },
    }));
    return { ...cluster, services };
  }

  it.each([{ command: 'new' }, { deploy: { mode: 'global' } }])(
    "is not replaced for %j while its image's volume would end with it",
    async (db) => {
      expect((await planOf(db, DB, await ofDocker())).problems).toEqual([
        expect.stringMatching(/data in \/db .*`skein service update --label-add skein.compose=true s_db`/),
      ]);
    },
  );

  it('needs a node that can keep the volume', async () => {
    expect((await planOf({ command: 'new' }, DB, await ofDocker([]))).problems).toEqual([
      expect.stringContaining('upgrade h2 first'),
      expect.stringContaining('--label-add'),
    ]);
  });

  it('gets a warning if the image cannot be read', async () => {
    expect(await planOf({ command: 'new' }, undefined, await ofDocker())).toMatchObject({
      problems: [],
      warnings: [expect.stringMatching(/cannot be read.*--label-add/)],
    });
  });

  it.each([
    ['it runs on', {}, DB],
    ['its image has no volume', { command: 'new' }, []],
    ['it is a cache', { command: 'new', labels: ['skein.wait-for-data=false'] }, DB],
  ])('is taken over if %s', async (_, db, volumes) => {
    expect((await planOf(db, volumes, await ofDocker())).problems).toEqual([]);
  });
});

describe('a replica that has never been healthy', () => {
  const db = { volumes: ['data:/db'] };

  async function warnings(before: object, change: object, State = 'starting') {
    const cluster = await ofEarlierRelease(before, ['stack-data']);
    const tasks = cluster.tasks.map((task) => ({ ...task, Status: { ...task.Status, State } }));
    return (await planOf({ ...before, ...change }, [], { ...cluster, tasks })).warnings;
  }

  it('is named before a deploy replaces it', async () => {
    expect(await warnings(db, { command: 'new' })).toEqual([
      expect.stringMatching(/s_db\.1 has not been healthy yet.*first import/),
    ]);
  });

  it('is not named if it stays, has no data, or has become healthy', async () => {
    expect(await warnings(db, { deploy: { labels: ['a=b'] } })).toEqual([]);
    expect(await warnings({}, { command: 'new' })).toEqual([]);
    expect(await warnings(db, { command: 'new' }, 'running')).toEqual([]);
  });
});

describe('the hostname', () => {
  const db = { volumes: ['data:/db'] };

  it.each([
    [db, 's-db-{{.Task.Slot}}'],
    [{ ...db, hostname: 'own' }, 'own'],
    [{ ...db, scale: 2 }, undefined],
    [{ volumes: ['data:/db:ro'] }, undefined],
    [{}, undefined],
  ])('of %j is %s', async (service, hostname) => {
    expect((await planOf(service, [])).hostname).toBe(hostname);
  });

  it.each([
    [db, [], 's-db-{{.Task.Slot}}'],
    [{}, DB, 's-db-{{.Task.Slot}}'],
    [{ ...db, hostname: 'own' }, [], undefined],
  ])('of %j with %j is %s in a release without data', async (service, volumes, hostname) => {
    const { spec } = await planOf(service, volumes);
    const services = [{ ID: 'db', Version: { Index: 1 }, Spec: spec }];
    expect((await planOf({}, [], { ...EMPTY, services })).hostname).toBe(hostname);
  });

  it('of a stored replica stays', async () => {
    const cluster = await ofEarlierRelease(db, []);
    expect(changesNothing(await planOf(db, [], cluster))).toBe(true);
    const { spec, hostname } = await planOf({ ...db, command: 'new' }, [], cluster);
    expect(spec.Labels).toMatchObject({ 'skein.stack.hostname.1': '0123456789ab' });
    const services = [{ ID: 'db', Version: { Index: 2 }, Spec: spec }];
    const later = await planOf({ ...db, scale: 2 }, [], { ...cluster, services });
    expect([later.hostname, later.spec.Labels]).toEqual([hostname, spec.Labels]);
    const bare = await planOf({}, [], { ...cluster, services });
    expect([bare.hostname, bare.spec.Labels]).toMatchObject([hostname, spec.Labels]);
  });
});
