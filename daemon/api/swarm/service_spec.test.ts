// A service spec goes in as JSON and comes out as the same JSON: every field that skein serves.
import { fail } from 'node:assert';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import { type ApiBed, apiBed, SELF } from '../../../test/support/api/api_bed.ts';
import { deviations } from '../../../test/support/api/engine_schemas.ts';
import { FULL_SERVICE_SPEC } from '../../../test/support/api/full_specs.ts';
import { config, network, secret, service } from '../../../test/support/objects.ts';

describe('service specs', () => {
  let bed: ApiBed;
  const create = async (payload: object) =>
    bed.app.inject({ method: 'POST', url: '/v1.41/services/create', payload });
  const specOf = async (ref: string) => (await bed.app.inject(`/services/${ref}`)).json().Spec;
  /** A minimal service with some fields of its own. */
  const small = (name: string, over: object = {}, container: object = {}, template: object = {}) => ({
    Name: name,
    TaskTemplate: { ContainerSpec: { Image: 'a', ...container }, ...template },
    ...over,
  });

  beforeAll(async () => {
    bed = await apiBed((tx) => {
      tx.create('network', network({ id: 'net1' }));
      tx.create('secret', secret({ id: 'sec1' }));
      tx.create('config', config({ id: 'cfg1' }));
    });
  });
  afterAll(() => bed.close());

  it('a spec with every field comes back as it went in', async () => {
    const created = await create(FULL_SERVICE_SPEC);
    expect(created.statusCode, created.body).toBe(201);
    const service = (await bed.app.inject(`/services/${created.json().ID}`)).json();
    expect(service.Spec).toEqual(FULL_SERVICE_SPEC);
    expect(deviations('1.50', 'GET /services/{id}', service)).toEqual([]);
  });

  it('an update with the spec as it was read changes the version alone', async () => {
    const before = (await bed.app.inject('/services/web')).json();
    const answer = await bed.app.inject({
      method: 'POST',
      url: `/services/web/update?version=${before.Version.Index}`,
      payload: before.Spec,
    });
    expect(answer.statusCode, answer.body).toBe(200);
    const after = (await bed.app.inject('/services/web')).json();
    expect(after.Version.Index).toBeGreaterThan(before.Version.Index);
    expect({ ...after, Version: before.Version, UpdatedAt: before.UpdatedAt }).toEqual(before);
  });

  it('lists one virtual address a network, as Docker does', async () => {
    await bed.store.update((tx) => {
      const virtualIps = ['10.0.0.2/24', 'fd00::2/64'].map((address) => ({ networkId: 'mesh', address }));
      tx.create(
        'service',
        service({ id: 'both', endpoint: { spec: { mode: 'vip', ports: [] }, ports: [], virtualIps } }),
      );
    });
    const { Endpoint } = (await bed.app.inject('/services/both')).json();
    expect(Endpoint.VirtualIPs).toEqual([{ NetworkID: 'mesh', Addr: '10.0.0.2/24' }]);
    expect(Endpoint.VirtualIPs6).toEqual([{ NetworkID: 'mesh', Addr: 'fd00::2/64' }]);
  });

  it('a minimal spec is one replica, with no default written out but on request', async () => {
    await create(small('small'));
    expect(await specOf('small')).toEqual({
      Name: 'small',
      Labels: {},
      TaskTemplate: {
        ContainerSpec: { Image: 'a', Isolation: 'default' },
        ForceUpdate: 0,
        Runtime: 'container',
      },
      Mode: { Replicated: { Replicas: 1 } },
    });
    expect(await specOf('small?insertDefaults=true')).toMatchObject({
      TaskTemplate: { RestartPolicy: { Condition: 'any', Delay: 5_000_000_000 } },
      UpdateConfig: { Parallelism: 1, FailureAction: 'pause' },
      EndpointSpec: { Mode: 'vip' },
    });
  });

  it('a monitor period of 0 is the default one, as with Docker', async () => {
    await create(small('watched', { UpdateConfig: { Monitor: 0 }, RollbackConfig: { Monitor: 0 } }));
    expect(await specOf('watched')).toMatchObject({
      UpdateConfig: { Monitor: 5_000_000_000 },
      RollbackConfig: { Monitor: 5_000_000_000 },
    });
  });

  it('unknown fields are ignored, names match in any case, null is absent', async () => {
    const answer = await create({
      ...small('lax', { Mode: { global: {} }, Wings: 2, UpdateConfig: null }, { env: ['A=1'], Fly: true }),
    });
    expect(answer.statusCode, answer.body).toBe(201);
    const spec = await specOf('lax');
    expect(spec.Mode).toEqual({ Global: {} });
    expect(spec.TaskTemplate.ContainerSpec.Env).toEqual(['A=1']);
    expect(spec).not.toHaveProperty('UpdateConfig');
    expect(spec).not.toHaveProperty('Wings');
  });

  it('networks beside the template, as before API 1.25, count too', async () => {
    await create(small('old', { Networks: [{ Target: 'net1' }] }));
    expect((await specOf('old')).TaskTemplate.Networks).toEqual([{ Target: 'net1' }]);
  });

  it('without a name it gets one of two words, and another when that is taken', async () => {
    const first = await create(small(''));
    const second = await create(small(''));
    const names = await Promise.all([first, second].map(async (made) => (await specOf(made.json().ID)).Name));
    expect(names[0]).toMatch(/^[a-z]+_[a-z]+$/);
    expect(new Set(names).size).toBe(2);
  });

  const refused: readonly (readonly [situation: string, payload: object, status: number, message: RegExp])[] =
    [
      ['a bad name', small('no spaces'), 400, /name .*must be valid as a DNS name/],
      ['a name that is taken', small('web'), 409, /name conflicts with an existing object: service web/],
      [
        'negative replicas',
        small('x', { Mode: { Replicated: { Replicas: -1 } } }),
        400,
        /-1 does not fit.*Replicas/,
      ],
      [
        'huge replicas',
        small('x', { Mode: { Replicated: { Replicas: 1e30 } } }),
        400,
        /1e\+30 does not fit.*Replicas/,
      ],
      [
        'half a replica',
        small('x', { Mode: { Replicated: { Replicas: 1.5 } } }),
        400,
        /Replicas of type integer/,
      ],
      ['two modes', small('x', { Mode: { Replicated: {}, Global: {} } }), 400, /only one service mode/],
      [
        'an unknown network',
        small('x', {}, {}, { Networks: [{ Target: 'nowhere' }] }),
        404,
        /network nowhere not found/,
      ],
      [
        'a bad constraint',
        small('x', {}, {}, { Placement: { Constraints: ['node.role ~ x'] } }),
        400,
        /constraint/,
      ],
      [
        'a port that is taken',
        small('x', { EndpointSpec: { Ports: [{ TargetPort: 1, PublishedPort: 8080 }] } }),
        400,
        /port '8080' is already in use by service 'web'/,
      ],
      [
        'memory below 4 MiB',
        small('x', {}, {}, { Resources: { Limits: { MemoryBytes: 1 } } }),
        400,
        /4 ?MiB/i,
      ],
      [
        'memory beyond all measure',
        small('x', {}, {}, { Resources: { Limits: { MemoryBytes: 1e300 } } }),
        400,
        /MemoryBytes/,
      ],
      [
        'a generic resource with an empty name',
        small(
          'x',
          {},
          {},
          {
            Resources: {
              Reservations: { GenericResources: [{ NamedResourceSpec: { Kind: 'gpu', Value: '' } }] },
            },
          },
        ),
        400,
        /'gpu=': give a kind and a whole number/,
      ],
      ['no image', { Name: 'x', TaskTemplate: { ContainerSpec: {} } }, 400, /image/],
      ['no container at all', { Name: 'x' }, 400, /image/],
      [
        'a text for a list',
        small('x', {}, { Env: 'A=1' }),
        400,
        /cannot read string into field ServiceSpec.TaskTemplate.ContainerSpec.Env of type array/,
      ],
      ['a number in a list of texts', small('x', {}, { Args: ['a', 1] }), 400, /Args\[1\] of type string/],
      [
        'a list for an object',
        small('x', { EndpointSpec: [] }),
        400,
        /cannot read array into field ServiceSpec.EndpointSpec/,
      ],
      [
        'a text for a number',
        small('x', {}, { StopGracePeriod: '10s' }),
        400,
        /StopGracePeriod of type integer/,
      ],
      [
        'an unknown word',
        small('x', { EndpointSpec: { Mode: 'magic' } }),
        400,
        /EndpointSpec.Mode: 'magic' .*vip, dnsrr/,
      ],
      [
        'an unknown secret',
        small('x', {}, { Secrets: [{ SecretID: 'no', SecretName: 'pw' }] }),
        400,
        /secret not found: pw/,
      ],
      ['two modes', small('x', { Mode: { ReplicatedJob: {}, GlobalJob: {} } }), 400, /only one service mode/],
      ['a plugin', small('x', {}, {}, { Runtime: 'plugin' }), 501, /not implemented: task runtime plugin/],
      [
        'an image mount',
        small('x', {}, { Mounts: [{ Type: 'image', Target: '/x' }] }),
        501,
        /mounts of type image/,
      ],
      [
        'a credential spec',
        small('x', {}, { Privileges: { CredentialSpec: { File: 'x' } } }),
        501,
        /CredentialSpec/,
      ],
    ];
  it.each(refused)('%s is refused', async (_situation, payload, status, message) => {
    const answer = await create(payload);
    expect(answer.json().message).toMatch(message);
    expect(answer.statusCode).toBe(status);
    expect((await bed.app.inject('/services/x')).statusCode).toBe(404);
  });

  it('a stale version, or none, changes nothing', async () => {
    const { Version, Spec } = (await bed.app.inject('/services/small')).json();
    const update = (query: string) =>
      bed.app.inject({ method: 'POST', url: `/services/small/update${query}`, payload: Spec });
    expect((await update(`?version=${Version.Index - 1}`)).json().message).toMatch(/update out of sequence/);
    expect((await update('')).json().message).toMatch(/invalid version ''/);
    expect((await update('?version=first')).statusCode).toBe(400);
    expect((await update(`?version=${Version.Index}&rollback=next`)).json().message).toBe(
      'unrecognized rollback option next',
    );
  });

  it('a rollback says that it opens a site, which a typed update does not', async () => {
    await bed.store.update((tx) => {
      const self = tx.get('node', SELF) ?? fail();
      const description = self.description ?? fail();
      const engine = { ...description.engine, plugins: FEATURE_PLUGINS };
      tx.update('node', { ...self, description: { ...description, engine } });
    });
    const site = (labels: object) =>
      small(
        'site',
        { Labels: { 'skein.domain': 'a.test:80', ...labels } },
        {},
        { Networks: [{ Target: 'net1' }] },
      );
    const open = site({});
    const closed = site({ 'skein.domain.allow': '192.0.2.7' });
    const created = await create(open);
    expect(created.statusCode, created.body).toBe(201);
    const warnings = async (payload: object, query = '') => {
      const version = (await bed.app.inject('/services/site')).json().Version.Index;
      const url = `/services/site/update?version=${version}${query}`;
      const answer = await bed.app.inject({ method: 'POST', url, payload });
      expect(answer.statusCode, answer.body).toBe(200);
      return String(answer.json().Warnings);
    };
    await warnings(closed);
    expect(await warnings(closed, '&rollback=previous')).toContain('site are now open to everybody');
    expect(await warnings(open, '&rollback=previous')).not.toContain('open to everybody');
    expect(await warnings(open)).not.toContain('open to everybody');
  });

  it('an update without credentials keeps the old ones, rollback takes the spec before', async () => {
    const auth = (username: string) => ({
      'x-registry-auth': Buffer.from(JSON.stringify({ username, password: 'p' })).toString('base64url'),
    });
    const kept = (id: string) => bed.store.view.get('service', id)?.spec.task.container.registryAuth;
    const create = await bed.app.inject({
      method: 'POST',
      url: '/services/create',
      headers: auth('ann'),
      payload: small('secured'),
    });
    const { ID: id } = create.json();
    const update = async (payload: object, headers: Record<string, string>, query = '') => {
      const version = (await bed.app.inject(`/services/${id}`)).json().Version.Index;
      const answer = await bed.app.inject({
        method: 'POST',
        url: `/services/${id}/update?version=${version}${query}`,
        headers,
        payload,
      });
      expect(answer.statusCode, answer.body).toBe(200);
    };
    await update(small('secured', { Labels: { a: '1' } }), {});
    expect(kept(id)).toBe(auth('ann')['x-registry-auth']);
    await update(small('secured', { Labels: { a: '2' } }), auth('bob'));
    expect(kept(id)).toBe(auth('bob')['x-registry-auth']);
    await update(small('secured', { Labels: { a: '3' } }), {}, '&registryAuthFrom=previous-spec');
    expect(kept(id)).toBe(auth('ann')['x-registry-auth']);
    await update(small('secured'), {}, '&rollback=previous');
    expect((await specOf(id)).Labels).toEqual({ a: '2' });
    // docker 29 says so in every plain update.
    await update(small('secured', { Labels: { a: '4' } }), {}, '&rollback=none');
    expect((await specOf(id)).Labels).toEqual({ a: '4' });
  });
});
