import { expect, it } from 'vitest';
import type { ServiceSpec } from '../../client/types.ts';
import { task } from '../../test/objects.ts';
import type { ClusterState } from '../model.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { gapsOf } from './gaps.ts';
import { changesNothing, makePlan, type PlanOptions } from './plan.ts';

const site = { labels: { 'skein.domain': 'a.test' } };
const config = (update_config: object) => ({ deploy: { update_config } });
const files = { 'site.conf': 'text' };

/** The plan for a changed variable. @param states of the tasks that the service has */
async function updateOf(a: object, states = ['running'], options: Partial<PlanOptions> = {}) {
  const first = deployed(await wantedOf({ a }, { files }));
  const tasks = first.services.flatMap((one) => states.map((state) => task(one, 1, state)));
  const cluster = { ...first, tasks };
  const wanted = await wantedOf({ a: { ...a, environment: ['V=2'] } }, { files, cluster });
  return makePlan(wanted, cluster, { prune: false, ...options });
}

function settings({ UpdateConfig }: Partial<ServiceSpec> = {}): string {
  return `${UpdateConfig?.Order ?? 'stop-first'} ${UpdateConfig?.FailureAction ?? 'pause'}`;
}

it.each([
  [site, 'start-first rollback', undefined],
  [{ ...site, ...config({ delay: '1s' }) }, 'start-first rollback', undefined],
  [{ ...site, volumes: ['./site.conf:/site.conf'] }, 'start-first rollback', undefined],
  [{ ...site, ...config({ failure_action: 'pause' }) }, 'start-first pause', undefined],
  [{ ...site, ...config({ order: 'stop-first' }) }, 'stop-first rollback', /updated stop-first$/],
  [{ ...site, volumes: ['/data'] }, 'stop-first pause', /its data/],
  [{ ...site, volumes: ['/data'], ...config({ order: 'start-first' }) }, 'start-first pause', /its data/],
  [{ ...site, ports: [{ target: 80, published: '81', mode: 'host' }] }, 'stop-first rollback', /its ports/],
  [{ network_mode: 'host' }, 'stop-first rollback', /its ports/],
  [{}, 'stop-first rollback', /`order: start-first`/],
  [{ scale: 2 }, 'stop-first rollback', undefined],
  [{ scale: 2, ...config({ parallelism: 2 }) }, 'stop-first rollback', /stop-first/],
  [{ deploy: { mode: 'replicated-job' } }, 'stop-first pause', undefined],
])('updates %j by %s, with the gap %s', async (a, expected, gap) => {
  const plan = await updateOf(a);
  expect(settings(plan.steps[0]?.spec)).toBe(expected);
  expect(plan.steps[0]?.changes).toEqual(['Env: +V']);
  expect(gapsOf(plan)).toEqual(gap === undefined ? [] : [expect.stringMatching(gap)]);
});

it.each([
  ['a service that is down', ['failed'], {}],
  ['a service that has completed', ['complete'], {}],
  ['a rollback', ['running'], { rollbackTo: 1 }],
])('does not return to the last spec in %s', async (_, states, options) => {
  expect(settings((await updateOf(site, states, options)).steps[0]?.spec)).toBe('start-first pause');
});

it.each([
  [site, undefined],
  [{}, undefined],
  [
    { ...site, ...config({ monitor: '1s' }) },
    { Parallelism: 1, Monitor: 1e9, FailureAction: 'pause', Order: 'stop-first' },
  ],
])('gives %j of an earlier release the defaults only with its next change', async (a, UpdateConfig) => {
  const wanted = await wantedOf({ a });
  const services = wanted.services.map((spec) => ({
    ID: spec.Name,
    Version: { Index: 1 },
    Spec: { ...spec, Mode: { Replicated: { Replicas: 1 } }, ...(UpdateConfig && { UpdateConfig }) },
  }));
  const cluster: ClusterState = { ...deployed(wanted), services };
  expect(changesNothing(makePlan(wanted, cluster, { prune: false }))).toBe(true);
  const { steps } = makePlan(await wantedOf({ a: { ...a, user: 'new' } }), cluster, { prune: false });
  expect(steps).toMatchObject([{ changes: ['User'], spec: { UpdateConfig: { FailureAction: 'rollback' } } }]);
});

it('names a port that moves as a gap, and no gap for a domain that moves', async () => {
  const cluster = deployed(await wantedOf({ a: { deploy: site }, old: { ports: ['81:80'] } }));
  const wanted = await wantedOf({ a: {}, b: { ...site, ports: ['81:80'] } });
  expect(gapsOf(makePlan(wanted, cluster, { prune: true }))).toEqual([
    'port 81/tcp moves from s_old, and is down until s_b is ready',
  ]);
});

it('updates a service whose network another one uses stop-first, and names both gaps', async () => {
  const guest = { network_mode: 'service:vpn' };
  const cluster = deployed(await wantedOf({ vpn: site, guest }));
  const plan = makePlan(await wantedOf({ vpn: { ...site, user: 'new' }, guest }, { cluster }), cluster, {
    prune: false,
  });
  expect(settings(plan.steps[0]?.spec)).toBe('stop-first rollback');
  expect(gapsOf(plan)).toEqual([
    expect.stringMatching(/^s_vpn /),
    expect.stringMatching(/^s_guest is down with s_vpn/),
  ]);
});

it('names the gap between a renamed service with data and its successor', async () => {
  const db = { volumes: ['/srv/db:/db'] };
  const cluster = deployed(await wantedOf({ db }));
  expect(gapsOf(makePlan(await wantedOf({ pg: db }), cluster, { prune: true }))).toEqual([
    's_db ends before s_pg is ready, because two tasks must not write its data',
  ]);
});
