// Calls every route that reads, with the name of every object, and looks for the planted secrets in the answers.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isAtLeast, type Role } from '../../../shared/api/access.ts';
import { allRoutes } from '../../../test/support/api/all_routes.ts';
import { ruleOf } from './route_rules.ts';
import { fields } from './shown/shape.ts';
import { idOf, STACKS, type TwoStacks, twoStacks, WORKER } from './test/two_stacks.ts';

/** They ask a registry, and nothing of the cluster. */
const OF_REGISTRIES = ['/images/search', '/distribution/*'];
/** Streams end with these. */
const QUERY = 'all=1&verbose=1&status=1&stdout=1&stream=0&one-shot=1&since=1&until=';

let bed: TwoStacks;
beforeAll(async () => {
  bed = await twoStacks();
});
afterAll(() => bed.close());

function namesFor(path: string): readonly string[] {
  const ofStacks = (...ends: string[]) => STACKS.flatMap((stack) => ends.map((end) => `${stack}${end}`));
  const tasks = ofStacks('webtask1', 'webtask2').map(idOf);
  const byKind: Readonly<Record<string, readonly string[]>> = {
    containers: [...ofStacks('_web.1', '_web.2'), ...tasks, 'plain', 'loose.1', 'loose.2'],
    services: [...ofStacks('_web'), 'loose'],
    tasks,
    nodes: [WORKER],
    networks: ofStacks('_net'),
    secrets: ofStacks('_key'),
    configs: ofStacks('_file', '_release-1'),
    volumes: ofStacks('_data'),
    stacks: STACKS,
    images: ofStacks('_web:1/json', '_web:1/history', '_web:1/get'),
  };
  const kind = /(\w+)\/[:*]/.exec(path)?.[1];
  return kind === undefined ? [''] : (byKind[kind] ?? ['none']);
}

/** @returns each secret, with the routes whose answers have it */
async function secretsSeenBy(as: string, role: Role): Promise<Readonly<Record<string, readonly string[]>>> {
  const seen: Record<string, string[]> = {};
  const routes = (await allRoutes(bed.here.backend)).filter(
    ({ method, path, isUpgrade }) =>
      (method === 'GET' &&
        !isUpgrade &&
        !OF_REGISTRIES.includes(path) &&
        isAtLeast(role, ruleOf(method, path).role)) ||
      (path === '/images/*' && method === 'GET'),
  );
  for (const { path } of routes) {
    for (const name of namesFor(path)) {
      for (const node of ['', `&node=${WORKER}`]) {
        const url = path.replace(':number', '1').replace(/:\w+|\*/g, name);
        const query = `${QUERY}${Date.now() / 1000}&names=bank_web:1&name=bank_data&stack=bank${node}`;
        const { text } = await bed.ask(as, `GET ${url}?${query}`);
        const decoded = [...text.matchAll(/"(?:Data|Specs)":"([^"]*)"/g)].map(([, data = '']) => atob(data));
        for (const [secret] of [text, ...decoded].join().matchAll(/SECRET-[a-z]{4}/g)) {
          seen[secret] = [...new Set([...(seen[secret] ?? []), path])];
        }
      }
    }
  }
  return seen;
}

async function json(as: string, path: string) {
  return JSON.parse((await bed.ask(as, `GET ${path}`)).text);
}

describe('the planted secrets', () => {
  it('are found with all rights, so the search can fail', async () => {
    const seen = await secretsSeenBy('root', 'deploy');
    expect(Object.keys(seen).sort()).toEqual(
      ['bank', 'clus', 'loos', 'node', 'plai', 'shop'].map((name) => `SECRET-${name}`),
    );
    expect(seen['SECRET-bank']).toMatchInlineSnapshot(`
      [
        "/configs",
        "/configs/:id",
        "/containers/:id/json",
        "/containers/json",
        "/events",
        "/images/*",
        "/images/get",
        "/images/json",
        "/networks",
        "/networks/:id",
        "/secrets",
        "/secrets/:id",
        "/services",
        "/services/:id",
        "/skein/configs/:id/history",
        "/skein/domains",
        "/skein/node/volumes",
        "/skein/node/volumes/:name",
        "/skein/overview",
        "/skein/services/:id/history",
        "/skein/stacks/:name/releases/:number",
        "/tasks",
        "/tasks/:id",
        "/volumes",
        "/volumes/:name",
      ]
    `);
  });

  it('are in no answer to the role view', async () => {
    expect(await secretsSeenBy('watcher', 'view')).toEqual({});
  });

  it('of its own stack are the only ones that the role deploy sees', async () => {
    const { 'SECRET-shop': own, ...others } = await secretsSeenBy('ci', 'deploy');
    expect(others).toEqual({});
    expect(own).toMatchInlineSnapshot(`
      [
        "/configs",
        "/configs/:id",
        "/containers/:id/json",
        "/containers/json",
        "/images/*",
        "/networks",
        "/networks/:id",
        "/secrets",
        "/secrets/:id",
        "/services",
        "/services/:id",
        "/skein/configs/:id/history",
        "/skein/node/volumes",
        "/skein/node/volumes/:name",
        "/skein/services/:id/history",
        "/skein/stacks/:name/releases/:number",
        "/tasks",
        "/tasks/:id",
        "/volumes",
        "/volumes/:name",
      ]
    `);
  });

  it("are in no dry run of another stack's service", async () => {
    const { Version } = await json('ci', '/services/bank_web');
    for (const query of ['', '&rollback=previous', '&rollback=1']) {
      const call = `POST /skein/dry-run/services/bank_web/update?version=${Version.Index}${query}`;
      expect(await bed.ask('ci', call, { Name: 'bank_web' })).toEqual({
        status: 403,
        text: '{"message":"service bank_web belongs to stack bank, and ci has only shop"}',
      });
    }
  });
});

describe('a filter', () => {
  const filtered = (as: string, path: string, filters: object) =>
    bed.ask(
      as,
      `GET ${path}?since=1&until=${Date.now() / 1000}&filters=${JSON.stringify(filters).replaceAll(' ', '%20')}`,
    );
  const LISTS = [
    '/services',
    '/tasks',
    '/networks',
    '/secrets',
    '/configs',
    '/volumes',
    '/skein/node/volumes',
  ];

  it.each([...LISTS, '/containers/json', '/images/json'])('of %s tests no hidden label', async (path) => {
    for (const label of [['note'], ['note=SECRET-bank'], ['com.docker.stack.namespace=bank', 'note=x']]) {
      for (const as of ['watcher', 'ci']) {
        expect((await filtered(as, path, { label })).text).toContain(
          'a filter by the label note needs the role',
        );
      }
    }
    expect((await filtered('watcher', path, { label: ['com.docker.stack.namespace=bank'] })).status).toBe(
      200,
    );
  });

  it.each(LISTS)('of %s tests any label within an own stack', async (path) => {
    const label = ['com.docker.stack.namespace=shop', 'note=SECRET-shop'];
    expect((await filtered('ci', path, { label })).text).toContain('SECRET-shop');
  });

  it('of events sees only what its client sees', async () => {
    for (const filters of [{ event: ['exec_start: SECRET-bank'] }, { label: ['note=SECRET-bank'] }]) {
      expect((await filtered('root', '/events', filters)).text).toContain('exec_start');
      expect((await filtered('watcher', '/events', filters)).text).toBe('');
    }
    expect((await filtered('watcher', '/events', { event: ['exec_start'] })).text).toContain('exec_start');
  });
});

describe('a hidden part', () => {
  it('does not look empty, and an empty part does not look hidden', async () => {
    const { ContainerSpec } = (await json('watcher', '/services/bank_web')).Spec.TaskTemplate;
    expect(ContainerSpec).toMatchObject({ Image: 'bank_web:1', Env: ['<hidden>'], Args: ['<hidden>'] });
    expect(ContainerSpec.Labels).toEqual({
      'com.docker.stack.namespace': 'bank',
      'skein.hidden': '<hidden>',
    });
    expect(
      (await json('watcher', '/services/shop_agent')).Spec.TaskTemplate.ContainerSpec.Env,
    ).toBeUndefined();
  });

  it.each([
    ['/services/bank_web', '/services/bank_web/update'],
    ['/services/shop_agent', '/services/create'],
    ['/secrets/bank_key', '/secrets/bank_key/update'],
    ['/configs/bank_file', '/configs/create'],
    ['/swarm', '/swarm/update'],
  ])('of %s is not stored by %s, even for root', async (read, write) => {
    const { Spec, Version } = await json('watcher', read);
    const answer = await bed.ask('root', `POST ${write}?version=${Version.Index}`, Spec);
    expect(answer).toEqual({
      status: 403,
      text: expect.stringContaining('read with a role that hides parts'),
    });
  });

  it('is any field that no shape names', () => {
    const shape = fields('ID', { Spec: fields('Name') });
    expect(shape([{ ID: 1, New: 2, Spec: { Name: 'a', New: 3 } }])).toEqual([{ ID: 1, Spec: { Name: 'a' } }]);
  });
});
