import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { HostFacts, NodeFacts, Wishes } from './facts.ts';
import { planCluster, upgradeOrder } from './plan.ts';

const WISHES: Wishes = {
  packages: [{ path: 'skein.deb', format: 'deb', version: '1.10.0', architecture: 'amd64' }],
  managers: undefined,
  advertised: new Map(),
  listenPort: undefined,
  dataPathPort: undefined,
};

function bare(number: number, over: Partial<HostFacts> = {}): HostFacts {
  return {
    name: `h${number}`,
    kernel: '5.10.0-9-amd64',
    missingModules: [],
    hasSystemd: true,
    missingPrograms: [],
    format: 'deb',
    architecture: 'amd64',
    freeBytes: 2 ** 34,
    clock: { aheadMs: 0, doubtMs: 10 },
    takenPorts: ['22/tcp'],
    sshAddress: `192.0.2.${number}`,
    addresses: [
      { device: 'eth1', ip: `10.0.0.${number}`, bits: 24 },
      { device: 'eth0', ip: `192.0.2.${number}`, bits: 32 },
    ],
    installed: undefined,
    hasCommand: false,
    hasClusterState: false,
    daemon: undefined,
    ...over,
  };
}

function node(number: number, role: string, over: Partial<NodeFacts> = {}): NodeFacts {
  return {
    id: `n${number}`,
    hostname: `h${number}`,
    version: '1.10.0',
    isWell: true,
    isLeader: role === 'leader',
    managerAddress: role === 'worker' ? undefined : `192.0.2.${number}:2378`,
    ...over,
  };
}

function members(nodes: readonly NodeFacts[], state = 'active'): readonly HostFacts[] {
  return nodes.map(({ id, version, managerAddress }) =>
    bare(Number(id.slice(1)), {
      installed: { version, isWhole: true },
      hasCommand: true,
      hasClusterState: true,
      takenPorts: ['2378/tcp', '4790/udp'],
      daemon: {
        state,
        version,
        error: '',
        nodeId: id,
        address: `192.0.2.${id.slice(1)}`,
        cluster:
          managerAddress === undefined || state !== 'active' ? undefined : { dataPathPort: 4790, nodes },
      },
    }),
  );
}

const plan = (hosts: readonly HostFacts[], over: Partial<Wishes> = {}) =>
  planCluster(hosts, { ...WISHES, ...over });
const bareHosts = (count: number) => Array.from({ length: count }, (_, at) => bare(at + 1));
const OLD = { version: '1.9.0' };

describe('roles', () => {
  it.each([
    [1, undefined, 'm'],
    [2, undefined, 'mw'],
    [5, undefined, 'mmmww'],
    [3, 1, 'mww'],
    [6, 5, 'mmmmmw'],
    [4, 5, 'mmmw'],
  ])('%i hosts with --managers %s are %s', (count, managers, roles) => {
    expect(
      plan(bareHosts(count), { managers })
        .hosts.map(({ role }) => role[0])
        .join(''),
    ).toBe(roles);
  });

  it('a run after any number of finished hosts plans the rest of the same cluster', async () => {
    const property = fc.property(
      fc.integer({ min: 1, max: 9 }),
      fc.nat(9),
      fc.constantFrom(1, 3, 5),
      (count, done, managers) => {
        const whole = plan(bareHosts(count), { managers }).hosts;
        const finished = members(whole.slice(0, done).map(({ role }, at) => node(at + 1, role)));
        const { hosts, problems } = plan([...finished, ...bareHosts(count).slice(done)], { managers });
        expect(problems).toEqual([]);
        expect(hosts.slice(done)).toEqual(whole.slice(done));
        expect(hosts.slice(0, done)).toMatchObject(
          finished.map(() => ({ entry: 'member', install: undefined })),
        );
      },
    );
    await fc.assert(property, { seed: 1 });
  });

  it("a new host takes the cluster's ports, also if a worker is named first", () => {
    expect(
      plan([...members([node(1, 'worker'), node(2, 'leader')]), bare(3)], { managers: 3 }),
    ).toMatchObject({
      guide: 'h2',
      listenPort: 2378,
      dataPathPort: 4790,
      managerAddresses: ['192.0.2.2:2378'],
      problems: [],
      notes: [expect.stringContaining('will be 1, not 3')],
    });
  });
});

it.each([
  [{}, {}, '192.0.2.1 192.0.2.2'],
  [{ h1: 'eth1' }, {}, '10.0.0.1 10.0.0.2'],
  [{ h2: '203.0.113.2' }, {}, '192.0.2.1 203.0.113.2'],
  [{}, { addresses: [] }, '192.0.2.1 192.0.2.2'],
  [{}, { sshAddress: '127.0.0.1' }, '192.0.2.1 10.0.0.2'],
])('the addresses for %j and %j are %s', (wished, over, addresses) => {
  const { hosts } = plan([bare(1), bare(2, over)], { advertised: new Map(Object.entries(wished)) });
  expect(hosts.map(({ address }) => address).join(' ')).toBe(addresses);
});

describe('problems', () => {
  it.each<[string, Partial<HostFacts>]>([
    ['Linux 5.4.0 is too old', { kernel: '5.4.0' }],
    ['its kernel lacks vxlan', { missingModules: ['vxlan'] }],
    ['it has no systemd', { hasSystemd: false }],
    ['it needs skein_1.10.0_arm64.deb', { architecture: 'arm64' }],
    ['it needs skein-1.10.0-linux-amd64.tar.gz', { format: 'archive' }],
    ['there is no package for riscv64', { architecture: 'riscv64' }],
    ['only 100 MiB', { freeBytes: 100 * 2 ** 20 }],
    ['its clock is 3600 s', { clock: { aheadMs: -3_600_000, doubtMs: 10 } }],
    ['port 2377/tcp is in use', { takenPorts: ['2377/tcp'] }],
    ['port 4789/udp is in use', { takenPorts: ['4789/udp'] }],
    ['it has no fitting address', { addresses: [{ device: 'eth0', ip: '2001:db8::2', bits: 64 }] }],
    ['its skein is not from the package', { hasCommand: true }],
    ['skeind does not answer', { installed: { ...OLD, isWhole: true } }],
    ['it has skein 2.0.0', { installed: { version: '2.0.0', isWhole: false } }],
    ['/var/lib/skein holds the state', { hasClusterState: true }],
  ])('%s', (text, over) => {
    expect(plan([bare(1), bare(2, over), bare(3)]).problems).toEqual([
      expect.stringContaining(`h2: ${text}`),
    ]);
  });

  const ours = members([node(1, 'leader')]);
  it.each([
    ['h2: it belongs to another cluster', [...ours, ...members([node(2, 'leader')])]],
    ['h3: it belongs to another cluster', [...ours, ...members([node(3, 'worker')], 'pending')]],
    ['h1: it belongs to a cluster, and h2 does not', [bare(2), ...ours]],
    ['h2: no working manager', [...members([node(2, 'worker')]), ...ours]],
    ['h1: it is locked', members([node(1, 'leader')], 'locked')],
    ['h1 and alias both have', [bare(1), bare(1, { name: 'alias' })]],
    ['node h2 is down', members([node(1, 'leader', OLD), node(2, 'manager', { isWell: false })]).slice(0, 1)],
    ['node h3 is down', members([node(1, 'leader', OLD), node(3, 'worker', { isWell: false })])],
  ])('%s', (text, hosts) => {
    expect(plan(hosts).problems).toEqual([expect.stringContaining(text)]);
  });

  it("the tunnels' port cannot change", () => {
    expect(plan(ours, { dataPathPort: 4789 }).problems).toEqual([expect.stringContaining('cannot change')]);
  });

  it('a slow answer is not taken for a wrong clock', () => {
    const notes = (doubtMs: number) => plan([bare(1), bare(2, { clock: { aheadMs: 5_000, doubtMs } })]).notes;
    expect([notes(4_000), notes(10)]).toEqual([[], [expect.stringContaining('its clock is 5 s')]]);
  });
});

describe('packages', () => {
  const kinds = (['deb', 'archive'] as const).flatMap((format) =>
    ['amd64', 'arm64'].map((architecture) => ({ format, architecture })),
  );
  const packages = kinds.map((kind) => ({
    ...kind,
    path: `${kind.architecture}.${kind.format}`,
    version: '1.10.0',
  }));

  it('each host gets the one of its processor and format', () => {
    const { hosts, problems } = plan(
      kinds.toReversed().map((kind, at) => bare(at + 1, kind)),
      { packages },
    );
    expect(problems).toEqual([]);
    expect(hosts.map(({ install }) => install?.path)).toEqual([
      'arm64.archive',
      'amd64.archive',
      'arm64.deb',
      'amd64.deb',
    ]);
  });

  it('a host that is up to date needs none', () => {
    const arm = members([node(1, 'leader')]).map((host) => ({ ...host, architecture: 'arm64' }));
    expect(plan([...arm, bare(2)]).problems).toEqual([]);
  });

  it('only the tar archive needs programs on the host', () => {
    const missingPrograms = ['crun', 'conmon'];
    const hosts = [bare(1, { missingPrograms }), bare(2, { missingPrograms, format: 'archive' })];
    expect(plan(hosts, { packages }).problems).toEqual([
      expect.stringContaining('h2: it lacks crun, conmon'),
    ]);
  });
});

describe('upgrades', () => {
  const nodes = [node(1, 'leader', OLD), node(2, 'manager', OLD), node(3, 'manager'), node(4, 'worker', OLD)];

  it('go from the workers to the present leader', () => {
    const { hosts } = plan([...members(nodes), bare(5)]);
    expect(upgradeOrder(hosts, nodes).map(({ name }) => name)).toEqual(['h4', 'h2', 'h1']);
    expect(upgradeOrder(hosts, [node(2, 'leader')]).map(({ name }) => name)).toEqual(['h4', 'h1', 'h2']);
  });

  it('name the nodes that are left out', () => {
    expect(plan(members(nodes).slice(0, 2)).notes).toEqual(['node h4 is not named, and stays at 1.9.0']);
  });
});

it('does not blame the ports of a member whose skeind is stopped', () => {
  const [first, second] = members([node(1, 'leader'), node(2, 'worker')]) as [HostFacts, HostFacts];
  expect(planCluster([first, { ...second, daemon: undefined }], WISHES).problems).toEqual([
    expect.stringContaining('h2: skeind does not answer'),
  ]);
});
