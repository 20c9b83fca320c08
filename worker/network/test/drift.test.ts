// Changes that somebody makes by hand in the kernel are repaired: at the next change of the view, at the comparison
// every 30 s, and after a restart of the daemon. There is one row for each kind of object. Root only. With
// SKEIN_TEST_BALANCER=ipvs only the rows of IPVS run, because the others are the same there.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { vipMark } from '../balance/ipvs_table.ts';
import { LinuxNetworkPlane } from '../plane.ts';
import { CheckClock } from './check_clock.ts';
import { Fabric, identityOf, sh, wantedBalancer, checkNetworks } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const root = process.getuid?.() === 0;
const never = new AbortController().signal;
const NET = 'ingressdrift';
const LOCAL = { id: 'taskl0000001', host: 1, address: '10.8.0.11' };
const REMOTE = { id: 'taskr0000002', host: 2, address: '10.8.0.12' };
const PEER = { name: 'h2', index: 2, address: '10.77.0.2' };
const VIP = '10.8.0.2';
const PORTS = [{ name: '', protocol: 'tcp' as const, target: 80, published: 8088, mode: 'ingress' as const }];

const isIpvs = wantedBalancer() === 'ipvs';

/** What somebody changes, the command, and a part of the difference that must be reported. */
const DAMAGE: readonly (readonly [what: string, command: string, told: string])[] = [
  ['VXLAN device removed', 'ip link del vxlan0', 'put link vxlan0'],
  ['uplink removed', 'ip link del dev up', 'put link up'],
  ['link of a task removed', `ip link del t-${LOCAL.id}`, `put link t-${LOCAL.id}`],
  ['link set down', 'ip link set vxlan0 down', 'put route unicast 10.8.0.12/32'],
  ['link added', 'ip link add stray0 type bridge', 'remove link stray0'],
  ['gateway address removed', 'ip addr del 10.8.0.1/32 dev lo', 'put address 10.8.0.1/32'],
  ['address added', 'ip addr add 10.8.0.77/32 dev lo', 'remove address 10.8.0.77/32'],
  ['route of a local task removed', 'ip route del 10.8.0.11', 'put route unicast 10.8.0.11/32'],
  [
    'route of a peer changed',
    'ip route replace 10.8.0.12 via 169.254.0.9 dev vxlan0 onlink',
    'put route unicast 10.8.0.12/32',
  ],
  [
    'route added',
    'ip route add 10.8.0.99 via 169.254.0.2 dev vxlan0 onlink',
    'remove route unicast 10.8.0.99/32',
  ],
  [
    'route added with a metric',
    'ip route add blackhole 10.8.0.12 metric 7',
    'remove route unreachable 10.8.0.12/32',
  ],
  ['way back removed', 'ip route flush table 100002', 'table 100002'],
  ['neighbour removed', 'ip neigh del 169.254.0.2 dev vxlan0', 'put neighbour 169.254.0.2'],
  [
    'neighbour changed',
    'ip neigh replace 169.254.0.2 lladdr 02:00:00:00:00:09 dev vxlan0 nud permanent',
    'put neighbour 169.254.0.2',
  ],
  [
    'neighbour added',
    'ip neigh add 10.8.0.50 lladdr 02:00:00:00:00:09 dev vxlan0 nud permanent',
    'remove neighbour 10.8.0.50',
  ],
  [
    'forwarding entry removed',
    'bridge fdb del 02:73:6b:00:00:02 dev vxlan0',
    'put forwarding 02:73:6b:00:00:02',
  ],
  [
    'forwarding entry added',
    'bridge fdb add 02:00:00:00:00:09 dev vxlan0 dst 10.77.0.9',
    'remove forwarding 02:00:00:00:00:09',
  ],
  ['rule removed', 'ip rule del pref 1002', 'put rule 1002'],
  ['rule added', 'ip rule add pref 900 from 10.8.0.0/24 table 77', 'remove rule 900'],
  ['table deleted', 'nft delete table inet skein', 'table inet skein'],
  ['table added', 'nft add table ip stray', 'table inet skein'],
  ['chain added', 'nft add chain inet skein stray', 'table inet skein'],
  ['rules flushed', 'nft flush chain inet skein translate', 'table inet skein'],
  ['rule added to a chain', 'nft add rule inet skein source drop', 'table inet skein'],
  ['VIP element removed', 'nft delete element inet skein vips { 10.8.0.2 }', 'table inet skein'],
  ['peer element added', 'nft add element inet skein peers { 02:00:00:00:00:09 : 9 }', 'table inet skein'],
  ['sysctl changed', 'echo 0 > /proc/sys/net/ipv4/ip_forward', 'sysctl net/ipv4/ip_forward'],
  [
    'sysctl of a host that answers for its interfaces alone (LVS)',
    'echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore',
    'sysctl net/ipv4/conf/all/arp_ignore',
  ],
  ['merging switched on', 'ethtool -K vxlan0 gro on', 'feature rx-gro off dev vxlan0'],
];

/** Also applied one after the other, in this order. More kinds are in ipvs_kernel.test.ts. */
const IPVS_DAMAGE: typeof DAMAGE = [
  ['endpoint of a VIP removed', `ipvsadm -d -f ${vipMark(VIP)} -r ${LOCAL.address}`, 'ipvs mark'],
  ['all services removed', 'ipvsadm -C', 'ipvs 6 198.18.0.1:8088'],
  ['rules flushed', 'nft flush chain inet skein choose', 'table inet skein'],
];

/** Rows for the balancer under test. */
function damage(isMeant: (what: string) => boolean = () => true): typeof DAMAGE {
  return isIpvs ? IPVS_DAMAGE : DAMAGE.filter(([what]) => isMeant(what));
}

const HOST_DAMAGE: readonly (readonly [what: string, command: string, told: string])[] = [
  ['table deleted', 'nft delete table inet skein', 'table inet skein'],
  ['port element removed', 'nft delete element inet skein ports { tcp . 8088 }', 'table inet skein'],
  ['chain added', 'nft add chain inet skein stray', 'table inet skein'],
  ['address of the uplink removed', `ip addr flush dev sk-${NET}`, 'put address 198.18.0.0/31'],
  ['uplink set down', `ip link set sk-${NET} down`, `set link sk-${NET} up`],
  ['link with our prefix added', 'ip link add sk-stray type bridge', 'remove link sk-stray'],
  ['forwarding switched off', 'echo 0 > /proc/sys/net/ipv4/ip_forward', 'sysctl net/ipv4/ip_forward'],
];

describe.runIf(root)('drift', () => {
  const clock = new CheckClock();
  let fabric: Fabric;
  let plane: LinuxNetworkPlane;
  let version = 1;
  let inside = '';
  let hostSide = '';
  let wanted = '';

  const view = (endpoints = [LOCAL, REMOTE]) =>
    viewOf(
      [...fabric.hosts, PEER],
      NET,
      '10.8.0.0/24',
      [serviceOf('web', VIP, endpoints, { ports: PORTS })],
      { version, vni: 4100, ingress: true },
    );

  /** Everything of skein in both namespaces, without what the kernel numbers or learns. */
  function state(): string {
    const namespace = `ip -br link; ip -o addr; ip -d link show vxlan0 | grep -o 'vxlan id.*ageing'; ip rule; ip route show table all type unicast;
      ip route show table all type unreachable; ip route show table all type blackhole; ip neigh show nud permanent; bridge fdb; nft -s list ruleset; sysctl -n net.ipv4.ip_forward; ${isIpvs ? 'ipvsadm -Sn' : 'ethtool -k vxlan0 | grep generic-receive'}`;
    const host = 'ip -br link; ip -o -4 addr; nft -s list ruleset; sysctl -n net.ipv4.ip_forward';
    return `${sh(inside, namespace)}${sh(hostSide, host)}`
      .replace(/@if\d+|^\d+:|valid_lft.*|LOWER_UP|fe80\S*|linkdown|link-netnsid \d+/gm, '')
      .replace(/[ \t]+/g, ' ')
      .split('\n')
      .toSorted()
      .join('\n');
  }

  /** Sets a new version of the view, and waits until the kernel matches. */
  async function change(endpoints?: (typeof LOCAL)[]): Promise<void> {
    version += 1;
    await new Promise<void>((resolve) => {
      const off = plane.onApplied((_, seen) => {
        if (seen >= version) {
          off();
          resolve();
        }
      });
      plane.setView(view(endpoints));
    });
  }

  function makePlane(): LinuxNetworkPlane {
    const { execRoot, namespace } = fabric.host(1);
    return new LinuxNetworkPlane(
      { clock, log: silentLogger },
      { execRoot, hostNamespace: namespace, balancer: fabric.balancer },
    );
  }

  async function settled(): Promise<void> {
    await expect.poll(state, { timeout: 60_000, interval: 20 }).toBe(wanted);
  }

  beforeAll(async () => {
    fabric = new Fabric(1);
    const host = fabric.host(1);
    plane = makePlane();
    host.plane = plane;
    await plane.start();
    plane.setIdentity(identityOf(host));
    plane.setView(view());
    await plane.attach(requestOf(LOCAL.id, [[NET, LOCAL.address]]), never);
    inside = join(host.execRoot, 'netns', `net-${NET}`);
    hostSide = host.namespace;
    await change();
    // The reference listing is taken when a burst of changes is over.
    await checkNetworks(plane);
    wanted = state();
    expect(wanted).toContain(isIpvs ? `-A -f ${vipMark(VIP)} -s rr` : 'generic-receive-offload: off');
  });

  afterAll(async () => {
    await fabric.destroy();
  });

  it.each(damage())('%s: the check reports and repairs it', async (_what, command, told) => {
    sh(inside, command);
    const found = await checkNetworks(plane);
    expect(found[NET]?.join('\n')).toContain(told);
    await settled();
    expect(await checkNetworks(plane)).toEqual({});
  });

  it.each(isIpvs ? [] : HOST_DAMAGE)(
    'on the host, %s: the check reports and repairs it',
    async (_what, command, told) => {
      sh(hostSide, command);
      expect((await checkNetworks(plane))['host']?.join('\n')).toContain(told);
      await settled();
      expect(await checkNetworks(plane)).toEqual({});
    },
  );

  it.each(damage((what) => !/sysctl|merging/.test(what)))(
    '%s: the next change of the view repairs it',
    async (_what, command) => {
      sh(inside, command);
      if (isIpvs) {
        // IPVS announces no changes, so only a change of the service itself finds them.
        await change([]);
      }
      await change();
      await settled();
    },
  );

  it('the comparison runs every 30 s', async () => {
    for (const [, command] of damage((what) => /route|nft|rule|neigh|sysctl|merging/.test(what))) {
      sh(inside, command);
    }
    clock.fire();
    await settled();
  });

  it('a restarted daemon repairs what was changed while none ran', async () => {
    await plane.stop();
    for (const [, command] of damage((what) => !/link|table deleted|VXLAN|flushed|VIP/.test(what))) {
      sh(inside, command);
    }
    for (const [, command] of HOST_DAMAGE.slice(1)) {
      sh(hostSide, command);
    }
    plane = makePlane();
    fabric.host(1).plane = plane;
    plane.setIdentity(identityOf(fabric.host(1)));
    await plane.start();
    await plane.readopt([requestOf(LOCAL.id, [[NET, LOCAL.address]])]);
    await change();
    await settled();
    expect(await checkNetworks(plane)).toEqual({});
  });
});
