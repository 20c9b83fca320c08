// The desired state of a network's namespace as text, and what a change of the view changes in the kernel.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { atOnce } from '../../../shared/async/slices.ts';
import { desiredIpvs } from '../balance/ipvs_table.ts';
import { nftBalanceRules } from '../table/nft_balance.ts';
import { type TestTask, serviceOf, viewOf } from '../test/views.ts';
import { type KernelObject, describeObject, diff, keyOf, stateOf } from './kernel_state.ts';
import type { DesiredNetwork, NetworkInput } from './network_state.ts';
import { NetworkStateCache } from './state_cache.ts';

/** Computed from nothing. */
const desiredOf = (from: NetworkInput): DesiredNetwork => atOnce(new NetworkStateCache().next(from)).desired;

const hosts = [1, 2, 300].map((index, position) => ({
  name: `h${position + 1}`,
  index,
  address: `192.0.2.${position + 1}`,
}));
const tasks: TestTask[] = [
  { id: 'taska0000001', host: 1, address: '10.5.0.11' },
  { id: 'taskb0000002', host: 2, address: '10.5.0.12' },
  { id: 'taskc0000003', host: 3, address: '10.5.0.13', state: 'draining' },
  { id: 'taskd0000004', host: 2, address: '10.5.0.14', state: 'starting' },
];

function input(view: NetworkView, more: Partial<NetworkInput> = {}): NetworkInput {
  return {
    view,
    identity: { nodeId: 'h1', overlayIndex: 1, vtepAddress: '192.0.2.1', dataPathPort: 4789 },
    locals: [{ taskId: 'taska0000001', address: '10.5.0.11', hostPorts: [], otherSubnets: [] }],
    transfer: { host: '198.18.0.0', inside: '198.18.0.1' },
    mtu: 1450,
    uplinkMtu: 1500,
    connectionsPerTask: 65_536,
    ...more,
  };
}

function lines(desired: DesiredNetwork): string[] {
  return Array.from(desired.state.values(), describeObject);
}

const view = viewOf(hosts, 'net1', '10.5.0.0/24', [serviceOf('web', '10.5.0.2', tasks)]);

describe('the desired state of an overlay', () => {
  it('masquerades a task that calls itself only where something is balanced', () => {
    const callers = (of: NetworkView) => desiredOf(input(of)).balance.hairpin?.callers;
    expect(callers(view)).toEqual([['10.5.0.11', '10.5.0.11']]);
    expect(callers({ ...view, services: [] })).toEqual([]);
  });

  it('routes to local tasks by their link, and to others by their node', () => {
    expect(lines(desiredOf(input(view)))).toEqual([
      'address 10.5.0.1/32 dev lo',
      'route unreachable 10.5.0.0/24 table 254',
      'link vxlan0 vxlan mac 02:73:6b:00:00:01 mtu 1450 vni 4097 local 192.0.2.1 port 4789',
      'address 169.254.0.1/32 dev lo',
      'link up uplink mac 02:73:6b:ff:00:01 mtu 1500',
      'address 198.18.0.1/31 dev up',
      'route unicast 0.0.0.0/0 table 254 via 198.18.0.0 dev up',
      'route unicast 169.254.0.2/32 table 254 dev vxlan0',
      'neighbour 169.254.0.2 mac 02:73:6b:00:00:02 dev vxlan0',
      'forwarding 02:73:6b:00:00:02 to 192.0.2.2 dev vxlan0',
      'route unicast 169.254.1.44/32 table 254 dev vxlan0',
      'neighbour 169.254.1.44 mac 02:73:6b:00:01:2c dev vxlan0',
      'forwarding 02:73:6b:00:01:2c to 192.0.2.3 dev vxlan0',
      'link t-taska0000001 task mac 02:73:6b:ff:00:01 mtu 1450',
      'neighbour 10.5.0.11 mac 02:42:0a:05:00:0b dev t-taska0000001',
      'route unicast 10.5.0.11/32 table 254 dev t-taska0000001',
      'address 10.5.0.2/32 dev lo',
      'route unicast 10.5.0.12/32 table 254 via 169.254.0.2 dev vxlan0',
      'route unicast 10.5.0.13/32 table 254 via 169.254.1.44 dev vxlan0',
      'route unicast 10.5.0.14/32 table 254 via 169.254.0.2 dev vxlan0',
    ]);
  });

  it('gives the ingress network a return route by mark for every peer', () => {
    const desired = desiredOf(input({ ...view, ingress: true }));
    expect(lines(desired).filter((line) => /^rule|table 10/.test(line))).toEqual([
      'route unicast 0.0.0.0/0 table 100002 via 169.254.0.2 dev vxlan0',
      'rule 1002 fwmark 2 table 100002',
      'route unicast 0.0.0.0/0 table 100300 via 169.254.1.44 dev vxlan0',
      'rule 1300 fwmark 300 table 100300',
    ]);
    expect(desired.balance.peers).toEqual([
      { mac: '02:73:6b:00:00:02', mark: 2 },
      { mac: '02:73:6b:00:01:2c', mark: 300 },
    ]);
  });

  it('has no way out if the network is internal', () => {
    const text = lines(desiredOf(input(view, { transfer: undefined }))).join('\n');
    expect(text).not.toMatch(/ up |0\.0\.0\.0\/0/);
  });

  it('balances over serving endpoints, keeps draining ones, leaves out starting ones', () => {
    expect(desiredOf(input(view)).balance.vips).toEqual([
      {
        serviceId: 'service-web',
        address: '10.5.0.2',
        backends: [
          { address: '10.5.0.11', draining: false },
          { address: '10.5.0.12', draining: false },
          { address: '10.5.0.13', draining: true },
        ],
      },
    ]);
  });

  it('leads a published port to where each task listens, which an update may change', () => {
    const port = { name: '', protocol: 'tcp', target: 8080, published: 80, mode: 'ingress' } as const;
    const publishing = (id: string, last: number, ports: TestTask['ports']): TestTask => ({
      id,
      host: 2,
      address: `10.5.0.${last}`,
      ...(ports === undefined ? {} : { ports }),
    });
    const service = serviceOf(
      'web',
      '10.5.0.2',
      [
        publishing('as the service', 11, undefined),
        publishing('another target', 12, [{ ...port, target: 81 }]),
        publishing('another published port', 13, [{ ...port, published: 81 }]),
        publishing('neither', 14, [{ ...port, published: 81, target: 81 }]),
        publishing('another protocol', 15, [{ ...port, protocol: 'udp' }]),
      ],
      { ports: [port] },
    );
    const { balance } = desiredOf(input(viewOf(hosts, 'net1', '10.5.0.0/24', [service], { ingress: true })));
    expect(balance.ports[0]?.backends).toEqual([
      { address: '10.5.0.11', draining: false },
      { address: '10.5.0.12', draining: false, port: 81 },
      { address: '10.5.0.13', draining: false },
    ]);
    expect(balance.vips[0]?.backends).toHaveLength(5);
  });

  it('leaves a port with the task that has it when a service publishes it too, for both balancers', () => {
    const port = { name: '', protocol: 'tcp', target: 80, published: 8080 } as const;
    const service = serviceOf('web', '10.5.0.2', tasks, { ports: [{ ...port, mode: 'ingress' }] });
    const { balance } = desiredOf(
      input(viewOf(hosts, 'net1', '10.5.0.0/24', [service], { ingress: true }), {
        locals: [
          {
            taskId: 'own000000001',
            address: '10.5.0.21',
            otherSubnets: [],
            hostPorts: [{ ...port, mode: 'host' }],
          },
        ],
      }),
    );
    expect(nftBalanceRules(balance).chains.get('port-tcp-8080')?.rules).toEqual([
      'meta l4proto tcp dnat ip to 10.5.0.21:80',
    ]);
    const entries = [...desiredIpvs(balance).values()].filter((entry) => entry.service.kind === 'port');
    expect(entries.map(({ destinations }) => destinations)).toEqual([
      [{ address: '10.5.0.21', port: 80, weight: 1 }],
    ]);
  });

  it('routes nothing outside its subnets, whatever the view says', () => {
    const odd = viewOf(hosts, 'net1', '10.5.0.0/24', [
      serviceOf('web', '10.5.0.2', [{ id: 'x', host: 2, address: '10.9.0.12' }]),
    ]);
    expect(lines(desiredOf(input(odd))).join('\n')).not.toContain('10.9.0.12');
  });
});

describe('the difference', () => {
  const before = desiredOf(input(view)).state;

  it.each([
    ['nothing changed', tasks, []],
    [
      'a replica went',
      tasks.slice(0, 3),
      ['remove route unicast 10.5.0.14/32 table 254 via 169.254.0.2 dev vxlan0'],
    ],
    [
      'a replica came',
      [...tasks, { id: 'e', host: 2, address: '10.5.0.15' }],
      ['put route unicast 10.5.0.15/32 table 254 via 169.254.0.2 dev vxlan0'],
    ],
    [
      'an address moved to another node: replaced in one step',
      tasks.map((task) => (task.address === '10.5.0.12' ? { ...task, host: 3 } : task)),
      ['put route unicast 10.5.0.12/32 table 254 via 169.254.1.44 dev vxlan0'],
    ],
  ])('%s', (_, now, expected) => {
    const after = desiredOf(input(viewOf(hosts, 'net1', '10.5.0.0/24', [serviceOf('web', '10.5.0.2', now)])));
    expect(
      atOnce(diff(before, after.state)).map(({ action, object }) => `${action} ${describeObject(object)}`),
    ).toEqual(expected);
  });

  it('another MTU: links are resized, and everything on them stays', () => {
    const after = desiredOf(input(view, { mtu: 1350 })).state;
    const changes = atOnce(diff(before, after)).map(({ action, object }) => `${action} ${keyOf(object)}`);
    expect(changes).toEqual(['resize link vxlan0', 'resize link t-taska0000001']);
  });

  it('an MTU too small for IPv6: links are made again, with everything on them', () => {
    const after = desiredOf(input(view, { mtu: 1250 })).state;
    const changes = atOnce(diff(before, after)).map(({ action, object }) => `${action} ${keyOf(object)}`);
    expect(changes.slice(0, 4)).toEqual([
      'remove link vxlan0',
      'remove link t-taska0000001',
      'put link vxlan0',
      'put link t-taska0000001',
    ]);
    expect(changes).toContain('put neighbour 169.254.0.2 vxlan0');
    expect(changes).toContain('put route 10.5.0.12/32 table 254');
    expect(changes).not.toContain('put route 10.5.0.0/24 table 254');
  });

  it('leads from any state to any other', async () => {
    const object = fc.oneof(
      fc.record({
        type: fc.constant('route' as const),
        destination: fc.constantFrom('10.0.0.1/32', '10.0.0.2/32'),
        table: fc.constantFrom(254, 100),
        kind: fc.constant('unicast' as const),
        link: fc.constantFrom('a', 'b'),
      }),
      fc.record({
        type: fc.constant('link' as const),
        name: fc.constantFrom('a', 'b'),
        kind: fc.constant('task' as const),
        mac: fc.constant('02:00:00:00:00:01'),
        mtu: fc.constantFrom(1250, 1450, 1500),
      }),
    );
    const state = fc.array(object).map((objects) => {
      const all = stateOf(objects);
      // No object hangs on a link that is not there.
      return new Map([...all].filter(([, item]) => !('link' in item) || all.has(`link ${item.link}`)));
    });
    await fc.assert(
      fc.property(state, state, (from, to) => {
        const kernel = new Map<string, KernelObject>(from);
        for (const { action, object: item } of atOnce(diff(from, to))) {
          if (action !== 'remove') {
            expect(kernel.has(keyOf(item)) || action === 'put').toBe(true);
            kernel.set(keyOf(item), item);
            continue;
          }
          kernel.delete(keyOf(item));
          for (const [key, other] of item.type === 'link' ? [...kernel] : []) {
            if ('link' in other && item.type === 'link' && other.link === item.name) {
              kernel.delete(key);
            }
          }
        }
        const sorted = (map: ReadonlyMap<string, KernelObject>): string[] =>
          Array.from(map.values(), describeObject).sort();
        expect(sorted(kernel)).toEqual(sorted(to));
      }),
      { seed: 1 },
    );
  });
});
