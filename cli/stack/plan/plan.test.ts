import { expect, it } from 'vitest';
import type { Service, Task } from '../../client/types.ts';
import { service, task } from '../../test/objects.ts';
import { requestOf } from './request.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { handovers } from './handovers.ts';
import { changesNothing, makePlan } from './plan.ts';
import { planJson, planLines, planSummary } from './text.ts';

type Services = Readonly<Record<string, object>>;

async function planOf(before: Services, after: Services, prune = false) {
  const first = await wantedOf(before);
  const cluster = deployed(first);
  return makePlan(await wantedOf(after, { cluster }), cluster, { prune, lastSpecs: first.services });
}

it('names what changes, and shows no value that a variable may have given', async () => {
  const a = (word: string) => ({
    environment: { KEY: word },
    command: word,
    labels: { l: word },
    healthcheck: { test: word },
    logging: { options: { tag: word } },
  });
  const plan = await planOf({ a: a('hush1') }, { a: a('hush2'), b: a('hush3') });
  expect(planLines(plan, 80)).toContain('      Env: ~KEY');
  expect(planSummary(plan)).toBe('update a (Args, Labels, Env, Healthcheck, LogDriver); create b');
  expect(JSON.stringify([planLines(plan, 80), planJson(plan)])).not.toContain('hush');
});

it.each([{ labels: { l: '' } }, { stop_grace_period: '0s' }, { scale: 0 }, { command: [''] }])(
  'sees %j come and go',
  async (a) => {
    const plans = [
      await planOf({ a: {} }, { a }),
      await planOf({ a }, { a: {} }),
      await planOf({ a }, { a }),
    ];
    expect(plans.map(changesNothing)).toEqual([false, false, true]);
  },
);

it("keeps the autoscaler's number of replicas", async () => {
  const a = (replicas: number) => ({ deploy: { replicas, labels: { 'skein.replicas-max': '9' } } });
  expect(changesNothing(await planOf({ a: a(7) }, { a: a(2) }))).toBe(true);
});

it('says that it keeps a scale which the file does not give', async () => {
  const cluster = deployed(await wantedOf({ a: { scale: 3 } }));
  const plan = makePlan(await wantedOf({ a: {} }), cluster, { prune: false });
  expect([changesNothing(plan), plan.warnings]).toEqual([
    true,
    [expect.stringContaining('keeps its 3 replicas')],
  ]);
  expect((await planOf({ a: { scale: 3 } }, { a: {} })).warnings).toEqual([]);
});

it.each([
  ['/modules', 'a:2', 1],
  ['/modules', 'a:1', 0],
  ['./modules:/modules', 'a:2', 0],
])('with the volume %s and the image %s, warns of hidden files %i times', async (volume, Image, count) => {
  const wanted = await wantedOf({ a: { volumes: [volume] } });
  const services = wanted.services.map(({ TaskTemplate: task, ...spec }) => ({
    ...spec,
    TaskTemplate: { ...task, ContainerSpec: { ...task.ContainerSpec, Image } },
  }));
  const { warnings } = makePlan({ ...wanted, services }, deployed(wanted), { prune: false });
  expect(warnings).toEqual(
    Array(count).fill(expect.stringContaining("/modules, which hides the new image's")),
  );
});

it.each(['/data', '/new'])('removes a renamed service before its successor writes %s', async (target) => {
  const [a, b] = [{ volumes: ['./data:/data'] }, { volumes: [`./data:${target}`] }];
  expect(await planOf({ a, c: {} }, { b }, true)).toMatchObject({
    problems: [],
    removedFirst: [{ ID: 's_a' }],
    removedLast: [{ ID: 's_c' }],
  });
});

it('leaves the service of a profile that is not named, and keeps it in the release', async () => {
  const cluster = deployed(await wantedOf({ a: {}, tool: { ports: ['81:80'] } }));
  const planFor = async (a: object) =>
    makePlan(await wantedOf({ a }, { cluster }), cluster, { prune: true, spared: new Set(['s_tool']) });
  const plan = await planFor({});
  expect([changesNothing(plan), plan.warnings]).toEqual([true, []]);
  expect(plan.release.services.map(({ Name }) => Name)).toEqual(['s_a', 's_tool']);
  expect((await planFor({ ports: ['81:80'] })).problems).toEqual([
    expect.stringContaining('deploy that too, or remove it with `skein service rm s_tool`'),
  ]);
});

it('frees only the ports that move, also in a swap and against the order of the start', async () => {
  const ports = (...numbers: readonly number[]) => ({ ports: numbers.map((one) => `${one}:80`) });
  const plan = await planOf(
    { a: ports(81, 83), b: ports(82), c: ports(84) },
    { a: ports(82), b: { ...ports(81), depends_on: ['a'] }, c: {} },
  );
  expect(plan.problems).toEqual([]);
  expect(handovers(plan.steps).map(({ ID, Spec }) => [ID, Spec.EndpointSpec?.Ports])).toMatchObject([
    ['s_a', [{ PublishedPort: 83 }]],
    ['s_b', []],
  ]);
  expect((await planOf({ a: {} }, { a: ports(81), b: ports(81) })).problems).toHaveLength(1);
});

const at = (domain: string) => ({ labels: { 'skein.domain': domain } });

it('changes only the service for a new domain, wherever its label stands', async () => {
  const plan = await planOf({ a: at('a.test') }, { a: at('b.test:80') });
  expect(plan.steps[0]?.changes).toEqual(['Domains: -a.test, +b.test:80']);
  expect(planJson(plan)).toMatchObject({ Addresses: [{ URL: 'https://b.test', Service: 's_a' }] });
  expect(changesNothing(await planOf({ a: at('a.test') }, { a: { deploy: at('a.test') } }))).toBe(true);
});

it.each([
  [{ a: at('a_b.test') }, /compose\.yaml.*invalid domain "a_b\.test"/],
  [{ a: { ...at('a.test'), deploy: at('b.test') } }, /differs from the one under deploy\.labels/],
  [{ a: at('a.test'), b: at('A.test:80') }, /s_a and s_b have the domain a\.test/],
  [{ b: at('a.test') }, /s_b needs the domain a\.test, which s_a still uses/],
  [{ a: at('a.test'), b: { ports: ['443:443'] } }, /take them out of the ports of s_b/],
])('refuses the domains of %j', async (after, problem) => {
  expect((await planOf({ a: at('a.test') }, after)).problems).toEqual([expect.stringMatching(problem)]);
});

it('frees only the domains that move, also in a swap', async () => {
  const { steps } = await planOf(
    { a: at('a.test,old.test'), b: at('b.test'), c: at('c.test') },
    { a: at('b.test'), b: at('a.test'), c: {} },
  );
  expect(handovers(steps).map(({ ID, Spec }) => [ID, Spec.Labels?.['skein.domain']])).toEqual([
    ['s_a', 'old.test'],
    ['s_b', undefined],
  ]);
});

it('replaces a proxy of the stack by domains in one deploy, and goes back', async () => {
  const [proxy, a] = [{ ports: ['80:80'] }, at('a.test')];
  expect((await planOf({ proxy }, { a }, true)).removedFirst).toMatchObject([{ ID: 's_proxy' }]);
  expect(handovers((await planOf({ proxy }, { a, proxy: {} })).steps)).toMatchObject([{ ID: 's_proxy' }]);
  expect((await planOf({ a }, { proxy }, true)).removedFirst).toMatchObject([{ ID: 's_a' }]);
  expect(handovers((await planOf({ a }, { a: {}, proxy })).steps)).toMatchObject([{ ID: 's_a' }]);
});

it('widens only the port that the file widens', async () => {
  const { steps } = await planOf(
    { a: { ports: ['127.0.0.1:81:81', '127.0.0.1:82:82'] } },
    { a: { ports: ['81:81', '127.0.0.1:82:82'] } },
  );
  expect(steps.flatMap((step) => requestOf(step, new Map()).EndpointSpec?.Ports)).toMatchObject([
    { Name: '@0.0.0.0' },
    { Name: '@127.0.0.1' },
  ]);
});

const base = service('web');
const web: Service = { ...base, Spec: { ...base.Spec, Mode: { Replicated: { Replicas: 1 } } } };
const inState = (State: string, Err = ''): Task => ({ ...task(web, 1, 'running'), Status: { State, Err } });
const crash = inState('failed', 'exit (1)');

it.each([
  ['keep', 'paused', [crash]],
  ['resume', 'paused', [crash, inState('running')]],
  ['retry', '', [crash]],
  ['keep', '', [crash, inState('running')]],
])('chooses to %s an unchanged service after a crash, with the update "%s"', async (action, State, tasks) => {
  const wanted = await wantedOf({ a: {} });
  const cluster = deployed(wanted);
  const services = cluster.services.map((one) => ({ ...one, ID: web.ID, UpdateStatus: { State } }));
  expect(makePlan(wanted, { ...cluster, services, tasks }, { prune: false }).steps).toMatchObject([
    { action },
  ]);
});
