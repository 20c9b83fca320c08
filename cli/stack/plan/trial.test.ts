import { expect, it } from 'vitest';
import { ApiError, type Client } from '../../client/client.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { makePlan } from './plan.ts';
import { tryPlan } from './trial.ts';

const top = { volumes: { data: {} } };
const on = (node: string, labels = {}) => ({
  volumes: ['data:/data'],
  deploy: { labels, placement: { constraints: [`node.hostname==${node}`] } },
});

/** A leader that has the home of s_db on h1. */
const api = {
  async post(_path: string, { body }: { readonly body: ServiceSpec }) {
    if (body.Name === 's_db' && !body.TaskTemplate.Placement?.Constraints?.includes('node.hostname==h1')) {
      throw new ApiError(400, 'the constraints exclude h1');
    }
    return { Warnings: [], Waiting: 0, Obstacle: '' };
  },
} as unknown as Client;

async function problemsOf(services: Readonly<Record<string, object>>, prune: boolean) {
  const cluster = deployed(await wantedOf({ db: on('h1') }, { top }));
  const plan = makePlan(await wantedOf(services, { top, cluster }), cluster, { prune });
  return (await tryPlan(api, plan, cluster)).problems;
}

it.each([true, false])('refuses a renamed service away from its home, with prune %s', async (prune) => {
  expect(await problemsOf({ new: on('h2') }, prune)).toEqual(['s_new: the constraints exclude h1']);
});

it.each([
  ['beside the first one in the file', { db: on('h1'), second: on('h2') }],
  ['that has the label for it', { second: on('h2', { 'skein.shared-writes': 'true' }) }],
])('accepts a further member of a cluster %s', async (_, services) => {
  expect(await problemsOf(services, false)).toEqual([]);
});

it.each([
  ['drops the old service', { new: {} }, ['certain', 'as a successor']],
  ['still has the old service', { db: on('h1'), new: {} }, ['certain']],
])('takes the left data from the leader, for a file that %s', async (_, services, leftData) => {
  const LeftData = [
    { Text: 'certain', Replaced: '' },
    { Text: 'as a successor', Replaced: 's_db' },
  ];
  const leader = { post: async () => ({ Warnings: ['certain'], Waiting: 0, Obstacle: '', LeftData }) };
  const cluster = deployed(await wantedOf({ db: on('h1') }, { top }));
  const plan = makePlan(await wantedOf(services, { top, cluster }), cluster, { prune: true });
  expect(await tryPlan(leader as unknown as Client, plan, cluster)).toMatchObject({ leftData, warnings: [] });
});
