import * as fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { node } from '../../test/support/objects.ts';
import { settle } from '../../test/support/virtual_clock.ts';
import type { WriteTransaction } from '../store/api.ts';
import { holdsAddresses } from './used_addresses.ts';
import { NUMBER_REST_MS } from './number_pool.ts';
import { needsAllocation } from './tasks.ts';
import { overlay, port, serviceOn, setUp, stopAll, taskOf } from './test/scene.ts';

afterEach(stopAll);

describe('networks', () => {
  it('get identifiers from 4096 and subnets in turn; the ingress has the first', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('a'));
      tx.create('network', overlay('b', [{ subnet: '10.0.2.0/24', gateway: '10.0.2.254' }]));
    });
    await write((tx) => tx.create('network', overlay('c')));
    const [ingress] = view.byName('network', 'ingress');
    expect([ingress?.vni, ingress?.subnets]).toEqual([
      4096,
      [
        { subnet: '10.0.0.0/24', gateway: '10.0.0.1' },
        { subnet: expect.stringMatching(/^fd[0-9a-f:]+::\/64$/), gateway: expect.stringMatching(/::1$/) },
      ],
    ]);
    expect(view.get('network', 'a')?.subnets).toEqual([{ subnet: '10.0.1.0/24', gateway: '10.0.1.1' }]);
    expect(view.get('network', 'b')?.subnets).toEqual([{ subnet: '10.0.2.0/24', gateway: '10.0.2.254' }]);
    expect(view.get('network', 'c')?.subnets[0]?.subnet).toBe('10.0.3.0/24');
    expect(new Set([...view.all('network')].map(({ vni }) => vni)).size).toBe(4);
  });

  it('that overlap another say so, and get their subnet when the other is removed', async () => {
    const { view, write } = await setUp();
    await write((tx) => tx.create('network', overlay('a', [{ subnet: '10.7.0.0/16' }])));
    await write((tx) => tx.create('network', overlay('b', [{ subnet: '10.7.1.0/24' }])));
    expect(view.get('network', 'b')?.allocationError).toBe(
      'subnet 10.7.1.0/24 overlaps with network a (10.7.0.0/16)',
    );
    await write((tx) => tx.remove('network', 'a'));
    expect(view.get('network', 'b')?.allocationError).toBeUndefined();
    expect(view.get('network', 'b')?.subnets[0]?.gateway).toBe('10.7.1.1');
  });

  it('wait when the pool is empty', async () => {
    const { view, write } = await setUp({ defaultAddressPool: ['10.0.0.0/23'] });
    await write((tx) => tx.create('network', overlay('a')));
    await write((tx) => tx.create('network', overlay('b')));
    expect(view.get('network', 'a')?.subnets[0]?.subnet).toBe('10.0.1.0/24');
    expect(view.get('network', 'b')?.allocationError).toContain(
      'no free IPv4 subnet in the address pool (10.0.0.0/23)',
    );
  });

  it('of both families give tasks and services an address of each', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('dual', [{ subnet: 'fd00:5::/64' }], { ipv6: true }));
      tx.create('service', serviceOn('web', ['dual']));
      tx.create('task', taskOf('t', 'web', 'dual'));
    });
    expect(view.get('service', 'web')?.endpoint?.virtualIps.map(({ address }) => address)).toEqual([
      '10.0.1.2/24',
      'fd00:5::2/64',
    ]);
    expect(view.get('task', 't')?.networks[0]?.addresses).toEqual(['10.0.1.3/24', 'fd00:5::3/64']);
  });
});

describe('tasks', () => {
  it('of `host` get an attachment without addresses', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('service', serviceOn('web', ['host']));
      tx.create('task', taskOf('t', 'web', 'host'));
    });
    expect(view.get('task', 't')).toMatchObject({
      status: { state: 'pending', message: 'pending task scheduling' },
      networks: [{ networkId: 'host', addresses: [] }],
      endpoint: { virtualIps: [] },
    });
  });

  it('wait for an address, name the reason, and are served when one is free', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('small', [{ subnet: '10.9.0.0/29' }]));
      tx.create('service', serviceOn('web', ['small']));
      for (const id of ['a', 'b', 'c', 'd', 'e']) {
        tx.create('task', taskOf(id, 'web', 'small'));
      }
    });
    expect(view.get('task', 'e')?.status.error).toBe(
      'no free address in network small (10.9.0.0/29): 5 of 5 in use',
    );
    await write((tx) => {
      const a = tx.get('task', 'a');
      if (a !== undefined) {
        tx.update('task', { ...a, status: { ...a.status, state: 'failed' } });
      }
    });
    expect(view.get('task', 'e')?.status.state).toBe('new');
    await write((tx) => {
      const a = tx.get('task', 'a');
      if (a !== undefined) {
        tx.update('task', { ...a, desiredState: 'shutdown' });
      }
    });
    expect(view.get('task', 'e')).toMatchObject({
      status: { state: 'pending', error: '' },
      networks: [{ addresses: ['10.9.0.3/29'] }],
    });
  });

  it('a freed address goes to a task that should still run', async () => {
    const { view, write } = await setUp();
    const end = (tx: WriteTransaction, id: string) => {
      const ended = tx.get('task', id);
      if (ended !== undefined) {
        const status = { ...ended.status, state: 'shutdown' } as const;
        tx.update('task', { ...ended, desiredState: 'shutdown', status });
      }
    };
    await write((tx) => {
      tx.create('network', overlay('small', [{ subnet: '10.9.0.0/29' }]));
      tx.create('service', serviceOn('web', ['small']));
      for (const id of ['a', 'b', 'c', 'd', 'waits', 'waits too']) {
        tx.create('task', taskOf(id, 'web', 'small'));
      }
    });
    await write((tx) => end(tx, 'waits'));
    await write((tx) => end(tx, 'a'));
    expect(view.get('task', 'waits too')?.status.state).toBe('pending');
  });

  it('a new leader knows every used address and gives none twice', async () => {
    const { view, write, allocator, start } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('a'));
      tx.create('service', serviceOn('web', ['a'], [port(0)]));
      tx.create('task', taskOf('t1', 'web', 'a'));
    });
    await allocator.stop();
    await write((tx) => {
      tx.create('service', serviceOn('db', ['a'], [port(0)]));
      tx.create('task', taskOf('t2', 'db', 'a'));
    });
    expect(view.get('task', 't2')?.status.state).toBe('new');
    await start();
    const all = [...view.all('task')].flatMap(({ networks }) =>
      networks.flatMap(({ addresses }) => addresses),
    );
    const vips = [...view.all('service')].flatMap((s) => s.endpoint?.virtualIps.map((v) => v.address) ?? []);
    expect(new Set([...all, ...vips]).size).toBe(12);
    expect(view.get('service', 'db')?.endpoint?.ports[0]?.published).toBe(30001);
  });

  it('property: no address is given twice, and none is lost, whatever comes and goes', async () => {
    const commands = fc.array(
      fc.tuple(fc.constantFrom('task', 'service', 'end', 'remove', 'drop', 'leader'), fc.nat(30)),
      { maxLength: 40 },
    );
    const capacity = 13;
    await fc.assert(
      fc.property(commands, async (steps) => {
        const { view, write, start, allocator } = await setUp();
        let leader = allocator;
        await write((tx) => {
          tx.create('network', overlay('tiny', [{ subnet: '10.9.0.0/28' }]));
          tx.create('service', serviceOn('web', ['tiny'], [], 'dnsrr'));
        });
        let count = 0;
        for (const [command, pick] of steps) {
          const tasks = [...view.all('task')];
          const target = tasks[pick % Math.max(1, tasks.length)];
          count += 1;
          if (command === 'leader') {
            await leader.stop();
            leader = await start();
          }
          await write((tx) => {
            const stored = target && tx.get('task', target.id);
            if (command === 'task') {
              tx.create('task', taskOf(`t${count}`, 'web', 'tiny'));
            } else if (command === 'service') {
              tx.create('service', serviceOn(`s${count}`, ['tiny']));
            } else if (command === 'end' && stored !== undefined) {
              const status = { ...stored.status, state: 'failed' as const };
              tx.update('task', { ...stored, status, desiredState: 'shutdown' });
            } else if (command === 'remove' && stored !== undefined) {
              tx.remove('task', stored.id);
            } else if (command === 'drop') {
              const dropped = [...tx.all('service')].find(({ id }) => id !== 'web');
              if (dropped !== undefined) {
                tx.remove('service', dropped.id);
              }
            }
          });
          const held = [
            ...[...view.all('task')]
              .filter(holdsAddresses)
              .flatMap((t) => t.networks.flatMap((n) => n.addresses)),
            ...[...view.all('service')].flatMap((s) => s.endpoint?.virtualIps.map((v) => v.address) ?? []),
          ];
          expect(new Set(held).size).toBe(held.length);
          const waits =
            [...view.all('task')].some(needsAllocation) ||
            [...view.all('service')].some(({ endpoint }) => endpoint === undefined);
          expect(waits ? held.length === capacity : held.length <= capacity).toBe(true);
        }
        await leader.stop();
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  it('1,000 at once are served, each with its own address', async () => {
    const { view, write } = await setUp();
    await write((tx) => {
      tx.create('network', overlay('big', [{ subnet: '10.64.0.0/16' }]));
      tx.create('service', serviceOn('web', ['big']));
    });
    await write((tx) => {
      for (let index = 0; index < 1000; index += 1) {
        tx.create('task', taskOf(`t${index}`, 'web', 'big'));
      }
    });
    while ([...view.all('task')].some(({ status }) => status.state === 'new')) {
      await settle();
    }
    const addresses = new Set([...view.all('task')].map((t) => t.networks[0]?.addresses[0]));
    expect(addresses.size).toBe(1000);
  });
});

describe('nodes', () => {
  it('get the lowest overlay index that is free and rested', async () => {
    const { clock, view, write } = await setUp();
    await write((tx) => {
      tx.create('node', node({ id: 'n1' }));
      tx.create('node', node({ id: 'n2' }));
    });
    expect([view.get('node', 'n1')?.overlayIndex, view.get('node', 'n2')?.overlayIndex]).toEqual([1, 2]);
    await write((tx) => tx.remove('node', 'n1'));
    await write((tx) => tx.create('node', node({ id: 'n3' })));
    expect(view.get('node', 'n3')?.overlayIndex).toBe(3);
    await clock.advance(NUMBER_REST_MS);
    await write((tx) => tx.create('node', node({ id: 'n4' })));
    expect(view.get('node', 'n4')?.overlayIndex).toBe(1);
  });
});
