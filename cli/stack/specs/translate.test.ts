import { describe, expect, it } from 'vitest';
import { type ClusterState, mountsOf, type WantedStack } from '../model.ts';
import { makePlan } from '../plan/plan.ts';
import { deployed, EMPTY, wantedOf } from '../test/project_bed.ts';

const task = (TaskTemplate: object) => ({ TaskTemplate });
const container = (ContainerSpec: object) => task({ ContainerSpec });
const devices = (list: string) => container({ Labels: { 'skein.devices': list } });
const reserving = (device: object) => ({ deploy: { resources: { reservations: { devices: [device] } } } });

it.each<readonly [object, object]>([
  [{}, task({ RestartPolicy: { Condition: 'on-failure' } })],
  [{ restart: 'unless-stopped' }, task({ RestartPolicy: { Condition: 'any' } })],
  [{ restart: 'on-failure:2' }, task({ RestartPolicy: { Condition: 'on-failure', MaxAttempts: 2 } })],
  [
    { mem_limit: '64m', cpu_quota: 50_000 },
    task({ Resources: { Limits: { MemoryBytes: 2 ** 26, NanoCPUs: 5e8 } } }),
  ],
  [{ container_name: 'my.app' }, task({ Networks: [{ Target: 's_default', Aliases: ['a', 'my.app'] }] })],
  [{ shm_size: '1k' }, container({ Labels: { 'skein.shm-size': '1024' } })],
  [{ gpus: 'all' }, devices('nvidia.com/gpu=all')],
  [
    { gpus: [{ count: 2 }], devices: ['/dev/dri'] },
    devices('/dev/dri:/dev/dri:rwm,nvidia.com/gpu=0,nvidia.com/gpu=1'),
  ],
  [reserving({ capabilities: ['gpu'] }), devices('nvidia.com/gpu=all')],
  [
    reserving({ driver: 'nvidia', capabilities: ['compute'], device_ids: ['3'] }),
    devices('nvidia.com/gpu=3'),
  ],
  [
    reserving({ driver: 'cdi', capabilities: ['gpu'], device_ids: ['amd.com/gpu=0'] }),
    devices('amd.com/gpu=0'),
  ],
  [{ runtime: 'nvidia', environment: ['NVIDIA_VISIBLE_DEVICES=1'] }, devices('nvidia.com/gpu=1')],
  [
    { mem_limit: '1m', memswap_limit: '3m', mem_swappiness: 10 },
    task({ Resources: { SwapBytes: 2 ** 21, MemorySwappiness: 10 } }),
  ],
  [{ mem_limit: '1m', memswap_limit: -1 }, task({ Resources: { SwapBytes: -1 } })],
  [
    { uts: 'host', domainname: 'lan' },
    container({ Hostname: '{{.Node.Hostname}}', Sysctls: { 'kernel.domainname': 'lan' } }),
  ],
  [
    { pre_stop: [{ command: 'a b', user: 'u', environment: ['A=1'] }] },
    container({ Labels: { 'skein.pre-stop': '[{"command":["a","b"],"env":["A=1"],"user":"u"}]' } }),
  ],
  [
    { networks: { default: { interface_name: 'lan' } } },
    task({ Networks: [{ DriverOpts: { 'com.docker.network.endpoint.ifname': 'lan' } }] }),
  ],
  [{ entrypoint: '', command: 'ls -l' }, container({ Command: ['ls', '-l'] })],
  [
    { environment: ['A={{x}}', 'B={{.Task.Slot}}', 'C'] },
    container({ Env: ['A={{"{{"}}x}}', 'B={{.Task.Slot}}'] }),
  ],
  [
    { tmpfs: '/t:size=1k,mode=700' },
    container({ Mounts: [{ TmpfsOptions: { SizeBytes: 1024, Mode: 0o700 } }] }),
  ],
  [{ volumes: ['/data'] }, container({ Mounts: [{ Source: expect.stringMatching(/^s_a-data-/) }] })],
  [{ network_mode: 'host' }, container({ Mounts: [{ Target: '/.skein-home' }] })],
  [{ ports: ['127.0.0.1:81:80', '[::1]:81:80'] }, { EndpointSpec: { Ports: [{ Name: '@127.0.0.1,::1' }] } }],
])('translates %j', async (a, spec) => {
  expect(await wantedOf({ a })).toMatchObject({ services: [spec], warnings: [], problems: [] });
});

it.each([
  ['warnings', 'cpu_shares', 2],
  ['problems', 'pre_start', [{ command: 'ls' }]],
  ['problems', 'post_start', [{ command: 'ls', working_dir: 'tmp' }]],
  ['warnings', 'network_mode', 'container:x'],
  ['problems', 'network_mode', 'container:s-a-1'],
  ['problems', 'deploy', { endpoint_mode: 'dns' }],
  ['problems', 'deploy', { update_config: { failure_action: 'stop' } }],
  ['problems', 'deploy', reserving({ capabilities: ['tpu'] }).deploy],
  ['problems', 'gpus', [{ count: 1e9 }]],
  ['problems', 'memswap_limit', '1g'],
  ['problems', 'restart', 'sometimes'],
  ['problems', 'volumes', ['./nginx.conf:/etc/nginx.conf']],
] as const)('has %s that name the place of %s', async (kind, key, value) => {
  expect((await wantedOf({ a: { [key]: value } }))[kind]).toEqual([
    expect.stringContaining(`compose.yaml:1: services.a.${key}`),
  ]);
});

it('makes a migration a job, which also holds back the services behind its dependents', async () => {
  const { services } = await wantedOf({
    a: {},
    b: { depends_on: { a: { condition: 'service_completed_successfully' } } },
    c: { depends_on: ['b'] },
  });
  expect(services).toMatchObject([
    { Mode: { ReplicatedJob: {} }, ...task({ RestartPolicy: { Condition: 'none' } }) },
    { Labels: { 'skein.depends-on': 's_a:completed' } },
    { Labels: { 'skein.depends-on': 's_a:completed,s_b:started' } },
  ]);
});

describe('a data folder', () => {
  const db = { volumes: ['./data/db:/db'] };
  const all = { volumes: ['./data:/all'] };
  const live = { 'data/db/PG_VERSION': '17' };
  const ofService = ({ services }: WantedStack, name = 's_db') =>
    services.filter(({ Name }) => Name === name).flatMap(mountsOf);

  it.each([
    ['a database appears on the laptop', { db }, {}, { db }, live],
    ['the laptop lacks it', { db }, live, { db }, {}],
    ['the folder above gets a bind', { db }, {}, { db, all }, {}],
    ['the folder above loses its bind', { db, all }, {}, { db }, {}],
    ['files around it change', { db, all }, { 'data/x': '1' }, { db, all }, { 'data/x': '2' }],
  ])('keeps its mount when %s', async (_, first, before, second, after) => {
    const wanted = await wantedOf(first, { files: before });
    expect(ofService(await wantedOf(second, { files: after, cluster: deployed(wanted) }))).toEqual(
      ofService(wanted),
    );
  });

  const labelled = (source: string) => ({
    volumes: [{ type: 'bind', source, target: '/db', volume: { labels: { 'skein.mirror': '10g' } } }],
  });

  it('takes the labels of the long form, and keeps its volume', async () => {
    const first = await wantedOf({ db });
    const later = await wantedOf({ db: labelled('./data/db') }, { cluster: deployed(first) });
    expect([ofService(later), later.warnings]).toMatchObject([
      [{ Source: ofService(first)[0]?.Source, VolumeOptions: { Labels: { 'skein.mirror': '10g' } } }],
      [],
    ]);
  });

  it('warns of such a label on a folder of the node', async () => {
    const { warnings } = await wantedOf({ db: labelled('/srv/db') });
    expect(warnings).toEqual([expect.stringContaining('the label skein.mirror is ignored')]);
  });

  it('is seen by a later bind of a folder inside or above', async () => {
    for (const first of [{ db }, { all }]) {
      const wanted = await wantedOf({ db, all }, { cluster: deployed(await wantedOf(first)) });
      expect(ofService(wanted, 's_all').map(({ Source }) => Source)).toContain(ofService(wanted)[0]?.Source);
    }
  });

  it.each([
    ['is read-only', {}, undefined, []],
    ['still has a writer', { db }, 'true', [expect.stringContaining('bind it with :ro everywhere')]],
  ])('gets later files in its volume or a warning, if it %s', async (_, rest, once, warnings) => {
    const first = await wantedOf({ web: db }, { files: { 'data/db/.gitkeep': '' } });
    const later = await wantedOf(
      { web: { volumes: ['./data/db:/db:ro'] }, ...rest },
      { files: { 'data/db/plugin': '1' }, cluster: deployed(first) },
    );
    const [[before], [after]] = [ofService(first, 's_web'), ofService(later, 's_web')];
    expect([after?.Source, after?.VolumeOptions?.Labels?.['skein.files.once']]).toEqual([
      before?.Source,
      once,
    ]);
    expect([later.payloads.length, later.warnings]).toEqual([once ? 0 : 1, warnings]);
  });

  it.each([
    [
      'lies among the code of another checkout',
      { 'data/db/a.sqlite': '1', 'data/db/app': '1' },
      undefined,
      /stays \/.* not shipped/,
    ],
    ['has lost all its files', { 'data/db/app': '1' }, {}, /has no files here/],
  ])('is not changed in silence if it %s', async (_, before, after, warning) => {
    const first = await wantedOf({ db }, { files: before, ownNode: 'n1' });
    const later = await wantedOf({ db }, { files: after ?? before, ownNode: 'n1', cluster: deployed(first) });
    expect([first.warnings, later.warnings]).toEqual([[], [expect.stringMatching(warning)]]);
  });

  it('is used in place on a node, also by a later deploy from a laptop', async () => {
    const wanted = await wantedOf({ db }, { files: live, ownNode: 'n1' });
    expect(wanted.services).toMatchObject([
      task({ ContainerSpec: { Mounts: [{ Type: 'bind' }] }, Placement: { Constraints: ['node.id==n1'] } }),
    ]);
    expect((await wantedOf({ db }, { cluster: deployed(wanted) })).services).toEqual(wanted.services);
  });
});

it.each([[[]], [['tls']]])(
  'a certificate is deployed once under its own name, with the mounts %j',
  async (secrets) => {
    const top = { secrets: { tls: { file: 'tls.pem', labels: { 'skein.certificate': true } } } };
    const { payloads } = await wantedOf({ web: { secrets } }, { top, files: { 'tls.pem': 'text' } });
    expect(payloads).toHaveLength(1 + secrets.length);
    expect(payloads.filter(({ labels }) => labels['skein.certificate'] === 'true')).toMatchObject([
      { name: 's_tls' },
    ]);
  },
);

it('gives a warning once, and names the other services that it concerns', async () => {
  const service = { volumes: ['/a:/a:z', '/b:/b:z'], mac_address: '02:00:00:00:00:01' };
  expect((await wantedOf({ a: service, b: service })).warnings.toSorted()).toEqual([
    'compose.yaml:1: services.a.mac_address: ignored: services have no such setting (and 1 more place, in b)',
    'compose.yaml:1: services.a.volumes[0]: ignored: skein sets no SELinux labels (and 3 more places, in a, b)',
  ]);
});

it('warns that a fixed address is not the source of connections', async () => {
  const top = { networks: { inner: { ipam: { config: [{ subnet: '10.5.0.0/24' }] } } } };
  const { warnings } = await wantedOf({ a: { networks: { inner: { ipv4_address: '10.5.0.7' } } } }, { top });
  expect(warnings).toEqual([expect.stringMatching(/inner.ipv4_address: .* come from another one/)]);
});

describe('the network of another service', () => {
  const guest = { network_mode: 'service:vpn' };

  it('is named by each guest, which has no network of its own and follows its home', async () => {
    const { services, problems } = await wantedOf({
      vpn: { container_name: 'tunnel' },
      a: guest,
      b: { network_mode: 'container:tunnel' },
      c: { network_mode: 'service:a' },
    });
    const [home] = services.slice(0, 1).flatMap(mountsOf);
    const joined = task({
      Networks: [{ Target: 'none' }],
      ContainerSpec: {
        Labels: { 'skein.network-of': 'service:s_vpn' },
        Mounts: [{ Source: home?.Source, ReadOnly: true }],
      },
    });
    expect(problems).toEqual([]);
    expect(services).toMatchObject([
      { Labels: { 'skein.data-group': 's_vpn,s_a,s_b,s_c' } },
      joined,
      joined,
      joined,
    ]);
  });

  it.each([
    ['publishes no port', {}, { ports: ['80'] }],
    ['has no domain', {}, { labels: { 'skein.domain': 'a.example.com' } }],
    ['would change the network', {}, { sysctls: { 'net.ipv4.ip_forward': 1 } }],
    ['as one replica', { scale: 2 }, {}],
    ['global too', {}, { deploy: { mode: 'global' } }],
  ])('is refused with "%s"', async (text, vpn, more) => {
    expect((await wantedOf({ vpn, a: { ...guest, ...more } })).problems).toEqual([
      expect.stringContaining(text),
    ]);
  });

  it('and hooks are refused while a node is of an earlier release', async () => {
    const wanted = await wantedOf({ vpn: { post_start: [{ command: 'ls' }] }, a: guest });
    const nodes = [{ ID: 'n1', Description: { Hostname: 'old' } }] as unknown as ClusterState['nodes'];
    expect(makePlan(wanted, { ...EMPTY, nodes }, { prune: false }).problems).toEqual(
      expect.arrayContaining([
        's_vpn: post_start needs skein 1.2.0 on every node: upgrade old first',
        's_a: network_mode needs skein 1.2.0 on every node: upgrade old first',
      ]),
    );
  });
});

it.each([
  [undefined, true],
  [{ resources: { limits: { memory: '64m' } } }, true],
  [{ replicas: 2, labels: { a: 'b' } }, true],
  [{ mode: 'global' }, false],
  [{ placement: { constraints: ['node.role==manager'] } }, false],
])("with deploy %j, the warning about Docker's socket is %s", async (deploy, isGiven) => {
  const { warnings } = await wantedOf({ a: { deploy, volumes: ['/var/run/docker.sock:/docker.sock'] } });
  expect(warnings.join().includes('containers of one node')).toBe(isGiven);
});
