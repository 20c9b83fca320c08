import { describe, expect, it } from 'vitest';
import type { Message } from '../../manager/raft/core/types.ts';
import { DatagramTransport } from './network/datagram_transport.ts';
import { SimDisk } from './machine/disk.ts';
import { Network } from './network/network.ts';
import { Scope, World } from './world.ts';

type Deed = (world: World, bytes: Uint8Array) => void | Promise<void>;

const scope = new Scope('process');

const write: Deed = async (world, bytes) => {
  const file = await new SimDisk(world, world.random('disk')).for(scope).open('/file', 'create');
  await file.write([new Uint8Array([1]), bytes], 0);
};

const stream: Deed = (world, bytes) => {
  const network = new Network(world, world.random('network'));
  const ends = { deliver: () => undefined, broken: () => undefined };
  const pipe = network.pipe({ from: 1, to: 2, sender: scope, receiver: scope }, ends);
  pipe.push({ kind: 'value', value: { name: 'web', parts: [{ bytes }] } });
};

const datagram: Deed = (world, bytes) => {
  const network = new Network(world, world.random('network'));
  const peer = (place: number): DatagramTransport => {
    const parts = { world, network, scope, place, placeOf: Number, peerAt: () => other };
    return new DatagramTransport(parts, { snapshotChunkBytes: 100 });
  };
  const other = peer(2);
  const one = peer(1);
  one.setMembers([{ raftId: 2, nodeId: '2', address: '', learner: false }]);
  const entries = [{ kind: 'data', term: 1, index: 1, data: bytes } as const];
  const message: Message = {
    kind: 'append',
    from: 1,
    to: 2,
    term: 1,
    prevIndex: 0,
    prevTerm: 0,
    commit: 0,
    entries,
  };
  one.send([message]);
};

async function fingerprint(deed: Deed, lastByte: number): Promise<string> {
  const world = new World(1);
  await deed(world, new Uint8Array([3, 4, lastByte]));
  return world.fingerprint;
}

describe('one changed byte changes the fingerprint', () => {
  it.each([
    ['on a disk', write],
    ['on a stream', stream],
    ['in a datagram', datagram],
  ] as const)('%s', async (_where, deed) => {
    expect(await fingerprint(deed, 5)).toBe(await fingerprint(deed, 5));
    expect(await fingerprint(deed, 5)).not.toBe(await fingerprint(deed, 6));
  });
});
