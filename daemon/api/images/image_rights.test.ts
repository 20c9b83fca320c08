// What the role `deploy` may do with images and builds, through the API.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { type ImageRegistry, imageRegistry } from '../../../test/support/images/image_registry.ts';
import { tarOfFiles } from '../../../test/support/images/tar.ts';

let registry: ImageRegistry;
let bed: ApiBed;
let foreignId = '';

const TAR = { 'content-type': 'application/x-tar' };

/** @returns the status and the body */
async function ask(as: string, call: string, payload?: object): Promise<string> {
  const [method, url] = call.split(' ') as ['GET', string];
  const headers = { ...(as !== 'root' && { 'skein-as': as }), ...(Buffer.isBuffer(payload) && TAR) };
  const { statusCode, body } = await bed.app.inject({ method, url, headers, ...(payload && { payload }) });
  return `${statusCode} ${body}`;
}

const build = (as: string, Dockerfile: string, query = '') =>
  ask(as, `POST /build?${query}`, tarOfFiles({ Dockerfile }));
const idIn = (answer: string) => /"ID":"(sha256:\w+)"/.exec(answer)?.[1] ?? '';

function createService(as: string, Name: string, Image: string, Mounts: object[] = []) {
  const Labels = { 'com.docker.stack.namespace': Name.split('_')[0] };
  return ask(as, 'POST /services/create', {
    Name,
    Labels,
    TaskTemplate: { ContainerSpec: { Image, Mounts } },
  });
}

/** Runs the command that a refusal advises. */
async function followAdvice(refusal: string): Promise<void> {
  const [, stack, kind, value = ''] =
    /skein access allow '?([^ ']+)'? ([\w-]+)(?:=([^"\\]+))?/.exec(refusal) ?? [];
  const before = bed.backend.accessBook.allowances.length;
  expect(
    await ask('root', `POST /skein/access/allowances?stack=${stack}&kind=${kind}&value=${value}`),
  ).toMatch(/^20/);
  await expect.poll(() => bed.backend.accessBook.allowances.length).toBe(before + 1);
}

beforeAll(async () => {
  registry = await imageRegistry([
    { repository: 'library/postgres', tag: '16', text: 'public' },
    { repository: 'library/base', tag: '1', text: 'of a stranger' },
  ]);
  bed = await apiBed(undefined, registry.address);
  await bed.addGrant({ name: 'ci', role: 'deploy', stacks: ['shop'] });
  await bed.addGrant({ name: 'previews', role: 'deploy', stacks: ['billing-*'] });
  await build('root', 'FROM scratch\nENV BASE=1', 't=base:1');
  foreignId = idIn(
    await build('root', 'FROM scratch\nENV KEY=hidden', 't=billing-api-server:1&t=corp/billing:1'),
  );
  expect(await createService('root', 'billing_api-server', 'billing-api-server:1')).toMatch(/^201/);
  expect(await createService('root', 'shop-admin_web', 'shop-admin-web:1')).toMatch(/^201/);
  expect(await createService('root', 'other_web', 'shop-lent:1')).toMatch(/^201/);
});

afterAll(async () => {
  await bed.close();
  await registry.close();
});

describe('the daily work of a stack', () => {
  it('builds on a shared image, names the result by its id, runs it and removes it', async () => {
    const id = idIn(await build('ci', 'FROM base:1\nENV OWN=1'));
    expect(await ask('ci', `POST /images/${id}/tag?repo=shop-web&tag=build-0123456789ab`)).toMatch(/^201/);
    expect(await ask('ci', 'GET /images/shop-web:build-0123456789ab/json')).toContain(id);
    expect(await createService('ci', 'shop_web', 'shop-web:build-0123456789ab')).toMatch(/^201/);
    expect(await build('ci', 'FROM base:1\nENV OWN=2', 't=shop_tool')).toContain('Successfully tagged');
    expect(await ask('ci', 'DELETE /images/shop_tool')).toMatch(/^200/);
  });

  it('goes back to an earlier image of its service, although that has lost its name', async () => {
    const rebuild = async (version: number) =>
      idIn(await build('root', `FROM scratch\nENV VERSION=${version}`, 't=wiki:1'));
    const update = async (Image: string) => {
      const { Version, Spec } = JSON.parse((await ask('ci', 'GET /services/shop_wiki')).slice(4));
      const TaskTemplate = { ...Spec.TaskTemplate, ContainerSpec: { Image } };
      return ask('ci', `POST /services/shop_wiki/update?version=${Version.Index}`, { ...Spec, TaskTemplate });
    };
    const earlier = await rebuild(1);
    expect(await createService('ci', 'shop_wiki', 'wiki:1')).toMatch(/^201/);
    const foreign = await rebuild(2);
    expect(await createService('root', 'billing_wiki', 'wiki:1')).toMatch(/^201/);
    await rebuild(3);
    expect(await update('base:1')).toMatch(/^200/);
    expect(await update('shop-wiki:1')).toMatch(/^200/);

    expect(await ask('ci', `GET /images/${foreign}/json`)).toContain('has no name');
    expect(await update(`wiki:1@${foreign}`)).toContain('has no name');
    expect(await ask('previews', `GET /images/${earlier}/json`)).toContain('has no name');
    expect(await ask('ci', `GET /images/${earlier}/json`)).toMatch(/^200/);
    expect(await update(`wiki:1@${earlier}`)).toMatch(/^200/);
  });

  it('keeps an image that its service has named by id', async () => {
    const earlier = idIn(await build('root', 'FROM scratch\nENV BLOG=1', 't=blog:1'));
    expect(await createService('ci', 'shop_blog', `blog:1@${earlier}`)).toMatch(/^201/);
    await build('root', 'FROM scratch\nENV BLOG=2', 't=blog:1');
    expect(await ask('ci', `GET /images/${earlier}/json`)).toMatch(/^200/);
    expect(await ask('previews', `GET /images/${earlier}/json`)).toContain('Only an admin');
  });

  it('pulls and runs a public image, and ships a large folder', async () => {
    expect(await ask('ci', 'POST /images/create?fromImage=postgres&tag=16')).toContain('Downloaded');
    expect(await createService('ci', 'shop_db', 'postgres:16')).toMatch(/^201/);
    const call = 'POST /images/create?fromSrc=-&repo=localhost/skein-files:shop_site-1a2b3c.0123';
    expect(await ask('ci', call, tarOfFiles({ a: 'b' }))).toMatch(/^200.*sha256/);
  });
});

describe("another stack's image", () => {
  const references = () => [
    'billing-api-server:1',
    'docker.io/library/billing-api-server:1',
    'corp/billing:1',
    foreignId,
    foreignId.slice(7, 15),
    `postgres@${foreignId}`,
  ];

  it('cannot be read, pushed, renamed, built on or run, by any name or id', async () => {
    for (const name of references()) {
      const answers = [
        await ask('ci', `GET /images/${name}/json`),
        await ask('ci', `GET /images/${name}/history`),
        await ask('ci', `GET /images/${name}/get`),
        await ask('ci', `GET /images/get?names=base:1&names=${name}`),
        await ask('ci', `POST /images/${name}/tag?repo=shop-loot`),
        await ask('ci', `DELETE /images/${name}?force=1`),
        await createService('ci', 'shop_loot', name),
        await build('ci', `FROM ${name}\nENV A=b`),
        await build('ci', `FROM scratch\nCOPY --from=${name} / /`),
      ];
      for (const answer of answers) {
        expect(answer, name).toMatch(/ci may not use|ci has only shop/);
      }
    }
    expect(await ask('ci', 'GET /images/get?names=corp/billing')).toMatch(/^403/);
    expect(await ask('ci', 'POST /images/corp/billing/push')).toMatch(/^403/);
    expect(bed.images.find(foreignId)?.repoTags).toHaveLength(2);
  });

  it('shows no list of shipped files', async () => {
    expect(await ask('ci', 'GET /skein/images/shipped?archive=billing_x.1')).toMatch(/^403/);
  });

  it('cannot be mounted as shipped files', async () => {
    const Labels = { 'skein.files.image': `localhost/skein-files:shop_x.1@${foreignId}` };
    const mount = { Type: 'volume', Source: 'shop_x', Target: '/x', VolumeOptions: { Labels } };
    expect(await createService('ci', 'shop_loot', 'base:1', [mount])).toContain(
      'stack billing has the image name',
    );
  });

  it('leaves a preview its first build, beside the live stack', async () => {
    const named = (name: string) => build('previews', 'FROM scratch\nENV A=preview', `t=${name}`);
    expect(await named('billing-fix-1-web:build-0123456789ab')).toContain('Successfully tagged');
    for (const name of ['billing-web', 'billing-api-server:2']) {
      expect(await named(name)).toContain('stack billing has the image name');
    }
  });

  it('is named together with all else that a plan lacks, and its advice only lends it', async () => {
    await build('root', 'FROM scratch\nENV BASE=java', 't=billing-java:1');
    const ContainerSpec = {
      Image: 'billing-java:1',
      Mounts: [{ Type: 'bind', Source: '/srv', Target: '/srv' }],
    };
    const Labels = { 'com.docker.stack.namespace': 'shop' };
    const Services = [{ Name: 'shop_x', Labels, TaskTemplate: { ContainerSpec } }];
    expect(await ask('ci', 'POST /skein/dry-run/rights', { Services })).toMatch(
      /^403.*bind=\/srv.*image-ro=billing-java/,
    );
    await followAdvice(await createService('ci', 'shop_java', 'billing-java:1'));
    expect(await createService('ci', 'shop_java', 'billing-java:1')).toMatch(/^201/);
    expect(await ask('ci', 'DELETE /images/billing-java:1')).toMatch(/^403/);
  });

  it('is not won by a stack with a longer name', async () => {
    expect(await createService('previews', 'billing-api_a', 'base:1')).toMatch(/^201/);
    expect(await ask('previews', 'GET /images/billing-api-server:1/json')).toMatch(/^403/);
  });
});

describe('a name', () => {
  const NAMES = ['postgres:16', 'shop', 'shop/web', 'billing-web', 'shop-admin-web:2', 'shop-lent:1'];

  it.each([...NAMES, 'localhost/skein-files:billing_x.1'])('%s cannot be given to an image', async (name) => {
    const before = bed.images.find(name)?.id;
    const archive = tarOfFiles({
      'manifest.json': JSON.stringify([
        { Config: 'config.json', RepoTags: [name.includes(':') ? name : `${name}:latest`], Layers: [] },
      ]),
      'config.json': JSON.stringify({
        os: 'linux',
        architecture: 'amd64',
        rootfs: { type: 'layers', diff_ids: [] },
      }),
    });
    for (const answer of [
      await build('ci', 'FROM scratch\nENV A=b', `t=${name}`),
      await ask('ci', `POST /images/base:1/tag?repo=${name}`),
      await ask('ci', `POST /images/create?fromSrc=-&repo=${name}`, tarOfFiles({ a: 'b' })),
      await ask('ci', 'POST /images/load', archive),
    ]) {
      expect(answer).toMatch(/ci may not use|ci has only shop/);
    }
    expect(bed.images.find(name)?.id).toBe(before);
  });

  it('that an admin has made is not replaced by a pull', async () => {
    const before = bed.images.find('base:1')?.id;
    expect(await ask('ci', 'POST /images/create?fromImage=base&tag=1')).toMatch(/^403/);
    expect(await ask('ci', 'POST /images/create?fromImage=base')).toMatch(/^403/);
    expect(await build('ci', 'FROM base:1\nENV A=b', 'pull=1')).toContain('ci may not use');
    expect(await ask('ci', 'POST /images/create?fromImage=postgres&tag=16&platform=linux/s390x')).toMatch(
      /^403/,
    );
    expect(bed.images.find('base:1')?.id).toBe(before);
  });

  it('is given by the advised allowance, and is then closed to others', async () => {
    const tagged = () => build('ci', 'FROM scratch\nENV A=c', 't=registry.test/shop/web:1');
    await followAdvice(await tagged());
    expect(await tagged()).toContain('Successfully tagged');
    expect(await ask('previews', 'GET /images/registry.test/shop/web:1/json')).toContain('stack shop has');
  });
});

describe('a build', () => {
  it.each([
    ['FROM scratch\nENV A=b', 'networkmode=host', 'network=host'],
    ['FROM scratch\nENV A=b', 'networkmode=billing_default', 'network=billing_default'],
    ['FROM scratch\nENV A=b', 'networkmode=container:other', 'needs the role admin'],
    ['FROM scratch\nENV A=b', 'cgroupparent=/', 'needs the role admin'],
    ['FROM scratch\nENV A=b', 'version=2&networkmode=host', 'network=host'],
    ['FROM scratch\nRUN --network=host true', '', 'network=host'],
    ['FROM scratch\nADD http://127.0.0.1:1/a /a', '', 'allow shop download'],
    ['FROM scratch\nADD git://127.0.0.1:1/a.git /a', '', 'allow shop download'],
    ['', 'remote=http://127.0.0.1:1/a', 'allow shop download'],
  ])('reaches nothing of the host: %j %s', async (Dockerfile, query, refusal) => {
    expect(await build('ci', Dockerfile, query)).toContain(refusal);
  });

  it('loads an address after the advised allowance', async () => {
    const adding = () => build('previews', `FROM scratch\nADD http://${registry.address}/missing /a`);
    await followAdvice(await adding());
    expect(await adding()).toContain('cannot load');
  });

  it("finds its own steps in the cache, and nobody else's", async () => {
    const Dockerfile = 'FROM scratch\nENV SAME=1';
    await build('root', Dockerfile);
    expect(await build('ci', Dockerfile)).not.toContain('Using cache');
    expect(await build('ci', Dockerfile)).toContain('Using cache');
    expect(await build('previews', Dockerfile)).not.toContain('Using cache');
    expect(await ask('ci', 'POST /build/prune')).toMatch(/^403/);
  });
});
