// The networks of one node without a kernel: their subnets, the addresses of containers, and what lasts on disk.
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { cidrsOverlap, parseCidr } from '../../shared/model/networks/cidr.ts';
import type { IpamConfig, NetworkSpec } from '../../shared/model/networks/network.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import { seededRandom } from '../../shared/random.ts';
import { withConfiguration } from './config_network.ts';
import { unservedOption } from './options.ts';
import { NetworkFile } from './network_file.ts';
import { UserNetworks } from './user_networks.ts';

let directory: string;
let views: NetworkView[];
let discarded: string[];
/** What stopped containers had. */
let remembered: { readonly containerId: string; readonly addresses: readonly string[] }[];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-networks-'));
  views = [];
  discarded = [];
  remembered = [];
});
afterEach(() => rm(directory, { recursive: true, force: true }));

async function open(around: readonly string[] = []): Promise<UserNetworks> {
  const networks = new UserNetworks({
    clock: systemClock,
    log: silentLogger,
    random: seededRandom(views.length + 1),
    file: new NetworkFile({ log: silentLogger }, { path: join(directory, 'networks.json') }),
    around: () => around,
    network: async () => ({ addressesOn: () => new Map(), setView: (view) => void views.push(view) }),
    discard: async (id) => void discarded.push(id),
    remembered: () => remembered,
  });
  await networks.start();
  return networks;
}

function spec(name: string, configs: readonly Partial<IpamConfig>[] = [], ipv6 = false): NetworkSpec {
  return {
    name,
    labels: {},
    driver: 'bridge',
    driverOptions: {},
    ipv6,
    internal: false,
    attachable: false,
    ingress: false,
    ipam: { driver: 'default', options: {}, configs: configs.map((one) => ({ auxAddresses: {}, ...one })) },
  };
}

const joining = (letter: string, wish = {}) => ({
  containerId: letter.repeat(64),
  containerName: letter,
  aliases: [],
  ...wish,
});

describe('subnets', () => {
  it('come from Docker’s pools, clear of the host and of each other', async () => {
    const networks = await open(['172.18.0.0/15', '172.20.0.0/14', '192.168.0.0/16']);
    const made = [];
    for (const name of ['a', 'b']) {
      made.push(await networks.create(spec(name)));
    }
    expect(made.flatMap(({ subnets }) => subnets)).toEqual([
      { subnet: '172.24.0.0/16', gateway: '172.24.0.1' },
      { subnet: '172.25.0.0/16', gateway: '172.25.0.1' },
    ]);
    for (let number = 0; number < 6; number += 1) {
      await networks.create(spec(`more${number}`));
    }
    await expect(networks.create(spec('last'))).rejects.toThrow('fully subnetted');
  });

  it('never overlap, whatever is asked for', async () => {
    const subnet = fc
      .tuple(fc.constantFrom('172', '10', '192'), fc.nat(31), fc.nat(255), fc.integer({ min: 8, max: 30 }))
      .map(([first, second, third, length]) => `${first}.${second}.${third}.0/${length}`);
    await fc.assert(
      fc.property(fc.array(fc.option(subnet), { maxLength: 12 }), async (wishes) => {
        const networks = await open();
        for (const [at, wish] of wishes.entries()) {
          const config = wish === null ? [] : [{ subnet: wish }];
          await networks.create(spec(`n${at}`, config)).catch(() => undefined);
        }
        const cidrs = networks
          .list()
          .flatMap(({ subnets }) => subnets.flatMap((one) => parseCidr(one.subnet) ?? []));
        for (const [at, one] of cidrs.entries()) {
          expect(cidrs.slice(0, at).some((other) => cidrsOverlap(one, other))).toBe(false);
        }
        for (const { id } of networks.list()) {
          await networks.remove(id);
        }
      }),
      { seed: 4, numRuns: 20 },
    );
  });

  it.each([
    [[{ subnet: '10.1.2.3/24' }], 'it should be 10.1.2.0/24'],
    [[{ subnet: '10.1.2.0/31' }], 'no room'],
    [[{ subnet: 'ten' }], 'invalid subnet'],
    [[{ gateway: '10.1.2.1' }], 'needs its subnet'],
    [[{ subnet: '10.1.2.0/24', gateway: '10.1.3.1' }], 'not in subnet'],
    [[{ subnet: '10.1.2.0/24', range: '10.1.0.0/16' }], 'no part of subnet'],
    [[{ subnet: '10.1.0.0/16' }, { subnet: '10.1.2.0/24' }], 'overlaps'],
    [[{ subnet: 'fd00::/64' }], '--ipv6'],
  ])('%j is refused', async (configs, reason) => {
    await expect((await open()).create(spec('x', configs))).rejects.toThrow(reason);
  });

  it('get an IPv6 prefix of their own with --ipv6', async () => {
    const { subnets } = await (await open()).create(spec('six', [], true));
    expect(subnets[1]).toEqual({
      subnet: expect.stringMatching(/^fd.*::\/64$/),
      gateway: expect.stringMatching(/::1$/),
    });
  });
});

describe('a container', () => {
  it('gets the lowest free address, or the one it wishes, and a name', async () => {
    const networks = await open();
    const config = { subnet: '10.5.0.0/28', range: '10.5.0.8/30', auxAddresses: { router: '10.5.0.10' } };
    const { id } = await networks.create(spec('net', [config]));
    expect((await networks.join(id, joining('a'))).addresses).toEqual(['10.5.0.8/28']);
    expect((await networks.join(id, joining('b', { address: '10.5.0.2' }))).addresses).toEqual([
      '10.5.0.2/28',
    ]);
    await expect(networks.join(id, joining('c', { address: '10.5.0.2' }))).rejects.toThrow('belongs to b');
    await expect(networks.join(id, joining('c', { address: '10.6.0.2' }))).rejects.toThrow('does not belong');
    const endpoints = views.at(-1)?.services.flatMap((service) => service.endpoints);
    expect(endpoints?.map(({ taskName, addresses }) => [taskName, ...addresses])).toEqual([
      ['a', '10.5.0.8'],
      ['b', '10.5.0.2'],
    ]);
  });

  it('keeps its address when it starts again, and leaves those of stopped ones alone', async () => {
    const networks = await open();
    const { id } = await networks.create(spec('net', [{ subnet: '10.5.0.0/29' }]));
    remembered = [
      { containerId: 'a'.repeat(64), addresses: ['10.5.0.4/29'] },
      { containerId: 'b'.repeat(64), addresses: ['10.5.0.2/29'] },
    ];
    const given = [];
    for (const letter of ['a', 'c', 'd', 'e', 'f']) {
      given.push((await networks.join(id, joining(letter))).addresses[0]);
    }
    expect(given).toEqual(['10.5.0.4/29', '10.5.0.3/29', '10.5.0.5/29', '10.5.0.6/29', '10.5.0.2/29']);
    await expect(networks.join(id, joining('b'))).rejects.toThrow('no available IPv4 addresses');
    await networks.leave('f'.repeat(64));
    expect((await networks.join(id, joining('b'))).addresses).toEqual(['10.5.0.2/29']);
  });
});

describe('what lasts', () => {
  it('is there for the next daemon, with the containers that live', async () => {
    const first = await open();
    const { id } = await first.create(spec('net'));
    const attachment = await first.join(id, joining('a'));
    const second = await open();
    expect(second.find('net')).toEqual(first.find(id.slice(0, 5)));
    const survivor = { taskId: 'a'.repeat(64), taskName: 'a', hostname: 'a', hostPorts: [], sysctls: {} };
    expect(second.takeUp([{ ...survivor, networks: [attachment] }])).toHaveLength(1);
    await expect(second.remove('net')).rejects.toThrow('has active endpoints (a)');
    await second.leave('a'.repeat(64));
    await second.remove('net');
    expect([discarded, (await open()).list()]).toEqual([[id], []]);
  });

  it('is put aside when it is damaged', async () => {
    await writeFile(join(directory, 'networks.json'), '{"format":2}');
    expect((await open()).list()).toEqual([]);
    expect(await readdir(directory)).toEqual(['networks.json.damaged']);
  });
});

it('a configuration lends its settings, and stays while a network has them', async () => {
  const networks = await open();
  await networks.create(
    { ...spec('settings', [{ subnet: '10.9.0.0/24' }]), driver: 'null' },
    { configOnly: true },
  );
  const made = withConfiguration(spec('net'), 'settings', networks.find('settings'));
  const { id, subnets } = await networks.create(made, { configFrom: 'settings' });
  expect(subnets).toEqual([{ subnet: '10.9.0.0/24', gateway: '10.9.0.1' }]);
  await expect(networks.join(networks.find('settings')?.id ?? '', joining('a'))).rejects.toThrow(
    '--config-from',
  );
  await expect(networks.remove('settings')).rejects.toThrow('in use by network net');
  expect(() => withConfiguration(spec('x'), 'net', networks.find(id))).toThrow('not found');
  expect(() => withConfiguration(made, 'settings', networks.find('settings'))).toThrow('not supported');
  await networks.remove('net');
  await networks.remove('settings');
});

it('refuses options that skein cannot honour', () => {
  const unserved = (driver: string, driverOptions: Readonly<Record<string, string>>) =>
    unservedOption({ ...spec('x'), driver, driverOptions });
  expect(unserved('bridge', { 'com.docker.network.driver.mtu': '1400' })).toBeUndefined();
  expect(unserved('bridge', { 'com.docker.network.bridge.inhibit_ipv4': '1' })).toContain('inhibit_ipv4=1');
  expect(() => unserved('bridge', { 'com.docker.network.driver.mtu': 'x' })).toThrow('invalid option');
  expect(unserved('macvlan', { parent: 'eth0', macvlan_mode: 'vepa' })).toBeUndefined();
  expect(unserved('ipvlan', { parent: 'eth0', ipvlan_mode: 'l4' })).toBe('ipvlan_mode=l4');
  expect(() => unserved('macvlan', {})).toThrow('-o parent=eth0');
});
