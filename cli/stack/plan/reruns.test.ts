import { describe, expect, it } from 'vitest';
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Service } from '../../client/types.ts';
import { task } from '../../test/objects.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { makePlan, type Plan } from './plan.ts';

const top = { volumes: { old: {}, new: {} } };
const old = { volumes: ['old:/db'] };
const job = (dependency: string) => ({ deploy: { mode: 'replicated-job' }, depends_on: [dependency] });
const others = { pool: { depends_on: ['db'] }, migrate: job('pool'), seed: job('migrate') };
const day = (number: number) => `2026-01-0${number}T00:00:00Z`;
const copy = (State: string, BeganAt?: string) =>
  ({ Name: 's_old', State, Hostname: 'h1', ...(BeganAt && { BeganAt }) }) as DataCopy;

it.each([
  [old, { volumes: ['new:/db'] }, 'retry'],
  [old, { volumes: ['old:/other'] }, 'retry'],
  [{ tmpfs: '/db' }, { tmpfs: '/db', environment: ['V=2'] }, 'retry'],
  [{ network_mode: 'host' }, { network_mode: 'host', environment: ['V=2'] }, 'retry'],
  [old, { ...old, environment: ['V=2'] }, 'keep'],
  [{}, { deploy: { labels: { new: 'label' } } }, 'keep'],
])('when the database %j becomes %j, the jobs behind it %s', async (before, after, action) => {
  const cluster = { ...deployed(await wantedOf({ db: before, ...others }, { top })), copies: [copy('home')] };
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

describe('a job that completed on the second day', () => {
  async function plan(services: Record<string, object>, copies: DataCopy[], options = {}, change = {}) {
    const first = deployed(await wantedOf(services, { top }));
    const JobStatus = { Runs: [{ State: 'complete', EndedAt: day(2) }] };
    const stored = first.services.map((one) => ({ ...one, JobStatus })) as unknown as Service[];
    const wanted = await wantedOf({ ...services, ...change }, { top });
    return makePlan(wanted, { ...first, services: stored, copies }, { prune: false, ...options });
  }
  const retried = ({ steps }: Plan) =>
    steps.filter(({ action }) => action === 'retry').map(({ spec }) => spec.Name);

  it.each([
    [[copy('home', day(3))], ['s_migrate', 's_seed']],
    [
      [copy('left', day(1)), copy('planned', day(3))],
      ['s_migrate', 's_seed'],
    ],
    [[copy('home', day(1)), copy('left', day(3))], []],
    [[copy('home')], []],
    [[copy('shared', day(3))], []],
  ])('behind a database with the copies %j runs again in %j', async (copies, jobs) => {
    expect(retried(await plan({ db: old, ...others }, copies))).toEqual(jobs);
  });

  it.each([
    [[], ['s_migrate']],
    [[copy('left', day(1))], ['s_migrate']],
    [[copy('home', day(1))], []],
  ])('and a deploy that starts the database with the copies %j run %j', async (copies, jobs) => {
    const change = { db: { ...old, environment: ['V=2'] } };
    expect(retried(await plan({ db: old, migrate: job('db') }, copies, {}, change))).toEqual(jobs);
  });

  it('runs again if the file that it writes itself is new', async () => {
    const migrate = { ...old, deploy: { mode: 'replicated-job' } };
    const services = { migrate, app: { ...old, depends_on: ['migrate'] } };
    expect(retried(await plan(services, [copy('home', day(3))]))).toEqual(['s_migrate']);
    expect(retried(await plan(services, [copy('home', day(1))]))).toEqual([]);
  });

  it('sees the new data of a service outside the deploy, and is named if it is outside itself', async () => {
    const sparing = (name: string) =>
      plan({ db: old, migrate: job('db') }, [copy('home', day(3))], { spared: new Set([name]) });
    expect(retried(await sparing('s_db'))).toEqual(['s_migrate']);
    expect((await sparing('s_migrate')).warnings.join()).toContain('the data of s_db is newer');
  });
});
