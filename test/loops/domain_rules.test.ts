// The way from the labels of rules to the plan of a proxy: the manager's checks, the items, the wire, and the entry node.
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { EntryItems } from '../../manager/dispatcher/entry/entry_items.ts';
import { listDomains } from '../../manager/watch/overview/domains.ts';
import type { WriteTransaction } from '../../manager/store/api.ts';
import { neededFeature } from '../../manager/store/newer_state.ts';
import { atOnce } from '../../shared/async/slices.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import { isDirty } from '../../shared/model/dirty_task.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { RolloutPlan } from '../../shared/model/stack.ts';
import { entryItemFromBytes, entryItemToBytes } from '../../shared/wire/calls/entry.ts';
import { messages } from '../../shared/wire/messages.ts';
import { proxyPlan } from '../../worker/entry/proxy_plan.ts';
import { idWord } from '../../worker/proxy/words.ts';
import { harness } from '../support/control_harness.ts';
import { description } from '../support/dispatcher_agent.ts';
import {
  containerSpec,
  NO_META,
  network,
  node,
  service,
  serviceSpec,
  task,
  taskSpec,
} from '../support/objects.ts';

type Rules = Readonly<Record<string, string>>;

const labelsOf = (domain: string, rules: Rules = {}) => ({
  'skein.domain': domain,
  ...Object.fromEntries(Object.entries(rules).map(([name, value]) => [`skein.domain.${name}`, value])),
});
const specOf = (name: string, domain: string, rules?: Rules) =>
  serviceSpec({ name, labels: { ...labelsOf(domain, rules), [STACK_LABEL]: 's' } });
const digest = (text: string) => createHash('sha256').update(text).digest('hex').toUpperCase();
const data = (name: string, text: string) => ({ name, labels: {}, data: Buffer.from(text) });

function nodeOf(id: string, role: 'manager' | 'worker', lacks = '') {
  const plugins = FEATURE_PLUGINS.filter(({ name }) => name !== lacks);
  return node({
    id,
    role,
    description: { ...description, hostname: id, engine: { ...description.engine, plugins } },
  });
}

async function world(seed?: (tx: WriteTransaction) => void) {
  const { api, context, store } = await harness((tx) => {
    const plain = network({ id: 'ingress' });
    tx.create('network', { ...plain, spec: { ...plain.spec, ingress: true } });
    tx.create('node', nodeOf('n1', 'worker'));
    seed?.(tx);
  });
  const entries = new EntryItems({ store, onItem: () => {}, onNetwork: () => {} });
  store.watch((event) => {
    for (const change of event.kind === 'commit' ? event.commit.changes : []) {
      entries.follow(change);
    }
  });
  const sent = () => {
    atOnce(entries.rebuild());
    return [...entries.itemIdsFor('n1')]
      .flatMap((id) => entries.itemFor('n1', id) ?? [])
      .map(entryItemToBytes);
  };
  const items = () => sent().map(entryItemFromBytes);
  const stored = (name: string) => store.view.byName('service', name)[0] ?? expect.fail(name);
  return {
    api,
    context,
    store,
    entries,
    sent,
    items,
    stored,
    plan: () => proxyPlan(items(), ''),
    list: () => atOnce(listDomains(store.view, 0)),
    create: (spec: ServiceSpec) => api.createService({ spec }, context),
    update: (spec: ServiceSpec) =>
      api.updateService(
        { ref: spec.name, version: stored(spec.name).meta.version, spec, rollback: 'none' },
        context,
      ),
    secret: (name: string, text: string) => api.createSecret({ spec: data(name, text) }, context),
    async changeSecret(ref: string, text: string) {
      const { version } = (await api.getSecret({ ref }, context)).meta;
      await api.updateSecret({ ref, version, spec: data(ref, text) }, context);
    },
    /** The task has the name of its service. */
    async run(name: string) {
      const networks = [{ networkId: 'ingress', addresses: ['10.0.0.5/24'], aliases: [] }];
      const one = task({
        id: name,
        serviceId: stored(name).id,
        nodeId: 'n1',
        networks,
        spec: stored(name).spec.task,
      });
      await store.update((tx) => tx.create('task', { ...one, status: { ...one.status, state: 'running' } }));
    },
  };
}

it('a proxy gets digests and the page, and follows new versions of both', async () => {
  const { api, context, create, secret, changeSecret, plan, sent, stored } = await world();
  await secret('users', 'ann:hunter2\n');
  const page = await api.createConfig({ spec: data('sorry', '<p>1') }, context);
  await create(specOf('web', 'a.test:80', { login: 'users', page: 'sorry', allow: '192.0.2.1' }));
  const { id, specVersion } = stored('web');
  expect(plan().routes[0]?.rules).toMatchObject({
    logins: [digest(`${id}:ann:hunter2`)],
    allowed: ['192.0.2.1/32'],
    page: '<p>1',
  });
  expect(Buffer.concat(sent()).toString()).not.toContain('hunter2');
  await changeSecret('users', 'bob:other');
  await api.updateConfig({ ref: 'sorry', version: page.meta.version, spec: data('sorry', '<p>2') }, context);
  expect(plan().routes[0]?.rules).toMatchObject({ logins: [digest(`${id}:bob:other`)], page: '<p>2' });
  expect(stored('web').specVersion).toBe(specVersion);
  await expect(changeSecret('users', 'bob:$apr1$x$y')).rejects.toThrow('service web uses it');
  await expect(api.removeSecret({ ref: 'users' }, context)).rejects.toThrow(
    'in use by the following service: web',
  );
  await expect(api.removeConfig({ ref: 'sorry' }, context)).rejects.toThrow('in use');
});

it('a service of `docker stack deploy` names its secret by the key of the file', async () => {
  const { api, context, create, secret, plan, stored } = await world();
  await secret('users', 'other:one');
  await secret('s_users', 'ann:x');
  await create(specOf('web', 'a.test:80', { login: 'users' }));
  expect(plan().routes[0]?.rules?.logins).toEqual([digest(`${stored('web').id}:ann:x`)]);
  await api.removeSecret({ ref: 'users' }, context);
  await expect(api.removeSecret({ ref: 's_users' }, context)).rejects.toThrow('in use');
});

it.each<[string, string, Rules]>([
  ['Did you mean skein.domain.login?', 'b.test', { logn: 'users' }],
  ['there is no secret gone', 'b.test', { login: 'gone' }],
  ['there is no config gone', 'b.test', { page: 'gone' }],
  ['hashed password', 'b.test', { login: 'hashes' }],
  ['a rule needs a domain', '', { sticky: 'true' }],
  ['www.a.test redirects to service web', 'www.a.test/api', {}],
  ['a.test cannot redirect', 'b.test', { 'redirect-from': 'a.test' }],
  ['www.a.test cannot redirect', 'b.test', { 'redirect-from': 'www.a.test' }],
])('refuses: %s', async (message, domain, rules) => {
  const { create, secret } = await world();
  await secret('hashes', 'ann:$2y$05$x');
  await create(specOf('web', 'a.test/shop', { 'redirect-from': 'www.a.test' }));
  await expect(create(specOf('other', domain, rules))).rejects.toThrow(message);
});

it('a host that redirects is listed, and its certificate reaches the proxy', async () => {
  const issued = { issuer: '', notBefore: 0, notAfter: 1, directory: '', pem: 'key' };
  const { create, plan, list } = await world((tx) =>
    tx.create('certificate', { id: 'www.a.test', meta: NO_META, issued, isRenewalAsked: false }),
  );
  await create(specOf('web', 'a.test/shop:80', { 'redirect-from': 'www.a.test', sticky: 'true' }));
  expect(plan()).toMatchObject({
    redirects: [{ host: 'www.a.test', to: 'a.test' }],
    certificates: [{ names: ['www.a.test'] }],
  });
  expect(list().Domains).toMatchObject([
    { Rules: { sticky: 'true' } },
    { Name: 'www.a.test', RedirectTo: 'a.test' },
  ]);
});

it.each<[Rules, object, string]>([
  [{ login: 'gone' }, { logins: [] }, 'skein secret create gone FILE'],
  [{ allow: 'office' }, { allowed: [] }, '--domain-rule-rm skein.domain.allow --domain-allow CIDR web'],
  [{ pasword: 'x' }, { allowed: [] }, '--domain-rule-rm skein.domain.pasword --domain-login SECRET web'],
])(
  'a service that 1.1.0 has stored with %j admits nobody, and can be updated',
  async (rules, closed, command) => {
    const spec = specOf('web', 'a.test:80', rules);
    const { plan, list, update, store } = await world((tx) =>
      tx.create('service', service({ id: 'web', spec })),
    );
    await update({ ...spec, mode: { kind: 'replicated', replicas: 2 } });
    expect(plan().routes[0]?.rules).toMatchObject(closed);
    expect(list().Faults).toMatchObject([
      {
        Severity: 'critical',
        Problem: expect.stringContaining('Nobody gets in'),
        Command: expect.stringContaining(command),
      },
    ]);
    expect(neededFeature(store.view)).toBe('domain-rules');
  },
);

it('a stored label that protects nothing leaves the site open, with a warning', async () => {
  const spec = specOf('web', 'a.test:80', { owner: 'ann' });
  const { plan, list, store } = await world((tx) => tx.create('service', service({ id: 'web', spec })));
  expect(plan().routes[0]?.rules?.allowed).toBeUndefined();
  expect(list().Faults).toMatchObject([{ Severity: 'warning', Kind: 'rule' }]);
  expect(neededFeature(store.view)).not.toBe('domain-rules');
});

it('rules wait for the upgrade of all managers', async () => {
  const { create } = await world((tx) => tx.create('node', nodeOf('old', 'manager', 'domain-rules')));
  await expect(create(specOf('web', 'a.test', { sticky: 'true' }))).rejects.toThrow('upgrade old first');
  await create(specOf('web', 'a.test'));
});

it('a protected service that 1.1.0 has stored names the managers that would open it', async () => {
  const { list } = await world((tx) => {
    tx.create('node', nodeOf('old', 'manager', 'domain-rules'));
    tx.create('service', service({ id: 'web', spec: specOf('web', 'a.test:80', { allow: '192.0.2.1' }) }));
  });
  expect(list().Faults.find(({ Kind }) => Kind === 'leader')?.Problem).toContain('upgrade old');
});

it('a node of 1.1.0 reads the names of a protected service without replicas, and is named', async () => {
  const { create, run, sent, plan, list } = await world((tx) =>
    tx.create('node', nodeOf('old', 'worker', 'domain-rules')),
  );
  await create(specOf('web', 'a.test:80', { allow: '192.0.2.1', 'redirect-from': 'www.a.test' }));
  await run('web');
  expect(plan().routes).toMatchObject([{ replicas: [{ taskId: 'web' }] }]);
  expect(
    sent().flatMap((bytes) => messages.message('EntryItem').decode(bytes).service?.groups),
  ).toMatchObject([
    { names: [{ host: 'a.test' }], replicas: [] },
    { names: [{ host: 'www.a.test' }], replicas: [] },
  ]);
  expect(list().Faults).toMatchObject([
    { Severity: 'critical', Nodes: [{ Name: 'old' }], Domains: ['a.test'] },
  ]);
});

it('the managers check the trusted proxies, and entry nodes get them only with a domain', async () => {
  const { api, context, store, create, plan, items } = await world();
  const trust = (ranges: string) => {
    const [{ meta, spec } = expect.fail()] = store.view.all('cluster');
    const labels = { 'skein.trusted-proxies': ranges, 'skein.proxy-protocol': 'true' };
    const rotations = { rotateWorkerToken: false, rotateManagerToken: false, rotateUnlockKey: false };
    return api.updateCluster({ version: meta.version, spec: { ...spec, labels }, ...rotations }, context);
  };
  await expect(trust('cdn')).rejects.toThrow('invalid --trusted-proxy');
  await trust('192.0.2.0/24');
  expect(items()).toEqual([]);
  await create(specOf('web', 'a.test:80'));
  expect(plan().front).toEqual({ trusted: ['192.0.2.0/24'], speaksProxyProtocol: true });
});

it('a changed rule among the labels of the containers replaces no task', () => {
  const withRules = (rules: Rules) =>
    taskSpec({ container: containerSpec({ labels: labelsOf('a.test', rules) }) });
  const web = service({
    id: 'web',
    specVersion: 2,
    spec: serviceSpec({ task: withRules({ sticky: 'true' }) }),
  });
  const networks = [{ networkId: 'net', addresses: ['10.0.0.5/24'], aliases: [] }];
  expect(
    isDirty(web, task({ id: 't', specVersion: 1, spec: withRules({}), networks }), () => undefined),
  ).toBe(false);
});

it.each(['loses its domain', 'is removed'])(
  'a service that %s keeps its network until its requests end',
  async (event) => {
    const { api, context, create, update, run, items, entries } = await world();
    await create(specOf('web', 'a.test:80'));
    await run('web');
    items();
    await (event === 'is removed' ? api.removeService({ ref: 'web' }, context) : update(specOf('web', '')));
    expect(items()).toMatchObject([{ groups: [], networkIds: ['ingress'], leaving: [{ taskId: 'web' }] }]);
    expect(entries.isReleased('web')).toBe(false);
    entries.release('n1', ['web']);
    expect([items(), entries.nodesOn('ingress').size, entries.isReleased('web')]).toEqual([[], 0, true]);
  },
);

it('a domain that moves is served by its old service, under the rules of both, until the new one has a replica', async () => {
  const { store, create, update, run, secret, stored, plan } = await world();
  await secret('one', 'ann:x\nbob:y');
  await secret('two', 'ann:x\ncid:z');
  const before = specOf('old', 'a.test:80', {
    login: 'one',
    allow: '10.0.0.0/8,192.0.2.1',
    'redirect-from': 'www.a.test',
  });
  const taker = specOf('new', 'a.test:81', {
    login: 'two',
    allow: '10.1.0.0/16',
    'redirect-from': 'www.a.test',
  });
  await create(before);
  await run('old');
  const rollout: RolloutPlan = {
    removedFirst: [],
    displacedNetworks: [],
    networks: [],
    handovers: [{ action: 'update', id: stored('old').id, spec: specOf('old', '') }],
    services: [{ action: 'create', id: '', spec: taker }],
    watched: [],
    data: [],
    removedLast: [],
    prunedNetworks: [],
    rollsBackOnFailure: false,
    isRollback: false,
    servicesBefore: [before],
    networksBefore: [],
  };
  await store.update((tx) =>
    tx.create('stack', { id: 's', meta: NO_META, operationId: 'o', plan: rollout, removingAt: 0 }),
  );
  for (const step of [() => update(specOf('old', '')), () => create(taker)]) {
    await step();
    const { routes, redirects } = plan();
    const rules = { logins: [digest(`${routes[0]?.serviceId}:ann:x`)], allowed: ['10.1.0.0/16'] };
    expect(routes).toMatchObject([{ host: 'a.test', replicas: [{ taskId: 'old', port: 80 }], rules }]);
    expect(redirects).toMatchObject([
      { host: 'www.a.test', to: 'a.test', rules: { allowed: rules.allowed } },
    ]);
    expect(idWord(routes[0]?.serviceId ?? '')).toBe(routes[0]?.serviceId);
  }
  await run('new');
  expect(plan().routes).toMatchObject([{ serviceName: 'new', replicas: [{ taskId: 'new', port: 81 }] }]);
  await store.update((tx) => {
    tx.remove('stack', 's');
    tx.remove('task', 'new');
  });
  expect(plan().routes).toMatchObject([{ serviceName: 'new', replicas: [] }]);
});
