import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RELEASE_FOLDER_LABEL, RELEASE_LABEL } from '../../../shared/api/stack_history.ts';
import { STOPPED_LABEL } from '../../../shared/api/stack_labels.ts';
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Service, ServiceSpec, Task } from '../../client/types.ts';
import { type Asked, FakeDaemon, skein } from '../../test/fake_daemon.ts';
import { dataNames, mountsOf, STACK_LABEL } from '../model.ts';
import { makePlan } from '../plan/plan.ts';
import { requestOf } from '../plan/request.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { LogOrder } from './log_order.ts';
import { obstacleText } from './obstacle.ts';
import { type OneOffWish, oneOffSpec, withDeployedFiles, withoutReplicaVolumes } from './one_off_spec.ts';
import { partOfGoal } from './selection.ts';

describe('the stack that a command means', () => {
  const folder = mkdtempSync(join(tmpdir(), 'skt-daily-'));
  const STACKS: Readonly<Record<string, readonly string[]>> = { shop: ['web', 'db'], db: ['main'] };
  let daemon: FakeDaemon;
  const frame = (line: string) =>
    Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, line.length]), Buffer.from(line)]);
  const at = (second: number, text: string) => `2026-01-01T00:00:0${second}.000000000Z ${text}\n`;
  const services = ({ query }: Asked) => {
    const stack = /namespace=(\w+)/.exec(query.get('filters') ?? '')?.[1] ?? '';
    const json = (STACKS[stack] ?? []).map((key) => ({
      ID: key,
      Spec: { Name: `${stack}_${key}`, TaskTemplate: { ContainerSpec: { Image: 'a', TTY: key === 'db' } } },
    }));
    return { json };
  };
  const typed = (line: string, file = 'compose.yaml') =>
    skein(['stack', ...line.split(' ')], { host: daemon.host, env: { COMPOSE_FILE: join(folder, file) } });

  beforeAll(async () => {
    writeFileSync(join(folder, 'compose.yaml'), `name: shop\nservices: {web: {image: "\${UNSET:?}"}}`);
    writeFileSync(join(folder, 'broken.yaml'), '[');
    daemon = await FakeDaemon.start();
    daemon.answers = {
      'GET /services': services,
      'GET /tasks': { json: [] },
      'GET /configs': {
        json: [{ Spec: { Labels: { [RELEASE_LABEL]: '1', [RELEASE_FOLDER_LABEL]: '/elsewhere' } } }],
      },
      'GET /services/web/logs': { bytes: Buffer.concat([at(3, 'c'), at(1, 'a')].map(frame)) },
      'GET /services/db/logs': { bytes: at(2, 'b') + at(4, 'd') },
      'GET /services/main/logs': { bytes: frame(at(1, 'main')) },
    };
  });
  afterAll(async () => {
    await daemon.stop();
    rmSync(folder, { recursive: true });
  });

  it.each([
    ['logs --raw', 'a\nb\nc\nd\n'],
    ['logs --raw -t web', at(1, 'a') + at(3, 'c')],
    ['logs --raw shop db', 'b\nd\n'],
    ['logs --raw db', 'main\n'],
    ['logs --raw --stack shop db', 'b\nd\n'],
    ['services -q', 'db\nweb\n'],
    ['services -q db', 'main\n'],
  ])('%s prints in order, although a variable of the file is missing', async (line, stdout) => {
    expect(await typed(line)).toEqual({ code: 0, stdout, stderr: '' });
  });

  it.each([
    ['exec db ls', 'no replica of shop_db runs'],
    ['exec --stack db main ls', 'no replica of db_main runs'],
    ['exec shop web', 'name a command to execute in web'],
    ['logs shop wbe', 'stack shop has no service wbe'],
    ['rm', 'stack shop was deployed from /elsewhere'],
    ['run -v /a:/a web', '-v is not supported: the command may run on any node'],
    ['run -P -p 1:1 web', 'give either --service-ports or --publish'],
    ['restart -t 5 web', '-t is not supported: write stop_grace_period'],
    ['start --wait', '--wait is not supported: it waits unless'],
    ['stop ', 'an argument is empty'],
    ['stop other', 'nothing found in stack: other'],
    ['deploy --prune shop web', '--prune works on the whole stack'],
  ])('%s is refused', async (line, reason) => {
    expect((await typed(line)).stderr).toContain(reason);
  });

  it('a command warns of a stack from another folder, unless that is named', async () => {
    expect((await typed('exec web ls')).stderr).toContain('Warning: stack shop was deployed from /elsewhere');
    expect((await typed('exec shop web ls')).stderr).not.toContain('Warning');
  });

  it('a broken file keeps no command from a stack that it names', async () => {
    expect((await typed('exec db main ls', 'broken.yaml')).stderr).toContain('no replica of db_main runs');
    expect((await typed('ps', 'broken.yaml')).stderr).toContain('broken.yaml:1');
  });

  it('without a file, the command asks for the name', async () => {
    expect(await skein(['stack', 'rm', '--project-directory', '/'], { host: daemon.host })).toMatchObject({
      code: 125,
      stderr: expect.stringContaining('name the stack'),
    });
  });
});

it('logs that are too long are sorted in parts, with a warning', async () => {
  const written: string[] = [];
  const out = { write: (text: string | Uint8Array) => written.push(String(text)) > 0, once: () => undefined };
  const order = new LogOrder(
    { sleep: async () => undefined, stderr: out },
    new AbortController().signal,
    300,
  );
  for (const time of ['4', '3', '2', '1']) {
    await order.add({ time, out, data: Buffer.from(time) });
  }
  expect(written).toEqual([expect.stringContaining('too long to sort'), '3', '4', '1', '2']);
});

describe('the job of a one-off command', () => {
  const WISH: OneOffWish = {
    id: 'abc123',
    words: [],
    entrypoint: undefined,
    env: [],
    user: undefined,
    workdir: undefined,
    tty: false,
    stdin: true,
    isDetached: false,
  };
  const specOf = async (web: object, setting = {}) =>
    (await wantedOf({ web }, setting)).services[0] as ServiceSpec;

  it('has nothing by which a client reaches it', async () => {
    const labels = { 'traefik.enable': 'true', 'skein.domain': 'a.test:80' };
    const blueprint = await specOf({
      labels,
      deploy: { labels: { ...labels, 'skein.replicas-max': '3' } },
      ports: ['80:80'],
      hostname: 'web',
      container_name: 'site',
      networks: { default: { aliases: ['www'] } },
    });
    const spec = oneOffSpec(blueprint, WISH, []);
    expect(JSON.stringify(spec)).not.toMatch(/traefik|a\.test|www|site|80|replicas-max|Hostname/);
    expect([spec.Name, spec.Labels?.[STACK_LABEL]]).toEqual(['s_web-run-abc123', 's']);
    expect(spec.TaskTemplate.Networks).toMatchObject([{ Target: 's_default', Aliases: [] }]);
  });

  it.each<[Partial<OneOffWish>, object]>([
    [{}, { Command: ['entry'], Args: ['serve'] }],
    [{ words: ['ls'] }, { Command: ['entry'], Args: ['ls'] }],
    [{ entrypoint: ['sh'] }, { Command: ['sh'], Args: [] }],
    [
      { entrypoint: [], words: ['ls'] },
      { Command: ['ls'], Args: [] },
    ],
    [
      { env: ['A=3'], user: 'me' },
      { Env: ['B=2', 'A=3'], User: 'me' },
    ],
  ])('takes %j as Compose does', async (wish, container) => {
    const blueprint = await specOf({
      entrypoint: 'entry',
      command: 'serve',
      environment: { A: '1', B: '2' },
    });
    expect(oneOffSpec(blueprint, { ...WISH, ...wish }, []).TaskTemplate.ContainerSpec).toMatchObject(
      container,
    );
  });

  it('runs beside the first of several replicas with data, also while they are stopped', async () => {
    const task = (Slot: number) =>
      ({
        Slot,
        NodeID: `n${Slot}`,
        Status: { State: 'shutdown', ContainerStatus: { ContainerID: 'c' } },
      }) as Task;
    const constraints = async (replicas: number) =>
      oneOffSpec(await specOf({ volumes: ['/srv/a:/a'], deploy: { replicas } }), WISH, [task(2), task(1)])
        .TaskTemplate.Placement?.Constraints;
    expect([await constraints(2), await constraints(1)]).toEqual([['node.id==n1'], []]);
  });

  it('names the home that it waits for, and advises no update of itself', async () => {
    const spec = oneOffSpec(await specOf({ volumes: ['/srv/a:/a'] }), WISH, []);
    const copies = [{ Name: '/srv/a', State: 'home', Hostname: 'h3', NodeState: 'down' }] as DataCopy[];
    const task = { Status: { State: 'pending', Err: `update ${spec.Name}` } } as Task;
    const text = obstacleText(spec, { ...task, WaitsForData: true }, copies);
    expect(text).toContain('/srv/a is on h3 (down)');
    expect(text).not.toContain(spec.Name);
    expect(obstacleText(spec, task, copies)).toBe(task.Status.Err);
  });

  it('ships no new files into a folder that a service writes', async () => {
    const withPage = (text: string) =>
      specOf({ volumes: ['./site:/site'] }, { files: { 'site/page': text } });
    const [old, next] = [await withPage('old'), await withPage('new')];
    const spec = withDeployedFiles(next, [old]);
    expect(dataNames(next, 'config')).not.toEqual(dataNames(old, 'config'));
    expect([mountsOf(spec), dataNames(spec, 'config')]).toEqual([mountsOf(old), dataNames(old, 'config')]);
  });

  it('leaves no volume without a name behind for a service that is not deployed', async () => {
    const blueprint = await specOf({ volumes: ['/cache', '/srv/a:/a'] }, { volumes: ['/data'] });
    const sources = mountsOf(withoutReplicaVolumes(blueprint, 's', 'web')).flatMap(
      ({ Source }) => Source ?? [],
    );
    expect(sources).toEqual(['/srv/a']);
  });
});

describe('a deploy of one service', () => {
  const project = (version: string) =>
    wantedOf(
      {
        web: { environment: { V: version }, depends_on: ['db'] },
        db: { environment: { V: version }, secrets: ['key'] },
      },
      { top: { secrets: { key: { file: 'key' } } }, files: { key: version } },
    );
  const planOf = async (cluster: ReturnType<typeof deployed>) => {
    const goal = partOfGoal(
      { wanted: await project('2'), cause: 'deploy', prune: false },
      new Set(['web']),
      cluster,
    );
    return makePlan(goal.wanted, cluster, goal);
  };

  it('changes nothing else, and its release has the others as they run', async () => {
    const plan = await planOf(deployed(await project('1')));
    expect(plan.steps.map(({ action, spec }) => `${action} ${spec.Name}`)).toEqual(['update s_web']);
    expect([plan.payloads, plan.warnings, plan.problems]).toEqual([[], [], []]);
    expect(plan.release.services.map(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Env)).toEqual([
      ['V=2'],
      ['V=1'],
    ]);
  });

  it('is refused if the service would wait for ever', async () => {
    const { problems } = await planOf({ ...deployed(await project('1')), services: [] });
    expect(problems).toEqual(['s_web depends on db, which is not deployed: leave out --no-deps']);
  });
});

it.each([
  ['complete', {}, 'update', 0],
  ['failed', {}, 'retry', 1],
  ['complete', { volumes: ['/srv/new:/data'] }, 'retry', 1],
])(
  'a deploy starts a stopped stack whose job is %s and whose database gets %j',
  async (State, change, action, ForceUpdate) => {
    const project = (db: object) =>
      wantedOf({
        db: { volumes: ['/srv/old:/data'], ...db },
        migrate: { deploy: { mode: 'replicated-job' }, depends_on: ['db'] },
      });
    const cluster = deployed(await project({}));
    const services = cluster.services.map(({ Spec, ...rest }) => ({
      ...rest,
      Spec: { ...Spec, Labels: { ...Spec.Labels, [STOPPED_LABEL]: 'true' } },
      JobStatus: { Runs: [{ State }] },
    })) as unknown as Service[];
    const copies = [{ Name: '/srv/old', State: 'home' }] as DataCopy[];
    const [db, job] = makePlan(
      await project(change),
      { ...cluster, services, copies },
      { prune: false },
    ).steps;
    expect(db?.changes).toContain('State: stopped -> started');
    expect([job?.action, job && requestOf(job, new Map()).TaskTemplate.ForceUpdate]).toEqual([
      action,
      ForceUpdate,
    ]);
  },
);
