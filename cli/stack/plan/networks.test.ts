import { expect, it } from 'vitest';
import type { ClusterState } from '../model.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { foundNetworks } from './networks.ts';
import { changesNothing, makePlan, type PlanOptions } from './plan.ts';
import { planJson } from './text.ts';

type Networks = Readonly<Record<string, object>>;

const at = (subnet: string) => ({ ipam: { config: [{ subnet }] } });
const [A, B] = [at('172.29.5.0/24'), at('172.29.6.0/24')];

/** `a` is on all the networks. */
function stackOf(networks: Networks, more: Networks = {}) {
  return wantedOf({ a: { networks: Object.keys(networks) }, b: {}, ...more }, { top: { networks } });
}

async function planOf(cluster: ClusterState, after: Networks, options: Partial<PlanOptions> = {}) {
  const plan = makePlan(await stackOf(after), cluster, { prune: false, ...options });
  const { Objects } = planJson(plan) as { Objects: readonly { Action: string; Name: string }[] };
  const changes = Objects.filter(({ Action }) => Action !== 'keep');
  return { plan, text: changes.map(({ Action, Name }) => `${Action} ${Name}`).join(', ') };
}

it.each([
  [{ x: A }, { y: A }, 'remove s_x, create s_y, replace s_a'],
  [{ x: A }, { y: at('172.29.0.0/16') }, 'remove s_x, create s_y, replace s_a'],
  [{ x: A }, { x: { ...A, internal: true } }, 'remove s_x, create s_x, replace s_a'],
  [{ x: A, y: B }, { x: B, y: A }, 'remove s_x, remove s_y, create s_x, create s_y, replace s_a'],
  [{ x: A }, { y: B }, 'create s_y, update s_a'],
  [{ x: at('fd00:0:0::/64') }, { x: at('fd00::/64') }, ''],
])('changes the networks %j to %j by: %s', async (before, after, expected) => {
  const { plan, text } = await planOf(deployed(await stackOf(before)), after);
  expect([text, plan.problems]).toEqual([expected, []]);
});

it('prunes a network that the file no longer has', async () => {
  const { plan, text } = await planOf(deployed(await stackOf({ x: A })), { y: B }, { prune: true });
  expect([text, changesNothing(plan)]).toEqual(['create s_y, update s_a, remove s_x', false]);
});

it('removes a service outside the deploy from a network only if it may', async () => {
  const old = { networks: ['x'], deploy: { mode: 'replicated-job' } };
  const cluster = deployed(await stackOf({ x: A }, { old }));
  const planFor = async (options: Partial<PlanOptions>) => (await planOf(cluster, { y: A }, options)).plan;
  const spared = new Set(['s_old']);
  for (const options of [{}, { prune: true, spared }]) {
    expect((await planFor(options)).problems).toEqual([expect.stringContaining('`skein service rm s_old`')]);
  }
  for (const options of [{ prune: true }, { prune: true, spared, rollbackTo: 1 }]) {
    expect(await planFor(options)).toMatchObject({ problems: [], removedFirst: [{ ID: 's_old' }] });
  }
});

it.each([
  [{ y: A }, {}, /network s_x has the subnet of s_y/],
  [{ x: { ...A, internal: true } }, {}, /outside this stack, and its setting internal cannot change/],
  [{ y: B, z: B }, {}, /the subnets of s_y and s_z overlap/],
  [
    { x: A },
    { Scope: 'local', Driver: 'bridge' },
    /`skein network rm s_x`. The deploy then makes an overlay/,
  ],
  [
    { s_x: { external: true } },
    { Scope: 'local' },
    /again with `skein network create -d overlay --attachable s_x`/,
  ],
])('refuses %j beside the network %j of another owner', async (after, fields, problem) => {
  const cluster = deployed(await stackOf({ x: A }));
  const networks = cluster.networks.map((one) =>
    one.Name === 's_x' ? { ...one, Labels: {}, ...fields } : one,
  );
  const { plan } = await planOf({ ...cluster, networks }, after);
  expect([plan.problems, plan.displacedNetworks]).toEqual([[expect.stringMatching(problem)], []]);
});

it('the networks of a found stack stay while they exist, and return after a prune', async () => {
  const wanted = await stackOf({ x: { ...A, internal: true } });
  const cluster = deployed(wanted);
  const found = { ...wanted, networks: foundNetworks(cluster) };
  expect(changesNothing(makePlan(found, cluster, { prune: true }))).toBe(true);
  expect(makePlan(found, { ...cluster, networks: [] }, { prune: true })).toMatchObject({
    problems: [],
    networks: expect.arrayContaining([expect.objectContaining({ Name: 's_x', Internal: true })]),
  });
});
