import { afterEach, describe, expect, it } from 'vitest';
import { seededRandom } from '../../shared/random.ts';
import { node, service } from '../../test/support/objects.ts';
import { createIngressNetwork } from './ingress_network.ts';
import { overlay, port, serviceOn, setUp, stopAll, taskOf } from './test/scene.ts';

afterEach(stopAll);

describe('services', () => {
  it('get no port that the cluster needs itself', async () => {
    const { view, write } = await setUp({ dataPathPort: 30_000 });
    const managerStatus = {
      raftId: 1,
      address: '10.0.0.1:30000',
      leader: true,
      reachability: 'reachable',
    } as const;
    await write((tx) => {
      tx.create('node', node({ id: 'm', managerStatus }));
      tx.create('service', serviceOn('dns', [], [port(0), port(0, { protocol: 'udp' })]));
    });
    expect(view.get('service', 'dns')?.endpoint?.ports.map(({ published }) => published)).toEqual([
      30_001, 30_002,
    ]);
  });

  it('keep thousands of ports over an update', async () => {
    const { view, write } = await setUp();
    const ports = Array.from({ length: 4_096 }, (_, at) =>
      port(at % 2 === 0 ? 0 : 10_000 + at, { target: 1 + at }),
    );
    await write((tx) => tx.create('service', serviceOn('web', [], ports)));
    const web = view.get('service', 'web');
    await write(
      (tx) => web && tx.update('service', { ...web, spec: serviceOn('web', [], ports.slice(1)).spec }),
    );
    expect(web?.endpoint?.ports).toHaveLength(4_096);
    expect(view.get('service', 'web')?.endpoint?.ports).toEqual(web?.endpoint?.ports.slice(1));
  });

  it('get no open port that any service asks for by number', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('service', serviceOn('dns', ['host'], [port(30_001, { mode: 'host' })]));
      tx.create('service', serviceOn('web', [], [port(0), port(30_000, { target: 90 })]));
    });
    expect(view.get('service', 'web')?.endpoint?.ports.map(({ published }) => published)).toEqual([
      30_002, 30_000,
    ]);
  });

  it('get an open port beyond a large range of host ports', async () => {
    const { view, write } = await setUp();
    const range = Array.from({ length: 2_000 }, (_, at) =>
      port(30_000 + at, { mode: 'host', target: 1 + at }),
    );
    await write((tx) => tx.create('service', serviceOn('media', ['host'], range)));
    await write((tx) => tx.create('service', serviceOn('web', [], [port(0)])));
    expect(view.get('service', 'web')?.endpoint?.ports.map(({ published }) => published)).toEqual([32_000]);
  });

  it('have a virtual address on each overlay and on the ingress, unless dnsrr', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('a'));
      tx.create('service', serviceOn('web', ['a', 'host'], [port(8080), port(0), port(0, { mode: 'host' })]));
      tx.create('service', serviceOn('rr', ['a'], [], 'dnsrr'));
      tx.create('service', service({ id: 'plain' }));
    });
    const web = view.get('service', 'web')?.endpoint;
    expect(web?.virtualIps.map(({ address }) => address)).toEqual([
      '10.0.1.2/24',
      '10.0.0.2/24',
      expect.stringMatching(/^fd.*::2\/64$/),
    ]);
    expect(web?.ports.map(({ published }) => published)).toEqual([8080, 30000, 0]);
    expect(view.get('service', 'rr')?.endpoint?.virtualIps).toEqual([]);
    expect(view.get('service', 'plain')?.endpoint).toEqual({
      spec: { mode: 'vip', ports: [] },
      ports: [],
      virtualIps: [],
    });
  });

  it('wait for a port that another one has, per protocol; the tasks say why', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('service', serviceOn('a', [], [port(80)]));
      tx.create('service', serviceOn('b', [], [port(80)]));
      tx.create('service', serviceOn('c', [], [port(80, { protocol: 'udp' })]));
      tx.create('task', taskOf('t', 'b'));
    });
    expect(view.get('service', 'b')?.endpoint).toBeUndefined();
    expect(view.get('service', 'c')?.endpoint?.ports[0]?.published).toBe(80);
    expect(view.get('task', 't')?.status).toMatchObject({
      state: 'new',
      error: 'port 80/tcp is in use by service a: choose another port',
    });
    await write((tx) => tx.remove('service', 'a'));
    expect(view.get('service', 'b')?.endpoint?.ports[0]?.published).toBe(80);
    expect(view.get('task', 't')?.status).toMatchObject({ state: 'pending', error: '' });
    expect(view.get('task', 't')?.networks.map(({ networkId }) => networkId)).toHaveLength(1);
  });

  it('keep the ports and addresses that still fit after an update, and release the rest', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('a'));
      tx.create('network', overlay('b'));
      tx.create('service', serviceOn('web', ['a'], [port(0), port(90)]));
    });
    await write((tx) => {
      const web = tx.get('service', 'web');
      if (web !== undefined) {
        const spec = serviceOn('web', ['a', 'b'], [port(91), port(0)]).spec;
        tx.update('service', { ...web, spec, specVersion: 2 });
      }
      tx.create('service', serviceOn('other', [], [port(90)]));
    });
    const endpoint = view.get('service', 'web')?.endpoint;
    expect(endpoint?.ports.map(({ published }) => published)).toEqual([91, 30000]);
    expect(endpoint?.virtualIps.map(({ address }) => address)).toContain('10.0.1.2/24');
    expect(endpoint?.virtualIps).toHaveLength(4);
    expect(view.get('service', 'other')?.endpoint?.ports[0]?.published).toBe(90);
  });

  it('wait for an ingress network when there is none', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      for (const { id } of [...tx.all('network')]) {
        tx.remove('network', id);
      }
    });
    await write((tx) => {
      tx.create('service', serviceOn('web', [], [port(80)]));
      tx.create('task', taskOf('t', 'web'));
    });
    expect(view.get('task', 't')?.status.error).toContain('no ingress network');
    await write((tx) => createIngressNetwork(tx, seededRandom(2)));
    expect(view.get('task', 't')?.status.state).toBe('pending');
  });
});
