// Each field of a service, network, volume or secret that reaches outside its stack. The role `deploy` is refused, an admin
// is not, and the advice of the refusal opens it. docs/deploy-role.md explains the rules.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { signLocally } from '../../manager/certificates/signing.ts';
import { createRoot } from '../../shared/identity/signing.ts';
import { seededRandom } from '../../shared/random.ts';
import { DATA, inStack, type Parts, ROOT, type RoleBed, roleBed, serviceOf } from './role_bed.ts';

let bed: RoleBed;
beforeAll(async () => {
  bed = await roleBed();
});
afterEach(() => bed.disallowAll());
afterAll(() => bed.close());

const NEVER: readonly string[] = [];
const FILE = { Name: 'file', UID: '0', GID: '0', Mode: 0o444 };

const container = (Container: object): Parts => ({ Container });
const labelled = (Labels: object) => container({ Labels });
const mount = (one: object) => container({ Mounts: [{ Target: '/mnt', ...one }] });
const bind = (Source: string, more: object = {}) => mount({ Type: 'bind', Source, ...more });
const volume = (Source: string, VolumeOptions: object = {}) =>
  mount({ Type: 'volume', Source, VolumeOptions });
const mounted = (Options: object) => volume('shop_data', { DriverConfig: { Name: 'local', Options } });
const network = (Target: string, Aliases: readonly string[] = []): Parts => ({
  Task: { Networks: [{ Target, Aliases }] },
});
const port = (one: object): Parts => ({ EndpointSpec: { Ports: [{ TargetPort: 80, ...one }] } });
const log = (Name: string, Options: object = {}): Parts => ({ Task: { LogDriver: { Name, Options } } });
const domain = (hosts: string, rules: object = {}): Parts => ({
  Labels: { 'skein.domain': hosts, ...rules },
});

/** What the role asks for, and the allowances that it is told to ask for. */
const SERVICES: Readonly<Record<string, readonly [Parts, readonly string[]]>> = {
  'a bind': [bind('/srv/shop/'), ['bind=/srv/shop']],
  'a read-only bind': [bind('/var/log', { ReadOnly: true }), ['bind-ro=/var/log']],
  'a read-only bind with writable mounts below': [
    bind('/mnt', { ReadOnly: true, BindOptions: { ReadOnlyNonRecursive: true } }),
    ['bind=/mnt'],
  ],
  'a writable time zone': [bind('/etc/localtime'), ['bind=/etc/localtime']],
  'the socket': [bind('/var/run/docker.sock'), ['bind=/var/run/docker.sock']],
  'a bind for each replica': [
    bind('/srv/{{.Service.Name}}/{{.Task.Slot}}'),
    ['bind=/srv/shop_web/{{.Task.Slot}}'],
  ],
  'a bind with ..': [bind('/srv/shop/../../etc'), NEVER],
  'a bind that looks like a pattern': [bind('/srv/*'), NEVER],
  'a bind from a label': [bind('/srv/{{index .Service.Labels "a"}}'), NEVER],
  'a volume that binds': [mounted({ type: 'none', o: 'bind', device: '/etc' }), ['bind=/etc']],
  'a volume on a disk': [mounted({ type: 'ext4', device: '/dev/sda1' }), ['filesystem=ext4']],
  'a volume that overlays the host': [
    mounted({ type: 'overlay', device: 'overlay', o: 'lowerdir=/etc:/root' }),
    ['filesystem=overlay'],
  ],
  'a share': [mounted({ type: 'nfs', o: 'addr=192.0.2.5', device: ':/shop' }), ['share=192.0.2.5:/shop']],
  'a share with two servers': [
    mounted({ type: 'nfs', o: 'addr=192.0.2.5,addr=192.0.2.6', device: ':/shop' }),
    ['filesystem=nfs'],
  ],
  'volume options from a label': [
    mounted({ type: 'tmpfs', device: '/etc', o: '{{.Service.Labels.a}}' }),
    NEVER,
  ],
  "another's volume": [volume('db_data'), ['volume=db_data']],
  'a volume of no stack': [volume('data'), ['volume=data']],
  'a volume of a stack with a longer name': [volume('shop_eu_data'), ['volume=shop_eu_data']],
  'a volume from a label': [volume('shop_{{.Service.Labels.a}}'), NEVER],
  "a volume with another's label": [volume('shop_data', { Labels: inStack('db') }), NEVER],
  'an unknown label of a volume': [volume('shop_data', { Labels: { 'skein.new': '1' } }), NEVER],
  privileges: [labelled({ 'skein.privileged': 'true' }), ['privileged']],
  'a privileged hook': [
    labelled({ 'skein.pre-stop': '[{"command":["ls"],"privileged":true}]' }),
    ['privileged'],
  ],
  "the host's processes": [labelled({ 'skein.pid': 'host' }), ['host-pid']],
  "the host's shared memory": [labelled({ 'skein.ipc': 'host' }), ['host-ipc']],
  devices: [
    labelled({ 'skein.devices': '/dev/sda:/dev/x,nvidia.com/gpu=all' }),
    ['device=/dev/sda', 'device=nvidia.com/gpu=all'],
  ],
  'a generic resource': [
    {
      Task: {
        Resources: {
          Reservations: { GenericResources: [{ DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } }] },
        },
      },
    },
    ['resource=gpu'],
  ],
  capabilities: [container({ CapabilityAdd: ['CAP_CHOWN', 'CAP_SYS_ADMIN'] }), ['capability=SYS_ADMIN']],
  'all capabilities': [container({ CapabilityAdd: ['ALL'] }), ['capability=ALL']],
  'no seccomp': [container({ Privileges: { Seccomp: { Mode: 'unconfined' } } }), ['unconfined=seccomp']],
  'no AppArmor': [container({ Privileges: { AppArmor: { Mode: 'disabled' } } }), ['unconfined=apparmor']],
  'a negative OOM score': [container({ OomScoreAdj: -1000 }), ['oom-score']],
  "a container with another's label": [labelled(inStack('db')), NEVER],
  'an unknown label of a container': [labelled({ 'skein.new': '1' }), NEVER],
  'an unknown label of a service': [{ Labels: { 'skein.new': '1' } }, NEVER],
  "the host's journal": [log('journald'), ['log=journald']],
  'a log server': [log('gelf', { 'gelf-address': 'udp://192.0.2.9:12201' }), ['log=udp://192.0.2.9:12201']],
  'a file of the host for the log': [
    log('syslog', { 'syslog-address': 'tcp+tls://192.0.2.9:514', 'syslog-tls-ca-cert': '/srv/ca.pem' }),
    ['log=tcp+tls://192.0.2.9:514', 'bind-ro=/srv/ca.pem'],
  ],
  "the host's network": [network('host'), ['network=host']],
  "the node's bridge": [network('bridge'), ['network=bridge']],
  "another's network": [network('db_front', ['web']), ['network=db_front']],
  "the name of a neighbour's database": [network('db_front', ['STORE']), ['alias=store', 'network=db_front']],
  'the name of a public host': [
    network('db_front', ['api.example.org']),
    ['alias=api.example.org', 'network=db_front'],
  ],
  "a neighbour's name as hostname": [
    { ...network('db_front'), Container: { Hostname: 'store' } },
    ['alias=store', 'network=db_front'],
  ],
  "the network of another's service": [
    { ...network('none'), ...labelled({ 'skein.network-of': 'service:db_main' }) },
    ['service=db_main'],
  ],
  "the network of another's container": [
    { ...network('none'), ...labelled({ 'skein.network-of': 'container:adminer' }) },
    ['service=adminer'],
  ],
  "another's container name": [{ Labels: { 'skein.container-name': 'adminer' } }, ['alias=adminer']],
  "a wait for another's service": [
    { Labels: { 'skein.depends-on': 'db_main:started' } },
    ['service=db_main'],
  ],
  "another's data group": [{ Labels: { 'skein.data-group': 'db_main' } }, ['service=db_main']],
  "a one-off copy of another's service": [
    { Labels: { 'skein.one-off': 'db_main' }, Mode: { ReplicatedJob: { TotalCompletions: 1 } } },
    NEVER,
  ],
  "another's secret": [
    container({ Secrets: [{ SecretID: 'unknown', SecretName: 'db_back', File: FILE }] }),
    ['secret=db_back'],
  ],
  "another's config": [
    container({ Configs: [{ ConfigID: 'unknown', ConfigName: 'db_back', File: FILE }] }),
    ['config=db_back'],
  ],
  'a low port': [port({ PublishedPort: 22 }), ['port=22']],
  'a low UDP port': [port({ PublishedPort: 53, Protocol: 'udp', PublishMode: 'host' }), ['port=53/udp']],
  "the API's port": [port({ PublishedPort: 2376 }), ['port=2376']],
  "another's host port": [port({ PublishedPort: 9000, PublishMode: 'host' }), ['port=9000']],
  "a path of another's domain": [domain('db.example.com/login:80'), ['domain=db.example.com']],
  "a host below another's wildcard": [domain('a.apps.example.com:80'), ['domain=a.apps.example.com']],
  "a wildcard over another's host": [domain('*.example.com:80'), ['domain=*.example.com']],
  "a redirect from below another's wildcard": [
    domain('shop.test:80', { 'skein.domain.redirect-from': 'a.apps.example.com' }),
    ['domain=a.apps.example.com'],
  ],
  "another's logins": [domain('shop.test:80', { 'skein.domain.login': 'db_back' }), ['secret=db_back']],
  'the logins of a stack with a longer name': [
    domain('shop.test:80', { 'skein.domain.login': 'eu_users' }),
    ['secret=shop_eu_users'],
  ],
  "another's page": [domain('shop.test:80', { 'skein.domain.page': 'db_back' }), ['config=db_back']],
};

const HARMLESS: Readonly<Record<string, Parts>> = {
  'the time zone': bind('/etc/localtime', { ReadOnly: true }),
  'a volume for each replica': volume('{{.Service.Name}}-{{.Task.Slot}}', { Subpath: 'a/b' }),
  'an anonymous volume': volume(''),
  'a volume in memory': mounted({ type: 'tmpfs', device: 'tmpfs', o: 'size=1m' }),
  'its own network, under any name': network('shop_back', ['store', 'api.example.org']),
  'its own secret': container({ Secrets: [{ SecretID: 'unknown', SecretName: 'shop_back', File: FILE }] }),
  'a high port': port({ PublishedPort: 8080 }),
  'a free domain with a login': domain('shop.example.com:80', { 'skein.domain.login': 'back' }),
  'rotated logs': log('json-file', { 'max-size': '1m' }),
  'its own sysctls': container({ Sysctls: { 'net.core.somaxconn': '1024' }, OomScoreAdj: 500 }),
  'a hook': labelled({ 'skein.post-start': '[{"command":["ls"],"user":"root"}]' }),
};

const NETWORKS: Readonly<Record<string, readonly [object, readonly string[]]>> = {
  'a name outside the stack': [{ Name: 'proxy' }, ['network=proxy']],
  macvlan: [
    { Driver: 'macvlan', Scope: 'swarm', Options: { parent: 'eth0' } },
    ['network-driver=macvlan', 'network-option=parent'],
  ],
  'a bridge on each node': [{ Driver: 'bridge', Scope: 'swarm' }, ['network-driver=bridge']],
  'a bridge on one node': [{ Driver: 'bridge', Scope: 'local', Labels: {} }, NEVER],
  'a chosen VXLAN': [
    { Options: { 'com.docker.network.driver.overlay.vxlanid_list': '5000' } },
    ['network-option=com.docker.network.driver.overlay.vxlanid_list'],
  ],
  "a host's subnet": [{ IPAM: { Config: [{ Subnet: '192.168.0.0/16' }] } }, ['subnet=192.168.0.0/16']],
  'no stack': [{ Labels: {} }, NEVER],
  "another's stack": [{ Labels: inStack('db') }, NEVER],
};

const VOLUMES: Readonly<Record<string, readonly [object, readonly string[]]>> = {
  'a name outside the stack': [{ Name: 'db_data' }, ['volume=db_data']],
  'a name of a stack with a longer name': [{ Name: 'shop_eu_data' }, NEVER],
  'a bind': [{ DriverOpts: { type: 'none', o: 'bind', device: '/etc' } }, ['bind=/etc']],
  'a disk': [{ DriverOpts: { type: 'ext4', device: '/dev/sda1' } }, ['filesystem=ext4']],
  'a share': [{ DriverOpts: { type: 'cifs', device: '//192.0.2.5/shop' } }, ['share=192.0.2.5:/shop']],
  'an unknown label': [{ Labels: inStack('shop', { 'skein.new': '1' }) }, NEVER],
  'no stack': [{ Labels: {} }, NEVER],
};

async function prove(noun: string, spec: object, advice: readonly string[]): Promise<void> {
  const createAndRemove = async (as: string) => {
    await bed.must(as, `POST /${noun}/create`, spec);
    await bed.must(ROOT, `DELETE /${noun}/${Reflect.get(spec, 'Name')}`);
  };
  const { status, message } = await bed.ask('ci', `POST /${noun}/create`, spec);
  expect(status, message).toBe(403);
  await createAndRemove(ROOT);
  expect(await bed.followAdvice(message)).toEqual(advice);
  if (advice.length > 0) {
    await createAndRemove('ci');
  }
}

describe('a service', () => {
  it.for(Object.entries(SERVICES))('is refused %s', ([, [parts, advice]]) =>
    prove('services', serviceOf('shop_web', parts), advice),
  );

  it.for(Object.entries(HARMLESS))('may have %s', async ([, parts]) => {
    await bed.must('ci', 'POST /services/create', serviceOf('shop_web', parts));
    await bed.must('ci', 'DELETE /services/shop_web');
  });

  it("cannot hide another's secret behind an own name", () => {
    const Secrets = [{ SecretID: bed.idOf('secret', 'db_back'), SecretName: 'shop_back', File: FILE }];
    return prove('services', serviceOf('shop_web', container({ Secrets })), ['secret=db_back']);
  });

  it("cannot hide another's network behind the beginning of its id", () =>
    prove('services', serviceOf('shop_web', network(bed.idOf('network', 'db_front').slice(0, 9))), [
      'network=db_front',
    ]));

  it.for(['web', 'db_web', 'shop_eu_new'])('cannot have the name %s', (name) =>
    prove('services', serviceOf(name, { Labels: inStack('shop') }), NEVER),
  );

  it.for([
    container({ Sysctls: { 'kernel.core_pattern': '|/x' } }),
    volume('shop_data', { Subpath: '../..' }),
    network('ingress'),
    { Task: { Runtime: 'plugin' } },
  ])('gets nothing that nobody may have: %j', async (parts) => {
    const { status } = await bed.ask('ci', 'POST /services/create', serviceOf('shop_web', parts));
    expect(status).toBeGreaterThanOrEqual(400);
    expect(bed.idOf('service', 'shop_web')).toBe('');
  });
});

describe('a network', () => {
  it.for(Object.entries(NETWORKS))('is refused %s', ([, [fields, advice]]) =>
    prove('networks', { Name: 'shop_new', Driver: 'overlay', Labels: inStack('shop'), ...fields }, advice),
  );
});

describe('a volume', () => {
  it.for(Object.entries(VOLUMES))('is refused %s', ([, [fields, advice]]) =>
    prove('volumes', { Name: 'shop_new', Labels: inStack('shop'), ...fields }, advice),
  );

  it("cannot take over another's volume of the same name", async () => {
    await bed.must(ROOT, 'POST /volumes/create', { Name: 'shop_old_data', Labels: inStack('shop_old') });
    const create = (Name: string) => bed.ask('ci', 'POST /volumes/create', { Name, Labels: inStack('shop') });
    expect(await create('shop_old_data')).toMatchObject({ status: 403 });
    expect(await create('shop_new_data')).toMatchObject({ status: 201 });
  });
});

describe('a secret', () => {
  it('is refused a name outside the stack', () =>
    prove('secrets', { Name: 'db_password', Labels: inStack('shop'), Data: DATA }, ['secret=db_password']));

  it('is refused a certificate', async () => {
    const [now, random] = [bed.store.now(), seededRandom(1)];
    const { pem } = await signLocally(await createRoot(now, random), 'bank.example.com', now, random);
    const Labels = inStack('shop', { 'skein.certificate': 'true' });
    const spec = { Name: 'shop_tls', Labels, Data: Buffer.from(pem).toString('base64') };
    await prove('secrets', spec, ['certificate=bank.example.com']);
  });
});

describe('an allowed bind', () => {
  const status = async (parts: Parts) =>
    (await bed.ask('ci', 'POST /skein/dry-run/services/create', serviceOf('shop_web', parts))).status;
  const readOnly = (path: string) => bind(path, { ReadOnly: true });

  it('covers nothing in which a container could have put a link', async () => {
    await bed.run('access', 'allow', 'shop', 'bind=/srv/shop', 'bind=/data/*', 'bind-ro=/srv');
    const allowed = [bind('/srv/shop'), bind('/data/db'), readOnly('/data/db'), readOnly('/srv/other/logs')];
    const refused = [
      bind('/srv/shop/link'),
      readOnly('/srv/shop/link'),
      bind('/srv/shopping'),
      bind('/data'),
      bind('/data/db/link'),
    ];
    expect(await Promise.all(allowed.map(status))).toEqual(allowed.map(() => 200));
    expect(await Promise.all(refused.map(status))).toEqual(refused.map(() => 403));
    const nested = await bed.run('access', 'allow', 'db', 'bind=/srv/shop/db');
    expect(nested.stderr).toContain('containers that bind /srv/shop could put a link at /srv/shop/db');
  });
});

describe('skein access allow', () => {
  it.for([
    [['shop', 'mount=/srv'], 'unknown kind of allowance: use one of bind,'],
    [['shop', 'bind=srv'], 'write bind=VALUE with an absolute path'],
    [['shop', 'port=70000'], 'write port=VALUE with a port or a range'],
    [['shop', 'privileged=false'], 'privileged takes no value'],
    [['s*p', 'privileged'], 'invalid stack'],
  ] as const)('refuses %j', async ([words, text]) => {
    expect(await bed.run('access', 'allow', ...words)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(text),
    });
  });

  it('warns of what amounts to root, and of nothing else', async () => {
    const { stderr } = await bed.run(
      'access',
      'allow',
      'shop',
      'bind=/srv/shop',
      'bind-ro=/run/skein',
      'port=25',
    );
    expect(stderr).toBe(
      'WARNING: with bind-ro=/run/skein, whoever deploys shop can become root on the hosts, and so an admin\n',
    );
  });

  it("opens nothing for another stack, and is an admin's command", async () => {
    await bed.run('access', 'allow', 'db*', 'privileged');
    const spec = serviceOf('shop_web', labelled({ 'skein.privileged': 'true' }));
    expect(await bed.ask('ci', 'POST /services/create', spec)).toMatchObject({ status: 403 });
    expect(await bed.run('--as', 'ci', 'access', 'allow', 'shop', 'privileged')).toMatchObject({ code: 1 });
  });
});
