// POST /containers/create takes whatever a client sends: it makes the container, or says what is wrong with the request.
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Fields as JsonFields } from '../../../shared/json_fields.ts';
import { type ApiBed, apiBed } from '../../../test/support/api/api_bed.ts';
import { bodiesOf } from '../../../test/support/api/schema_bodies.ts';
import { readContainerConfig } from './json/container_config.ts';

type Fields = Readonly<Record<string, fc.Arbitrary<unknown>>>;

const odd = fc.constantFrom(
  '',
  'a',
  '/a',
  '/a/../..',
  '../x',
  'a b',
  'é\n',
  '\0',
  '-1',
  '{{.ID}}',
  'x'.repeat(300),
);
const text = fc.oneof({ weight: 4, arbitrary: fc.constantFrom('a', '/a') }, odd);
const number = fc.constantFrom(0, 1, -1, 100, 5000, 4_194_304, 1e15, 2 ** 53, 0.5);
const texts = fc.array(text, { maxLength: 3 });
const map = fc.dictionary(text, fc.oneof(text, fc.constant({})), { maxKeys: 2 });
const port = fc.constantFrom('80/tcp', '81/tcp', '82', '80', '0/tcp', '53/udp', '99999', 'x/y', '80/TCP');
const one = <T>(...values: T[]) => fc.oneof({ weight: 8, arbitrary: fc.constantFrom(...values) }, odd);

const CONFIG: Fields = {
  Hostname: text,
  Domainname: text,
  User: text,
  WorkingDir: text,
  Env: texts,
  Labels: map,
  OnBuild: texts,
  Cmd: texts,
  Entrypoint: texts,
  Shell: texts,
  Tty: fc.boolean(),
  OpenStdin: fc.boolean(),
  ExposedPorts: fc.dictionary(port, fc.constant({})),
  Volumes: fc.dictionary(text, fc.constant({})),
  StopSignal: one('SIGTERM', '9', 'RTMIN+3', '77'),
  StopTimeout: number,
  MacAddress: text,
  Healthcheck: fc.record({ Test: fc.array(one('CMD', 'NONE')), Interval: number, Retries: number }),
};

const mount = fc.record(
  {
    Type: one('bind', 'volume', 'tmpfs', 'image'),
    Source: one('/tmp', '/no/such', 'data'),
    Target: one('/m', '/proc/x', '/'),
    ReadOnly: fc.boolean(),
    BindOptions: fc.record({ Propagation: one('rshared'), ReadOnlyForceRecursive: fc.boolean() }),
    VolumeOptions: fc.record({
      DriverConfig: fc.record({ Name: one('local', 'nfs'), Options: map }),
      Subpath: text,
    }),
    TmpfsOptions: fc.record({ SizeBytes: number, Mode: number }),
  },
  { requiredKeys: [] },
);

const HOST: Fields = {
  Binds: fc.array(one('/tmp:/t:ro', 'v:/v', 'a:b:c', '/x')),
  Tmpfs: fc.dictionary(one('/t'), one('size=1m')),
  Mounts: fc.array(mount, { maxLength: 2 }),
  PortBindings: fc.dictionary(port, fc.array(map)),
  NetworkMode: one('host', 'none', 'bridge', 'default', 'container:x'),
  PublishAllPorts: fc.boolean(),
  Memory: number,
  MemorySwap: number,
  MemorySwappiness: number,
  NanoCpus: number,
  PidsLimit: number,
  OomScoreAdj: number,
  CapAdd: fc.array(one('ALL', 'NET_ADMIN')),
  CapDrop: fc.array(one('all')),
  Ulimits: fc.array(fc.record({ Name: one('nofile', 'core'), Soft: number, Hard: number }), { maxLength: 2 }),
  Sysctls: fc.dictionary(one('net.core.somaxconn', 'kernel.shmmax', 'kernel.panic'), text),
  SecurityOpt: fc.array(
    one(
      'seccomp={}',
      'seccomp=unconfined',
      'apparmor=mine',
      'seccomp={"defaultAction":"SCMP_ACT_LOG"}',
      'label=x',
    ),
  ),
  LogConfig: fc.record({ Type: one('json-file', 'syslog'), Config: map }),
  ExtraHosts: texts,
  Dns: texts,
  RestartPolicy: fc.record({ Name: one('always'), MaximumRetryCount: number }),
  AutoRemove: fc.boolean(),
  Init: fc.boolean(),
  ReadonlyRootfs: fc.boolean(),
  GroupAdd: texts,
  Privileged: fc.boolean(),
  ShmSize: number,
};

/** Few fields at a time, so that many pass; now and then one holds anything. */
function some(fields: Fields): fc.Arbitrary<Readonly<Record<string, unknown>>> {
  const field = fc
    .constantFrom(...Object.keys(fields))
    .chain((name) =>
      fc
        .oneof(
          { weight: 12, arbitrary: fields[name] ?? text },
          { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 2 }) },
        )
        .map((value) => [name, value] as const),
    );
  return fc.array(field, { maxLength: 2 }).map((entries) => Object.fromEntries(entries));
}

describe('a new container', () => {
  let bed: ApiBed;
  beforeAll(async () => {
    bed = await apiBed();
    await bed.app.inject({
      method: 'POST',
      url: '/images/create?fromSrc=-&repo=web&tag=1',
      headers: { 'content-type': 'text/plain' },
      payload: Buffer.alloc(1024),
    });
  });
  afterAll(() => bed.close());

  const create = (payload: object) =>
    bed.app.inject({
      method: 'POST',
      url: '/containers/create',
      payload: { Image: 'web:1', Cmd: ['sh'], ...payload },
    });

  it.each([
    [{ Cmd: null }, 'no command specified'],
    [{ Cmd: [''] }, 'exec: "": executable file not found in $PATH'],
    [
      { HostConfig: { NanoCpus: 99e9 } },
      'range of CPUs is from 0.01 to 2.00, as there are only 2 CPUs available',
    ],
    [{ HostConfig: { Ulimits: [{ Name: 'nofile', Soft: 1, Hard: -1 }] } }, 'sysctl fs.nr_open'],
    [{ HostConfig: { SecurityOpt: ['apparmor=mine'] } }, undefined],
    [
      { HostConfig: { Mounts: [{ Type: 'bind', Source: '/no/such', Target: '/m' }] } },
      'bind source path does not exist: /no/such',
    ],
    [
      { HostConfig: { NetworkMode: 'host', Sysctls: { 'net.core.somaxconn': '1' } } },
      'host network namespace',
    ],
  ])('%j: %s', async (payload, words) => {
    const answer = await create(payload);
    expect(answer.statusCode).toBe(words === undefined ? 201 : 400);
    expect(answer.body).toContain(JSON.stringify(words ?? '').slice(1, -1));
  });

  it('shows before its first start what was asked for', async () => {
    const HostConfig = {
      Binds: ['data:/data:ro'],
      Tmpfs: { '/run': 'size=1m' },
      SecurityOpt: ['apparmor=docker-default'],
    };
    const asked = { Env: ['A=1', 'FOO'], ExposedPorts: { '80/tcp': {} }, Shell: ['/bin/ash', '-c'] };
    const { Id } = (await create({ ...asked, Volumes: { '/anon': {} }, HostConfig })).json();
    const told = (await bed.app.inject(`/containers/${Id}/json`)).json();
    expect(told).toMatchObject({ HostConfig, Config: { ...asked, Env: expect.arrayContaining(asked.Env) } });
    expect(told.HostConfig.Mounts).toEqual([]);
    const volumes = told.Mounts.filter(({ Type }: { Type: string }) => Type === 'volume');
    expect(volumes).toMatchObject([
      { Name: 'data', Destination: '/data', RW: false, Source: expect.stringContaining('/volumes/data/') },
      { Name: expect.stringMatching(/^[0-9a-f]{64}$/), Destination: '/anon', RW: true },
    ]);
  });

  it('is made, or refused with a sentence, whatever the body; never a failure of the daemon', async () => {
    const body = fc.record({
      config: some(CONFIG),
      HostConfig: some(HOST),
      endpoints: fc.oneof(
        { weight: 8, arbitrary: fc.constant({}) },
        {
          weight: 1,
          arbitrary: fc.dictionary(one('bridge', 'default'), fc.record({ Aliases: texts, MacAddress: text })),
        },
      ),
    });
    const answers = new Map<number, number>();
    await fc.assert(
      fc.property(body, async ({ config, HostConfig, endpoints }) => {
        const payload = {
          ...config,
          HostConfig,
          NetworkingConfig: { EndpointsConfig: endpoints },
        };
        const answer = await create(payload);
        answers.set(answer.statusCode, (answers.get(answer.statusCode) ?? 0) + 1);
        // 404: the container whose namespaces it joins is missing.
        expect([201, 400, 404, 501], answer.body).toContain(answer.statusCode);
        if (answer.statusCode === 201) {
          const url = `/containers/${answer.json().Id}`;
          expect((await bed.app.inject(`${url}/json`)).statusCode).toBe(200);
          expect((await bed.app.inject({ method: 'DELETE', url: `${url}?v=1` })).statusCode).toBe(204);
        } else {
          expect(answer.json().message.length).toBeGreaterThan(10);
        }
      }),
      { seed: 12, numRuns: 400 },
    );
    // The bodies are neither all wrong nor all right.
    expect(Math.min(answers.get(201) ?? 0, answers.get(400) ?? 0)).toBeGreaterThan(40);
  });

  it('never fails the daemon, whatever the fields that Docker describes hold', {
    timeout: 3_600_000,
  }, async () => {
    const numRuns = process.env['SKEIN_LONG_TESTS'] === '1' ? 10_000 : 200;
    const body = fc.tuple(bodiesOf('ContainerConfig'), bodiesOf('HostConfig'), bodiesOf('EndpointSettings'));
    await fc.assert(
      fc.property(body, async ([config, HostConfig, endpoint]) => {
        const EndpointsConfig = Object.keys(endpoint).length > 1 ? { net: endpoint } : {};
        const answer = await create({ ...config, HostConfig, NetworkingConfig: { EndpointsConfig } });
        expect([201, 400, 404, 409, 501], answer.body).toContain(answer.statusCode);
        if (answer.statusCode === 201) {
          const url = `/containers/${answer.json().Id}`;
          expect((await bed.app.inject(`${url}/json`)).statusCode).toBe(200);
          expect((await bed.app.inject({ method: 'DELETE', url: `${url}?v=1` })).statusCode).toBe(204);
        }
      }),
      { seed: 50, numRuns },
    );
  });
});

it('takes a string for a command and null for a text, as Go does', () => {
  const body = { image: 'web:1', cmd: '/bin/ls', Labels: { a: null }, HostConfig: { CapAdd: 'NET_ADMIN' } };
  expect(readContainerConfig(new JsonFields(body, 'Config')).spec).toMatchObject({
    args: ['/bin/ls'],
    labels: { a: '' },
    capabilityAdd: ['NET_ADMIN'],
  });
});
