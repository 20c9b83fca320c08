// What people are told about domains: the manager's list, the doctor's findings, the page's stream and the metrics.
import { expect, test } from 'vitest';
import { checkDomains } from '../../shared/doctor/domain_checks.ts';
import { certificateMetrics } from '../../manager/watch/metrics/certificate_metrics.ts';
import { certificateFaults } from '../../manager/watch/overview/domain_faults.ts';
import { listDomains } from '../../manager/watch/overview/domains.ts';
import { Overview } from '../../manager/watch/overview/overview.ts';
import { atOnce } from '../../shared/async/slices.ts';
import { systemClock } from '../../shared/clock.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { memoryStore } from '../support/memory_store.ts';
import { cluster, network, node, service, serviceSpec, task } from '../support/objects.ts';

const DAY_MS = 86_400_000;
const LIFE = { issuer: 'Some CA', notBefore: 0, notAfter: 90 * DAY_MS };

/** @param problems of the proxies of h0, h1, … */
async function storeWith(label: string, problems: readonly string[]) {
  const store = memoryStore();
  await store.update((tx) => {
    tx.create('cluster', cluster());
    tx.create('network', network({ id: 'net' }));
    for (const [at, problem] of problems.entries()) {
      const one = node({ id: `h${at}`, proxy: { problem, thumbprint: '' } });
      const known = one.description ?? expect.fail();
      tx.create('node', {
        ...one,
        description: { ...known, engine: { ...known.engine, plugins: FEATURE_PLUGINS } },
      });
    }
    tx.create('service', service({ id: 'web', spec: serviceSpec({ labels: { 'skein.domain': label } }) }));
    const replica = task({
      id: 't',
      nodeId: 'h0',
      networks: [{ networkId: 'net', addresses: ['10.1.0.2/24'], aliases: [] }],
    });
    tx.create('task', { ...replica, status: { ...replica.status, state: 'running' } });
    const issued = { ...LIFE, directory: '', pem: 'hunter2' };
    tx.create('certificate', { id: 'a.test', meta: replica.meta, issued, isRenewalAsked: false });
  });
  return store;
}

test('the list, the stream and the metrics tell of a certificate, and not of its key', async () => {
  const store = await storeWith('a.test/api:80', ['']);
  const overview = new Overview({
    store,
    clock: systemClock,
    hasLeader: () => true,
    readBarrier: async () => undefined,
  });
  const context = { peer: { kind: 'local' }, signal: new AbortController().signal } as const;
  const list = await overview.listDomains(context);
  expect(list).toMatchObject({
    Domains: [
      { URL: 'https://a.test/api', Port: 80, Replicas: 1, Certificate: { Source: 'local' }, Order: null },
    ],
    Nodes: [{ Name: 'h0', State: 'serving' }],
  });
  const stream = overview.watch(context);
  const { json } = (await stream.next()).value;
  await stream.return(undefined);
  expect(JSON.parse(json).Domains).toEqual(list);
  expect(json).not.toContain('hunter2');
  expect(atOnce(certificateMetrics(store.view))).toContain('{host="a.test",source="local"} 7776000');
});

test.each([
  ['nothing', 'a.test:80', [''], []],
  [
    'an unknown port',
    '*.a.test',
    [''],
    [{ command: "skein service update --domain-add '*.a.test:PORT' web" }],
  ],
  ['no entry node', 'a.test:80', [], [{ problem: expect.stringContaining('No node answers') }]],
  [
    'proxies that fail',
    'a.test:80',
    ['', 'taken', 'taken'],
    [{ node: 'h1', problem: 'The proxy fails: taken.' }, { node: 'h2' }],
  ],
])('the doctor finds %s', async (_, label, problems, findings) => {
  const { view } = await storeWith(label, problems);
  expect(checkDomains(atOnce(listDomains(view, 0)))).toMatchObject(findings);
});

test('a closed port is a fault once it lasts', async () => {
  const store = await storeWith('a.test:80', ['', '']);
  const listWith = async (port: number, isLasting: boolean) => {
    const proxy = { problem: '', thumbprint: '', closedPorts: [{ taskId: 't', port, isLasting }] };
    await store.update((tx) => tx.update('node', { ...(tx.get('node', 'h1') ?? expect.fail()), proxy }));
    return atOnce(listDomains(store.view, 0));
  };
  expect(await listWith(80, false)).toMatchObject({
    Domains: [{ Replicas: 0, StartingReplicas: 1 }],
    Faults: [],
  });
  expect(checkDomains(await listWith(80, true))).toMatchObject([
    {
      severity: 'critical',
      aspect: 'closed',
      problem: expect.stringMatching(/^a\.test: Port 80 is closed in web, .*127\.0\.0\.1 is not enough/),
    },
  ]);
  // The domain has another port by now.
  expect(await listWith(81, true)).toMatchObject({ Domains: [{ Replicas: 1 }], Faults: [] });
});

const failure = { reason: 'no such host', retryAt: 60_000 };

test.each([
  [{ source: 'local', failure }, 0, /^critical .*no such host\. The next try is at 1970-01-01 00:01:00 UTC/],
  [{ source: 'acme', failure }, 61, /^warning .*expires at 1970-04-01.* renew a\.test$/],
  [{ source: 'acme' }, 61, /^$/],
  [{ source: 'acme' }, 91, /^critical .*expired/],
  [{ source: 'secret', secret: 'own' }, 68, /^$/],
  [{ source: 'secret', secret: 'own' }, 70, /^warning .*secret update own FILE$/],
] as const)('a certificate with %j is judged on day %i', (facts, day, verdict) => {
  const faults = certificateFaults(
    { host: 'a.test', path: '', port: 0 },
    { ...LIFE, ...facts, isOrdering: false },
    day * DAY_MS,
  );
  expect(
    [...faults].map(({ Severity, Problem, Command }) => `${Severity} ${Problem} ${Command}`).join(),
  ).toMatch(verdict);
});
