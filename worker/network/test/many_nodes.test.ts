// A node in the routing mesh of a large cluster. Two hosts are real, and the view names the others. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { returnTable } from '../desired/addressing.ts';
import { Fabric, type Host, applyView, ask, call, checkNetworks, identityOf, sh } from './fabric.ts';
import { requestOf, serviceOf, viewOf } from './views.ts';

const NODES = process.env['SKEIN_LONG_TESTS'] === '1' ? 5_000 : 1_000;
const JOINS = 5;
const INGRESS = 'ingress00001';
const never = new AbortController().signal;
const replica = { id: 'taska0000001', host: 2, address: '10.4.0.11' };
const ports = [{ name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'ingress' } as const];
const subnets = [
  { subnet: '10.4.0.0/24', gateway: '10.4.0.1' },
  { subnet: 'fd00:4::/64', gateway: 'fd00:4::1' },
];

describe.runIf(process.getuid?.() === 0)(`a mesh of ${NODES} nodes`, () => {
  let fabric: Fabric;
  let version = 0;
  /** The rule for this host's connections comes last on the replica's host. */
  let entry: Host;

  beforeAll(async () => {
    fabric = new Fabric(2);
    await fabric.start();
    entry = { ...fabric.host(1), index: NODES + 100 };
    entry.plane.setIdentity(identityOf(entry));
  });

  afterAll(() => fabric.destroy());

  /** The named nodes have the indexes from `first` to below `end`. */
  function view(first: number, end: number): NetworkView {
    version += 1;
    const others = Array.from({ length: end - first }, (_, at) => first + at).map((index) => ({
      name: `h${index}`,
      index,
      address: `10.78.${index >> 8}.${index & 0xff}`,
    }));
    const services = [serviceOf('web', '10.4.0.2', [replica], { ports })];
    const more = { version, vni: 4096, ingress: true, subnets };
    return viewOf([entry, fabric.host(2), ...others], INGRESS, '10.4.0.0/24', services, more);
  }

  function namespaceOf({ execRoot }: Host): string {
    return `${execRoot}/netns/net-${INGRESS}`;
  }

  it('is set up in slices', async () => {
    const counts = new Set<string>();
    await applyView(entry, view(3, 3));
    const applied = applyView(entry, view(3, NODES));
    // In one turn, there would be only the counts before and after.
    const look = (): number => counts.add(sh(namespaceOf(entry), 'ip rule | wc -l')).size;
    await expect.poll(look, { interval: 1 }).toBe(3);
    await applied;
  });

  it('takes in more nodes one by one', async () => {
    for (let more = 0; more <= JOINS; more += 1) {
      await applyView(fabric.host(2), view(3, NODES + more));
    }
    expect(await checkNetworks(fabric.host(2).plane)).toEqual({});
  });

  it('leads answers back to the node that was asked', async () => {
    const { netnsPath } = await fabric
      .host(2)
      .plane.attach(requestOf(replica.id, [[INGRESS, replica.address]]), never);
    fabric.serve(netnsPath, 'web', 80);
    expect(await call(fabric.client, entry.address, 8080)).toBe('web 10.77.0.250');
  });

  it('has working shortcuts after the first nodes of a group have left', async () => {
    const host = fabric.host(2);
    await applyView(host, view(70, NODES));
    const path = namespaceOf(host);
    for (const [family, client] of [
      ['-4', '203.0.113.9'],
      ['-6', '2001:db8::9'],
    ]) {
      const rules = sh(path, `ip ${family} rule`);
      expect(rules).toContain('fwmark 0x40/0xffffffc0 goto 1070');
      expect(rules).not.toContain('unresolved');
      const way = async (mark: number) =>
        (await ask(path, `ip ${family} route get ${client} mark ${mark}`)).output;
      for (const mark of [70, 127, 128, NODES - 1, entry.index]) {
        expect(await way(mark)).toContain(`table ${returnTable(mark)} `);
      }
      for (const mark of [0, 69]) {
        expect(await way(mark)).toContain('dev up');
      }
    }
  });

  it('repairs a shortcut that somebody removed, and removes one that somebody added', async () => {
    const host = fabric.host(2);
    sh(namespaceOf(host), 'ip rule del priority 998 && ip rule add priority 5 goto 32766');
    expect(await checkNetworks(host.plane)).toEqual({
      [INGRESS]: ['remove rule 5 fwmark 0/0x0 goto 32766', 'put rule 998 fwmark 0/0xffffffff goto 32766'],
    });
    expect(await checkNetworks(host.plane)).toEqual({});
  });
});
