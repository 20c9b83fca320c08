import { afterEach, beforeEach, expect, it } from 'vitest';
import type { DomainList, EntryNode, ListedDomain } from '../../shared/api/domain_list.ts';
import { FakeDaemon, NOW, skein } from '../test/fake_daemon.ts';
import { node, service, task } from '../test/objects.ts';

const plain = service('web', 1);
const web = { ...plain, Spec: { ...plain.Spec, Labels: { 'skein.domain': 'a.test:80,b.test/api' } } };
const h1: EntryNode = { ID: node('h1').ID, Name: 'h1', Address: '10.0.0.1', State: 'serving' };
const domain: ListedDomain = {
  Name: 'a.test',
  URL: 'https://a.test',
  ServiceID: web.ID,
  Service: 'web',
  Port: 80,
  Replicas: 1,
  WantedReplicas: 1,
  Certificate: { Source: 'acme', Issuer: 'Some CA', NotAfter: NOW },
  Order: null,
};
const GOOD: DomainList = { Domains: [domain], Nodes: [h1], Faults: [] };
const ORDERING = { ...GOOD, Domains: [{ ...domain, Certificate: null, Order: { Error: '', RetryAt: 0 } }] };
const BROKEN: DomainList = {
  Domains: ORDERING.Domains,
  Nodes: [{ ...h1, State: 'failed' }],
  Faults: [
    { Severity: 'critical', Domains: [], Nodes: [h1], Problem: 'No HAProxy.', Command: 'install' },
    { Severity: 'critical', Domains: ['a.test'], Nodes: [], Problem: 'No port.', Command: 'update' },
  ],
};
const FAULT_LINES = '! h1: No HAProxy.\n  Run there: install\n! a.test: No port.\n  Run: update\n';
const CREATE = 'service create --no-resolve-image --domain A.test:80 --domain b.test/api/ web:1';

let daemon: FakeDaemon;
let Plugins: readonly object[];
beforeEach(async () => {
  Plugins = [{ Type: 'Feature', Name: 'domain-rules' }];
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());

/** @param lists the last one stays. Without any, the daemon is of an earlier release */
function run(line: string, lists: DomainList[] = [GOOD], columns?: number) {
  daemon.answers = {
    'POST /services/create': { json: { ID: web.ID } },
    [`POST /services/${web.ID}/update`]: { json: {} },
    [`GET /services/${web.ID}`]: { json: web },
    'GET /services/web': { json: web },
    'GET /services': { json: [web] },
    'GET /networks': { json: [] },
    'GET /nodes': { json: [{ ...node('h1'), Description: { Hostname: 'h1', Engine: { Plugins } } }] },
    'GET /tasks': { json: [task(web, 1, 'running')] },
    ...(lists.length > 0 && {
      'GET /skein/domains': () => ({ json: lists.length > 1 ? lists.shift() : lists[0] }),
    }),
  };
  return skein(line.split(' '), { host: daemon.host, ...(columns && { terminal: { columns, rows: 24 } }) });
}

it('stores domains as a label, and tells the address on standard error once it serves', async () => {
  const { stdout, stderr } = await run(CREATE, [
    { ...GOOD, Nodes: [{ ...h1, State: 'starting' }] },
    ORDERING,
    GOOD,
  ]);
  expect(daemon.request('POST /services/create').body).toMatchObject({ Labels: web.Spec.Labels });
  expect(stdout).not.toContain('a.test');
  expect(stderr).toBe('https://a.test (certificate: Some CA, until 2026-11-20)\n');
});

it.each([
  ['a CA that never answers', [ORDERING], 'Not all of it serves yet: see `skein domain ls`.\n'],
  ['faults', [BROKEN], FAULT_LINES],
  ['a daemon without domains', [], 'No domain is served. Domains need skein 1.1.0 on every manager.\n'],
])('tells of %s also with --quiet, and succeeds', async (_, lists, stderr) => {
  expect(await run(CREATE.replace('create', 'create -q'), lists)).toEqual({
    code: 0,
    stdout: `${web.ID}\n`,
    stderr,
  });
});

it('waits for a replica that does not listen yet, and tells the fault that follows', async () => {
  const starting = { ...GOOD, Domains: [{ ...domain, Replicas: 0, StartingReplicas: 1 }] };
  const fault = {
    Severity: 'critical',
    Domains: ['a.test'],
    Nodes: [],
    Problem: 'Closed.',
    Command: 'logs',
  } as const;
  const { stderr } = await run(CREATE, [GOOD, ...Array(8).fill(starting), { ...GOOD, Faults: [fault] }]);
  expect(stderr).toMatch(/^Waiting for web to listen on port 80\nhttps:.*\n! a\.test: Closed\.\n/);
});

it.each([
  ['--domain-add a.test:81', { 'skein.domain': 'a.test:81,b.test/api' }],
  ['--domain-rm A.TEST --domain-add c.test', { 'skein.domain': 'b.test/api,c.test' }],
  ['--domain-rm a.test,b.test/api', {}],
  ['--domain-sticky=false --domain-log --domain-page=', web.Spec.Labels],
  [
    '--domain-login users --domain-allow 192.0.2.1 --domain-allow ::1 --domain-header Server= --domain-log=false',
    {
      ...web.Spec.Labels,
      'skein.domain.login': 'users',
      'skein.domain.allow': '192.0.2.1,::1',
      'skein.domain.header.Server': '',
      'skein.domain.log': 'false',
    },
  ],
])('updates by %s', async (flags, Labels) => {
  await run(`service update -d ${flags} web`);
  expect(daemon.request(`POST /services/${web.ID}/update`).body).toEqual({ ...web.Spec, Labels });
});

it.each([
  ['--domain-add https://a.test', 'leave out https://'],
  ['--domain-add=', 'write HOST'],
  ['--domain-login=', '--domain-rule-rm login'],
  ['--domain-rule-rm login', 'has no rule login'],
  ['--domain-header Server', 'write NAME=VALUE'],
  ['--domain-rm b.test', 'has no domain b.test'],
])('refuses %s', async (flags, message) => {
  expect((await run(`service update -d ${flags} web`)).stderr).toContain(message);
  expect(daemon.asked.map(({ method }) => method)).not.toContain('POST');
});

it('mends a wrong label of the containers by the command that its fault advises', async () => {
  await run('domain ls');
  const { TaskTemplate: task } = web.Spec;
  const ContainerSpec = { ...task.ContainerSpec, Labels: { 'skein.domian.login': 'x', other: 'y' } };
  const stored = { json: { ...web, Spec: { ...web.Spec, TaskTemplate: { ...task, ContainerSpec } } } };
  daemon.answers = { ...daemon.answers, 'GET /services/web': stored, [`GET /services/${web.ID}`]: stored };
  const line = 'service update -d --domain-rule-rm skein.domian.login --domain-login users web';
  await skein(line.split(' '), { host: daemon.host });
  const { body } = daemon.request(`POST /services/${web.ID}/update`);
  expect(body).toHaveProperty('Labels', { ...web.Spec.Labels, 'skein.domain.login': 'users' });
  expect(body).toHaveProperty('TaskTemplate.ContainerSpec.Labels', { other: 'y' });
});

it('sends no rule to managers that would ignore it', async () => {
  Plugins = [];
  expect((await run(CREATE.replace('create', 'create --domain-login users'))).stderr).toContain(
    'upgrade h1 first',
  );
  expect(daemon.asked.map(({ method }) => method)).not.toContain('POST');
});

it('lists rules and redirects', async () => {
  const Domains = [
    { ...domain, Rules: { login: 'users', 'header.Server': '' } },
    { ...domain, Name: 'www.a.test', RedirectTo: 'a.test' },
  ];
  expect((await run('domain ls', [{ ...GOOD, Domains }])).stdout).toMatch(
    /RULES\n.* login, headers\nwww\.a\.test +web +- .* redirects to a\.test\n$/,
  );
  expect((await run('domain ls', [{ ...GOOD, Domains }], 60)).stdout).toContain('Rule:        login=users\n');
});

it('describes the domains of a service', async () => {
  expect((await run('service inspect --pretty web')).stdout).toContain(
    'Domains:\n https://a.test -> port 80\n',
  );
});

it('lists domains as a table, or as blocks on a narrow terminal', async () => {
  expect((await run('domain ls')).stdout).toMatch(/\na\.test +web:80 +1\/1 +Some CA, until 2026-11-20\n$/);
  expect((await run('domain ls', [GOOD], 40)).stdout).toBe(
    'a.test\n  Service:     web:80, 1/1 replicas\n  Certificate: Some CA, until 2026-11-20\n',
  );
});

it('shows the same faults in the list and in its JSON', async () => {
  expect((await run('domain ls', [BROKEN])).stderr).toBe(
    `\nEntry nodes, failed: h1 (10.0.0.1)\n${FAULT_LINES}`,
  );
  expect(JSON.parse((await run('domain ls --format json', [BROKEN])).stdout).Faults).toEqual(BROKEN.Faults);
});
