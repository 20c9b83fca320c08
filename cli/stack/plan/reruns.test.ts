import { expect, it } from 'vitest';
import type { DataCopy } from '../../client/cluster_data.ts';
import { task } from '../../test/objects.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { makePlan } from './plan.ts';

const top = { volumes: { old: {}, new: {} } };
const old = { volumes: ['old:/db'] };
const job = (dependency: string) => ({ deploy: { mode: 'replicated-job' }, depends_on: [dependency] });
const others = { pool: { depends_on: ['db'] }, migrate: job('pool'), seed: job('migrate') };

it.each([
  [old, { volumes: ['new:/db'] }, 'retry'],
  [old, { volumes: ['old:/other'] }, 'retry'],
  [{ tmpfs: '/db' }, { tmpfs: '/db', environment: ['V=2'] }, 'retry'],
  [old, { ...old, environment: ['V=2'] }, 'keep'],
  [{}, { deploy: { labels: { new: 'label' } } }, 'keep'],
])('when the database %j becomes %j, the jobs behind it %s', async (before, after, action) => {
  const cluster = deployed(await wantedOf({ db: before, ...others }, { top }));
  const { steps } = makePlan(await wantedOf({ db: after, ...others }, { top, cluster }), cluster, {
    prune: false,
  });
  expect(steps.map((step) => step.action)).toEqual(['update', 'keep', action, action]);
});

it('warns of a job outside the deploy, and of a service that has run once', async () => {
  const rest = { once: { depends_on: ['db'] }, migrate: job('db') };
  const first = deployed(await wantedOf({ db: old, ...rest }, { top }));
  const cluster = {
    ...first,
    tasks: first.services.map((one) => task(one, 1, one.ID === 's_db' ? 'running' : 'complete')),
  };
  const wanted = await wantedOf({ db: { volumes: ['new:/db'] }, ...rest }, { top, cluster });
  const { warnings } = makePlan(wanted, cluster, { prune: false, spared: new Set(['s_migrate']) });
  expect(warnings.slice(-2)).toEqual([
    expect.stringContaining('`skein service update --force --detach s_once`'),
    expect.stringContaining('`skein service update --force --detach s_migrate`'),
  ]);
});

it.each([
  [['left'], [expect.stringContaining('`skein service update --force --detach s_migrate`')]],
  [['left', 'home'], []],
  [[], []],
])('for a database with the copies %j, the warnings about its job are %j', async (states, expected) => {
  const wanted = await wantedOf({ db: old, migrate: job('db') }, { top });
  const copies = states.map((State) => ({ Name: 's_old', State, Hostname: 'h1' }) as DataCopy);
  const { warnings } = makePlan(wanted, { ...deployed(wanted), copies }, { prune: false });
  expect(warnings.filter((text) => text.includes('s_migrate'))).toEqual(expected);
});
