// Which objects the roles may name, on this node and on another, however a client spells them.
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { taskContainerId } from '../../../shared/ids.ts';
import { allRoutes } from '../../../test/support/api/all_routes.ts';
import { ruleOf } from './route_rules.ts';
import { idOf, type TwoStacks, twoStacks, WORKER } from './test/two_stacks.ts';

const OF_BANK = /^403 .*belongs to stack bank, and ci has only shop/;
const SHELL = { Cmd: ['sh'] };

let bed: TwoStacks;
beforeAll(async () => {
  bed = await twoStacks();
});
beforeEach(() => {
  bed.forwarded.length = 0;
});
afterAll(() => bed.close());

async function ask(...call: Parameters<TwoStacks['ask']>): Promise<string> {
  const { status, text } = await bed.ask(...call);
  return `${status} ${text}`;
}

/** The routes that the role deploy may call on some containers only. */
async function ownContainerRoutes() {
  const stateOnly = /\/(?:json|stats|figures)$/;
  return (await allRoutes(bed.here.backend)).filter(
    ({ method, path }) =>
      path.startsWith('/containers/:id') && !stateOnly.test(path) && ruleOf(method, path).role !== 'admin',
  );
}

describe('a container', () => {
  it.each([
    ['bank_web.1', 'belongs to stack bank'],
    ['bank_web.2', 'belongs to stack bank'],
    ['loose.1', 'belongs to no stack'],
    ['loose.2', 'belongs to no stack'],
    ['plain', 'belongs to no stack'],
  ])('named %s is closed on every route: it %s', async (name, reason) => {
    for (const { method, path, isUpgrade } of await ownContainerRoutes()) {
      const answer = await bed.ask('ci', `${method} ${path.replace(':id', name)}`, undefined, isUpgrade);
      const text = method === 'HEAD' ? '' : expect.stringContaining(reason);
      expect(answer, `${method} ${path}`).toEqual({ status: 403, text });
    }
    expect(bed.forwarded).toEqual([]);
  });

  it('is the same in every spelling', async () => {
    const task = idOf('bankwebtask2');
    const id = taskContainerId(task);
    for (const path of [
      ...[task, task.slice(0, 12), id, id.slice(0, 6), `bank_web.2.${task}`, 'bank%5Fweb%2e2'].map(
        (name) => `/containers/${name}/exec`,
      ),
      '/v1.41/containers/bank_web.2/exec',
      '/containers/bank_web.2/exec/',
      '/containers/bank_web.2/%65xec',
      '/%63ontainers/bank_web.2/exec',
      '/containers/bank_web.2/exec?id=shop_web.2&node=h1',
      '/containers/bank_web.2/exec#/containers/shop_web.2/exec',
      'http://skein/containers/bank_web.2/exec',
    ]) {
      expect(await ask('ci', `POST ${path}`, SHELL), path).toMatch(OF_BANK);
    }
    for (const path of [
      '/containers/shop_web.2/../bank_web.2/exec',
      '/containers/shop_web.2%2F..%2Fbank_web.2/exec',
      '/containers/bank%255Fweb.2/exec',
      '/v1.41/v1.41/containers/bank_web.2/exec',
      '//containers/bank_web.2/exec',
      '/containers/bank_web.2/of-a-later-release',
    ]) {
      expect(await ask('ci', `POST ${path}`, SHELL), path).toMatch(/^(?:404|501) /);
      expect(await ask('ci', `POST ${path}`, SHELL, true), path).toMatch(/^403 /);
    }
    expect(bed.forwarded).toEqual([]);
  });

  it('is named to its node by the id that was checked', async () => {
    expect(await ask('ci', 'POST /v1.41/%63ontainers/shop_web.2/exec/?a=%26', SHELL)).toMatch(/^201 /);
    expect(bed.forwarded).toEqual([`POST /containers/${taskContainerId(idOf('shopwebtask2'))}/exec?a=%26`]);
  });

  it.each([1, 2])('in slot %i runs no privileged command', async (slot) => {
    for (const field of ['Privileged', 'privileged']) {
      expect(await ask('ci', `POST /containers/shop_web.${slot}/exec`, { ...SHELL, [field]: true })).toMatch(
        /^403 .*a privileged command needs the role admin/,
      );
    }
    expect(await ask('ci', `GET /containers/shop_web.${slot}/top?ps_args=axe`)).toMatch(/^403 /);
    expect(bed.forwarded).toEqual([]);
  });

  it.each([1, 2])('in slot %i keeps a command for the grant that has made it', async (slot) => {
    const { Id } = JSON.parse((await bed.ask('ci', `POST /containers/shop_web.${slot}/exec`, SHELL)).text);
    expect(await ask('ci', `POST /exec/${Id}/resize?h=1&w=1`)).toBe('200 ');
    bed.forwarded.length = 0;
    for (const call of [
      `POST /exec/${Id}/resize?h=1&w=1`,
      `GET /exec/${Id}/json`,
      `POST /exec/${Id}/start`,
    ]) {
      expect(await ask('ci2', call)).toMatch(/^404 /);
    }
    expect(await ask('ci2', `POST /exec/${Id}/start`, {}, true)).toMatch(/^404 /);
    expect(bed.forwarded).toEqual([]);
  });

  it.each([
    ['shop_agent', 'bind', '/srv'],
    ['shop_lent', 'secret', 'shop_lent'],
  ])('of %s has no shell until an admin allows its %s', async (service, kind, value) => {
    for (const call of [
      `POST /containers/${service}.1/exec`,
      `PUT /containers/${service}.2/archive?path=/`,
    ]) {
      expect(await ask('ci', call, SHELL)).toContain(`skein access allow shop ${kind}=${value}`);
    }
    await bed.ask('root', `POST /skein/access/allowances?stack=shop&kind=${kind}&value=${value}`);
    await expect.poll(() => ask('ci', `POST /containers/${service}.2/exec`, SHELL)).toMatch(/^201 /);
  });
});

describe('logs', () => {
  it.each([
    '/services/shop_web/logs?stdout=1',
    `/tasks/${idOf('shopwebtask2')}/logs?stdout=1`,
    '/skein/logs?stack=shop&grep=a',
    '/skein/logs?service=shop_web&grep=a',
    `/skein/logs?service=${idOf('shopwebtask1')}&grep=a`,
  ])('at %s are read only with their stack', async (path) => {
    expect(await ask('teller', `GET ${path}`)).toMatch(
      /^403 .*belongs to stack shop, and teller has only bank/,
    );
    expect(await ask('watcher', `GET ${path}`)).toMatch(/^200 /);
    expect(await ask('ci', `GET ${path}`)).toMatch(/^200 /);
  });

  it("of a service without a stack are an admin's", async () => {
    expect(await ask('watcher', 'GET /services/loose/logs?stdout=1')).toMatch(/^403 .*belongs to no stack/);
  });
});

describe('a volume', () => {
  it.each([
    'GET /volumes/bank_data',
    'DELETE /volumes/bank_data?force=1',
    `GET /skein/node/volumes/bank_data?node=${WORKER}`,
    `DELETE /skein/node/volumes/bank_data?node=${WORKER}`,
    `DELETE /skein/node/volumes/bank_data/?n%6Fde=${WORKER}`,
    'GET /skein/volumes/shipped?name=bank_data&name=shop_data',
    `GET /skein/volumes/shipped?name=bank_data&node=${WORKER}`,
    `GET /skein/volumes/of-stack?stack=bank&stack=shop&node=${WORKER}`,
    `POST /skein/volumes/of-stack?stack=bank&name=bank_data&node=${WORKER}`,
    `DELETE /skein/volumes/of-stack?stack=bank&name=bank_data&node=${WORKER}`,
  ])('of another stack is refused at %s', async (call) => {
    expect(await ask('ci', call)).toMatch(OF_BANK);
    expect(bed.forwarded.filter((one) => one !== 'GET /skein/node/volumes/bank_data')).toEqual([]);
  });

  it('is judged on the node that would remove it', async () => {
    const volume = (stack: string) => ({
      name: 'shop_x_data',
      driver: 'local',
      labels: { 'com.docker.stack.namespace': stack },
      options: {},
    });
    await bed.here.backend.volumes.create(volume('shop'));
    await bed.there.backend.volumes.create(volume('shop_x'));
    const call = 'DELETE /skein/node/volumes/shop_x_data';
    expect(await ask('ci', `${call}?node=${WORKER}`)).toMatch(/^403 .*belongs to stack shop_x/);
    expect(await ask('ci', `${call}?node=h1&node=${WORKER}`)).toMatch(/^400 /);
    expect(await ask('ci', `${call}?node=h1`)).toBe('204 ');
    expect(await ask('ci', `DELETE /skein/node/volumes/shop_data?node=${WORKER}`)).toBe('204 ');
    expect((await bed.there.backend.volumes.list()).map(({ name }) => name).sort()).toEqual([
      'bank_data',
      'shop_x_data',
    ]);
  });

  it('is checked before another node makes it', async () => {
    const create = (Name: string, DriverOpts = {}) =>
      ask('ci', `POST /skein/node/volumes/create?node=${WORKER}`, {
        Name,
        DriverOpts,
        Labels: { 'com.docker.stack.namespace': 'shop' },
      });
    expect(await create('shop_root', { type: 'none', o: 'bind', device: '/etc' })).toMatch(
      /^403 .*binds \/etc/,
    );
    expect(await create('bank_data')).toMatch(/^403 /);
    expect(await create('shop_x_data')).toMatch(/^403 .*belongs to stack shop_x/);
    expect(bed.forwarded.filter((call) => call.startsWith('POST'))).toEqual([]);
    expect(await create('shop_new')).toMatch(/^201 /);
    await bed.there.backend.volumes.remove('shop_new');
  });

  it('without labels belongs to the stack of its name', async () => {
    for (const name of ['shop_restored', 'bank_restored']) {
      await bed.here.backend.volumes.create({ name, driver: 'local', labels: {}, options: {} });
    }
    expect(await ask('ci', 'DELETE /volumes/bank_restored')).toMatch(/^403 /);
    expect(await ask('ci', 'DELETE /volumes/shop_restored')).toBe('204 ');
    await bed.here.backend.volumes.remove('bank_restored');
  });

  it('is listed only with its stack', async () => {
    const { Volumes } = JSON.parse((await bed.ask('teller', `GET /skein/node/volumes?node=${WORKER}`)).text);
    expect(Volumes).toMatchObject([{ Name: 'bank_data' }]);
  });

  it('is not dumped for another stack', async () => {
    expect(await ask('ci', 'POST /skein/backups/dump', { Names: ['bank_data'] })).toMatch(
      /^403 .*ci has only shop/,
    );
  });
});

it("a network of one node is an admin's", async () => {
  const network = { Name: 'shop_local', Driver: 'bridge' };
  expect(await ask('ci', 'POST /networks/create', network)).toMatch(/^403 .*a network of one node/);
  expect(await ask('root', 'POST /networks/create', network)).toMatch(/^201 /);
  expect(await ask('ci', 'DELETE /networks/shop_local')).toMatch(/^403 .*a network of one node/);
});

it("the manager refuses each change of another stack's object that the table leaves to it", async () => {
  const Labels = { 'com.docker.stack.namespace': 'bank' };
  const names = { services: 'bank_web', secrets: 'bank_key', configs: 'bank_file', networks: 'bank_net' };
  const routes = (await allRoutes(bed.here.backend)).filter(
    ({ method, path }) => ruleOf(method, path).role === 'deploy',
  );
  for (const [kind, Name] of Object.entries(names)) {
    const { Version, Spec } = JSON.parse((await bed.ask('root', `GET /${kind}/${Name}`)).text);
    for (const { method, path } of routes.filter((route) => route.path.includes(`/${kind}/`))) {
      const fresh = {
        Name: `${Name}2`,
        Labels,
        Driver: kind === 'networks' ? 'overlay' : undefined,
        Data: 'eA==',
        TaskTemplate: { ContainerSpec: { Image: 'web' } },
      };
      const body = method === 'DELETE' ? undefined : path.endsWith('/create') ? fresh : Spec;
      const call = `${method} ${path.replace(':id', Name)}?version=${Version?.Index}`;
      // The manager judges what a call would write. These three have nothing to do here, and say so.
      const idle = /^400 .*(?:has no canary|is not being rebalanced|is in use by)/;
      expect(await ask('ci', call, body), call).toMatch(new RegExp(`${OF_BANK.source}|${idle.source}`));
    }
  }
});

it.each(['secrets/bank_key', 'configs/bank_file'])(
  'an update of %s does not tell whether a guess is right',
  async (path) => {
    const { Spec, Version } = JSON.parse((await bed.ask('root', `GET /${path}`)).text);
    for (const guess of ['SECRET-bank', 'wrong']) {
      for (const sent of [
        { ...Spec, Data: btoa(guess) },
        { ...Spec, Labels: { ...Spec.Labels, note: guess } },
      ]) {
        expect(await ask('ci', `POST /${path}/update?version=${Version.Index}`, sent)).toMatch(OF_BANK);
      }
    }
  },
);
