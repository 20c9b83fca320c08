// The rules of domains in a stack: their translation, their secrets and configs, and what the plan says.
import { expect, it } from 'vitest';
import { dataNames } from '../model.ts';
import { deployed, wantedOf } from '../test/project_bed.ts';
import { gapsOf } from './gaps.ts';
import { handovers } from './handovers.ts';
import { makePlan } from './plan.ts';
import { replacesTasks } from './step.ts';
import { planLines } from './text.ts';

type Services = Record<string, object>;

const at = (domain: string, rules: Record<string, string> = {}) => ({
  labels: {
    'skein.domain': domain,
    ...Object.fromEntries(Object.entries(rules).map(([name, value]) => [`skein.domain.${name}`, value])),
  },
});
const withUsers = (users: string) => ({
  files: { users },
  top: { secrets: { users: { file: './users' } }, configs: { sorry: { content: '<p>Soon' } } },
});

async function planOf(before: Services, after: Services, users = 'ann:x') {
  const cluster = deployed(await wantedOf(before, withUsers('ann:x')));
  return makePlan(await wantedOf(after, { ...withUsers(users), cluster }), cluster, { prune: true });
}

it('a login and a page are sent, belong to the release, and reach no container', async () => {
  const plan = await planOf({}, { a: at('a.test', { login: 'users', page: 'sorry' }) });
  const [spec = expect.fail()] = plan.release.services;
  expect(plan.problems).toEqual([]);
  expect([...dataNames(spec, 'secret'), ...dataNames(spec, 'config')].sort()).toEqual(
    plan.payloads.map(({ name }) => name).sort(),
  );
  expect(JSON.stringify(spec.TaskTemplate)).not.toMatch(/users|sorry|skein\.domain/);
  expect(planLines(plan, 200).join()).toContain('https://a.test, rules: login, page');
});

it('changed rules and changed users replace no task, and the plan shows no value', async () => {
  const after = at('a.test', { login: 'users', 'header.X-Key': 'hunter2' });
  const { steps } = await planOf(
    { a: at('a.test', { login: 'users', sticky: 'true' }) },
    { a: after },
    'bob:y',
  );
  expect(steps.map(({ changes }) => changes)).toEqual([['DomainRules: -sticky, ~login, +header.X-Key']]);
  expect(steps.some(replacesTasks)).toBe(false);
});

it('says when a domain loses its login or its allow list, also by a move', async () => {
  const before = { a: at('a.test', { login: 'users' }), b: at('b.test', { allow: '192.0.2.1' }) };
  expect((await planOf(before, { a: at('a.test'), c: at('b.test') })).warnings).toEqual([
    'this deploy removes the login of a.test: s_a will ask for no password',
    'this deploy removes the allow list of b.test: s_c will admit every address',
  ]);
});

it('says when a protected path falls to an open service', async () => {
  const open = { web: at('a.test'), all: at('*.b.test') };
  const before = {
    ...open,
    admin: at('a.test/admin', { login: 'users' }),
    b: at('x.b.test', { login: 'users' }),
  };
  expect((await planOf(before, open)).warnings.toSorted()).toEqual([
    'this deploy removes the login of a.test/admin: s_web will ask for no password',
    'this deploy removes the login of x.b.test: s_all will ask for no password',
  ]);
});

it('says nothing of a protected path whose service stays as an orphan', async () => {
  const open = { web: at('a.test') };
  const before = { ...open, admin: at('a.test/admin', { allow: '192.0.2.7' }) };
  const cluster = deployed(await wantedOf(before));
  const { warnings } = makePlan(await wantedOf(open, { cluster }), cluster, { prune: false });
  expect(warnings.join()).not.toContain('removes the');
});

it.each<[Services, RegExp, string?]>([
  [
    { a: { labels: { 'skein.domian.login': 'users' } } },
    /compose\.yaml:1.*Did you mean skein\.domain\.login/,
  ],
  [{ a: { deploy: at('a.test', { sticky: 'yes' }) } }, /compose\.yaml:1.*write true or false/],
  [
    { a: at('a.test', { login: 'users' }) },
    /secret users cannot serve as a login: line 1 has a hashed/,
    'a:$apr1$x',
  ],
  [
    { a: at('a.test', { 'redirect-from': 'b.test' }), b: at('b.test/api') },
    /b\.test redirects to s_a, but s_b/,
  ],
])('refuses %j', async (services, problem, users) => {
  expect((await planOf({}, services, users)).problems).toEqual([expect.stringMatching(problem)]);
});

it('refuses a login that is no secret of the file', async () => {
  await expect(planOf({}, { a: at('a.test', { login: 'user' }) })).rejects.toThrow(/compose\.yaml:1.*users/s);
});

it('a renamed service hands its domain over, and goes last', async () => {
  const site = at('a.test', { login: 'users', 'redirect-from': 'www.a.test' });
  const plan = await planOf({ old: site }, { new: site });
  expect([plan.removedFirst, plan.removedLast, gapsOf(plan)]).toMatchObject([[], [{ ID: 's_old' }], []]);
  const [giver] = handovers(plan.steps, plan.removedLast);
  expect([giver?.ID, JSON.stringify(giver?.Spec).includes('skein.domain')]).toEqual(['s_old', false]);
});

it('a service gives up only the redirect that another takes, and keeps its login', async () => {
  const { steps } = await planOf(
    { a: at('a.test', { login: 'users', 'redirect-from': 'b.test,c.test' }) },
    { a: at('a.test', { login: 'users' }), b: at('b.test/api') },
  );
  expect(handovers(steps)[0]?.Spec.Labels).toMatchObject(
    at('a.test', { login: expect.any(String), 'redirect-from': 'c.test' }).labels,
  );
});
