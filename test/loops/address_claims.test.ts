// Plain containers on attachable networks: real agents and the leader's loops with one store and a virtual clock, without a
// kernel.
import { afterEach, describe, expect, it } from 'vitest';
import { lookupAddress } from '../../worker/network/dns/zone.ts';
import { service, serviceSpec, taskSpec } from '../support/objects.ts';
import { attachable, claimsOf, id, Scene } from './address_claim_scene.ts';

let scene: Scene;
afterEach(() => scene.stop());

describe('a container on an attachable network', () => {
  it('has an address, is answered by name, alias and short id on every node of the network, and by PTR', async () => {
    scene = await new Scene().start(2, attachable('att'));
    const [one, two] = scene.machines;
    expect(await one?.attach('a', [{ aliases: ['db'] }])).toEqual(['10.0.5.2']);
    expect(await two?.attach('b', ['att'])).toEqual(['10.0.5.3']);
    expect(scene.held()).toEqual(['ca 10.0.5.2/29 running', 'cb 10.0.5.3/29 running']);
    for (const name of ['ca', 'db', 'DB.att', 'ca.att', 'aaaaaaaaaaaa']) {
      expect(two?.names(name)).toEqual(['10.0.5.2']);
    }
    expect(two?.names('cc')).toEqual(['unknown']);
    expect(two?.names('')).toEqual(['unknown']);
    expect(lookupAddress([...(two?.views.values() ?? [])], '10.0.5.2')).toEqual(['ca.att']);
    await one?.release('a');
    expect(two?.names('db')).toEqual(['unknown']);
    expect(scene.held()).toEqual(['cb 10.0.5.3/29 running']);
    expect(one?.views.size).toBe(0);
  });

  it('gets the address it asks for, or the reason why not', async () => {
    const range = attachable('att', {}, '10.0.6.0/24');
    const small = {
      ...range,
      subnets: [{ subnet: '10.0.6.0/24', gateway: '10.0.6.1', range: '10.0.6.128/30' }],
    };
    scene = await new Scene().start(2, small, attachable('closed', { attachable: false }, '10.0.7.0/24'));
    const [one, two] = scene.machines;
    expect(await one?.attach('a', [{ address: '10.0.6.9' }])).toEqual(['10.0.6.9']);
    const refusals = [
      await two?.attach('b', [{ address: '10.0.6.9' }]),
      await two?.attach('b', [{ address: '10.0.6.1' }]),
      await two?.attach('b', [{ address: '10.0.7.9' }]),
      await two?.attach('b', [{ address6: 'fd00::9' }]),
      await two?.attach('b', ['nowhere']),
      await two?.attach('b', ['closed']),
      await two?.attach('b', [{ address: 'x' }]),
    ];
    expect(refusals).toEqual([
      'Could not attach to network att: Address already in use: 10.0.6.9 on network att',
      'Could not attach to network att: Address already in use: 10.0.6.1 on network att',
      'Could not attach to network att: 10.0.7.9 is not in a subnet of network att: choose one in 10.0.6.0/24',
      'Could not attach to network att: fd00::9 is not in a subnet of network att: it has no subnet of this family',
      'network nowhere not found',
      'Could not attach to network closed: network closed not manually attachable',
      "Could not attach to network att: 'x' is no IP address",
    ]);
    await scene.clock.advance(1_000);
    expect(scene.held()).toEqual(['ca 10.0.6.9/24 running']);
    for (const letter of ['c', 'd', 'e', 'f']) {
      await two?.attach(letter, ['att']);
    }
    expect(await two?.attach('b', ['att'])).toContain('no free address in network att');
  });

  it('joins all of its networks or none, and can join another later', async () => {
    const six = {
      ...attachable('six', { ipv6: true }, '10.0.8.0/24'),
      subnets: [
        { subnet: '10.0.8.0/24', gateway: '10.0.8.1' },
        { subnet: 'fd00:8::/64', gateway: 'fd00:8::1' },
      ],
    };
    scene = await new Scene().start(1, attachable('att'), six);
    const [one] = scene.machines;
    expect(await one?.attach('a', ['att', 'nowhere'])).toBe('network nowhere not found');
    await scene.clock.advance(500);
    expect(scene.held()).toEqual([]);
    expect(await one?.attach('a', ['att'])).toEqual(['10.0.5.3']);
    expect(await one?.attach('a', ['att', { target: 'six', address6: 'fd00:8::77' }])).toEqual([
      '10.0.5.3',
      '10.0.8.2',
      'fd00:8::77',
    ]);
    await one?.release('a', 'att');
    expect(scene.held()).toEqual(['ca 10.0.8.2/24,fd00:8::77/64 running']);
  });

  it('never answers to the name of a service or task', async () => {
    scene = await new Scene().start(2, attachable('att', {}, '10.0.9.0/24'));
    const [one, two] = scene.machines;
    const networks = [{ target: 'att', aliases: ['www'], driverOptions: {} }];
    await scene.write((tx) => {
      const endpoint = {
        spec: { mode: 'vip' as const, ports: [] },
        ports: [],
        virtualIps: [{ networkId: 'att', address: '10.0.9.200/24' }],
      };
      tx.create(
        'service',
        service({ id: 's', spec: serviceSpec({ name: 'web', task: taskSpec({ networks }) }), endpoint }),
      );
    });
    await one?.attach('a', [{ aliases: ['www', 'Web', 'tasks.web', 'web.att', 'mine'] }], 'web');
    await two?.attach('b', ['att']);
    const own = await one?.claims.attached(id('a'))[0]?.addresses[0]?.split('/')[0];
    expect(['web', 'www', 'web.att', 'mine', 'tasks.web'].map((name) => two?.names(name))).toEqual([
      ['10.0.9.200'],
      ['10.0.9.200'],
      ['10.0.9.200'],
      [own],
      [],
    ]);
  });
});

describe('what is held', () => {
  it('stays in use while the daemon restarts', async () => {
    scene = await new Scene().start(2, attachable('att'));
    const [one, two] = scene.machines;
    await one?.attach('a', ['att']);
    await one?.attach('b', ['att']);
    await one?.stop();
    await scene.clock.advance(2_000);
    await one?.start();
    await one?.claims.retain(new Set([id('a')]));
    await scene.clock.advance(500);
    expect(one?.claims.attached(id('a')).map(({ addresses }) => addresses)).toEqual([['10.0.5.2/29']]);
    expect(scene.held()).toEqual(['ca 10.0.5.2/29 running']);
    await two?.attach('c', ['att']);
    expect(two?.names('ca')).toEqual(['10.0.5.2']);
    expect(one?.lost).toEqual([]);
  });

  it('stays in use under a new leader, which also releases what ended meanwhile', async () => {
    scene = await new Scene().start(1, attachable('att'));
    const [one] = scene.machines;
    await one?.attach('a', ['att']);
    await one?.attach('b', ['att']);
    await scene.dispatcher.stop();
    await one?.release('b');
    const late = one?.attach('c', ['att']);
    expect(scene.held()).toHaveLength(2);
    await scene.lead();
    await scene.clock.advance(5_000);
    expect(await late).toEqual(['10.0.5.4']);
    expect(scene.held()).toEqual(['ca 10.0.5.2/29 running', 'cc 10.0.5.4/29 running']);
  });

  it('a claim fails after its time-out if no leader answers', async () => {
    scene = await new Scene().start(1, attachable('att'));
    const [one] = scene.machines;
    await scene.dispatcher.stop();
    const late = one?.attach('a', ['att']);
    await scene.clock.advance(31_000);
    expect(await late).toContain('no manager gave addresses within 30 s');
  });

  it('stays on a drained node, and counts as no load', async () => {
    scene = await new Scene().start(1, attachable('att'));
    const [one] = scene.machines;
    await one?.attach('a', ['att']);
    await scene.write((tx) => {
      const n1 = tx.get('node', 'n1');
      if (n1 !== undefined) {
        tx.update('node', { ...n1, spec: { ...n1.spec, availability: 'drain' } });
      }
    });
    await scene.clock.advance(2_000);
    expect(scene.held()).toEqual(['ca 10.0.5.2/29 running']);
    expect(await one?.attach('b', ['att'])).toEqual(['10.0.5.3']);
  });

  it('is released when its node is away for a day; a node that returns gets the same address or none', async () => {
    scene = await new Scene().start(2, attachable('att'));
    const [one, two] = scene.machines;
    await one?.attach('a', ['att']);
    await one?.attach('b', ['att']);
    await two?.attach('d', ['att']);
    expect(two?.names('ca')).toEqual(['10.0.5.2']);
    await one?.stop();
    await scene.clock.advance(60_000);
    expect([two?.names('ca'), scene.held().length]).toEqual([['unknown'], 3]);
    await two?.release('d');
    await scene.clock.advance(1_000);
    // Without it, the test would have to run a day of heartbeats.
    await two?.stop();
    await scene.clock.advance(25 * 3_600_000);
    expect(scene.held()).toEqual([]);
    await two?.start();
    await scene.clock.advance(1_000);
    expect(await two?.attach('c', [{ address: '10.0.5.3' }])).toEqual(['10.0.5.3']);
    await one?.start();
    await scene.clock.advance(1_000);
    expect(scene.held()).toEqual(['ca 10.0.5.2/29 running', 'cc 10.0.5.3/29 running']);
    expect(one?.lost.map(({ containerId, networkId }) => [containerId[0], networkId])).toEqual([
      ['b', 'att'],
    ]);
    expect(one?.claims.attached(id('b'))).toEqual([]);
  });

  it('is released when the node leaves', async () => {
    scene = await new Scene().start(1, attachable('att'));
    const [one] = scene.machines;
    await one?.attach('a', ['att']);
    await one?.agent.leave();
    await scene.clock.advance(500);
    expect(scene.held()).toEqual([]);
    expect(one?.lost).toHaveLength(1);
    expect(await one?.attach('b', ['att'])).toContain('this node is in no swarm');
  });

  it('is claimed again when its task disappears', async () => {
    scene = await new Scene().start(1, attachable('att'));
    const [one] = scene.machines;
    await one?.attach('a', ['att']);
    await scene.write((tx) => {
      for (const { id: taskId } of tx.tasksByNode('n1')) {
        tx.remove('task', taskId);
      }
    });
    await scene.clock.advance(500);
    expect(scene.held()).toEqual(['ca 10.0.5.2/29 running']);
  });
});

describe('a hostile worker', () => {
  it('must wait when it claims and releases too fast, and an old session does not count', async () => {
    scene = await new Scene().start(1, attachable('att', {}, '10.4.0.0/16'));
    await scene.machines[0]?.stop();
    const claims = claimsOf(900);
    const ids = claims.map((claim) => claim.id);
    const [again] = claimsOf(1);
    scene.say('n1', async function* () {
      yield { kind: 'address-claims', complete: true, claims, released: [] };
      yield { kind: 'address-claims', complete: false, claims: [], released: ids };
      yield {
        kind: 'address-claims',
        complete: false,
        claims: again === undefined ? [] : [again],
        released: [],
      };
    });
    await scene.clock.advance(1_000);
    expect(scene.held()).toHaveLength(700);
    scene.say('n1', async function* () {
      yield { kind: 'address-claims', complete: true, claims: [], released: [] };
      for (let beat = 0; beat < 60; beat += 1) {
        await scene.clock.sleep(500);
        yield { kind: 'heartbeat' };
      }
    });
    await scene.clock.advance(30_000);
    expect(scene.held()).toEqual([]);
  });

  it('gets refusals at a limited rate', async () => {
    scene = await new Scene().start(1);
    await scene.machines[0]?.stop();
    const claims = claimsOf(900);
    const said = scene.say('n1', async function* () {
      yield { kind: 'address-claims', complete: false, claims, released: [] };
      yield { kind: 'address-claims', complete: false, claims, released: [] };
    });
    await scene.clock.advance(1_000);
    expect([said.length, new Set(said)]).toEqual([1_100, new Set(['network-not-found'])]);
    const ended = scene.say('n1', async function* () {
      const long = claimsOf(1).map((claim) => ({ ...claim, id: 'x'.repeat(4_000_000) }));
      yield { kind: 'address-claims', complete: false, claims: long, released: [] };
    });
    await scene.clock.advance(1_000);
    expect(ended).toEqual([expect.stringMatching(/refused: the id of an attachment is 25 characters/)]);
  });

  it('has a limited number of names', async () => {
    scene = await new Scene().start(1, attachable('att', {}, '10.4.0.0/16'));
    await scene.machines[0]?.stop();
    const aliases = Array.from({ length: 16 }, (_, at) => `${at}`.padEnd(128, 'x'));
    const said = scene.say('n1', async function* () {
      const claims = claimsOf(100).map((claim) => ({ ...claim, aliases }));
      yield { kind: 'address-claims', complete: true, claims, released: [] };
    });
    await scene.clock.advance(1_000);
    expect([scene.held().length, new Set(said)]).toEqual([63, new Set(['too-many-attachments'])]);
  });

  it('holds a limited number of addresses, and claims only for itself', async () => {
    scene = await new Scene().start(2, attachable('att', {}, '10.4.0.0/16'));
    const [one, two] = scene.machines;
    await one?.attach('a', ['att']);
    const [taken] = scene.store.view.tasksByNode('n1');
    const own = claimsOf(1_000);
    await two?.stop();
    const said = scene.say('n2', async function* () {
      yield {
        kind: 'address-claims',
        complete: false,
        claims: own,
        released: [taken?.work === 'address-claim' ? taken.claim.id : ''],
      } as const;
      await scene.clock.sleep(1_000);
      const more = own.slice(0, 3).map((claim, index) => ({
        ...claim,
        id: claim.id.replace('z', 'y'),
        containerId: id('cde'.charAt(index)),
      }));
      yield { kind: 'address-claims', complete: false, claims: more, released: [] } as const;
      const [last] = own.slice(-1);
      const other = more.slice(0, 1).map((claim) => ({ ...claim, addresses: ['10.4.0.2'] }));
      yield { kind: 'address-claims', complete: false, claims: other, released: [last?.id ?? ''] } as const;
    });
    await scene.clock.advance(3_000);
    expect(scene.store.view.tasksByNode('n1')).toHaveLength(1);
    expect(scene.store.view.tasksByNode('n2')).toHaveLength(999);
    expect(said).toEqual([...Array(3).fill('too-many-attachments'), 'address-taken']);
    expect(scene.held().filter((line) => line.includes(' 10.4.0.2/'))).toEqual(['ca 10.4.0.2/16 running']);
    await scene.write((tx) => tx.remove('node', 'n2'));
    await scene.clock.advance(10_000);
    expect(scene.store.view.tasksByNode('n2')).toEqual([]);
  });
});
