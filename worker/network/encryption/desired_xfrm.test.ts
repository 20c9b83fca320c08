// The desired associations and policies of a node as text, and the order of changes when keys rotate.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../shared/random.ts';
import type { XfrmPolicy, XfrmState } from '../../kernel/netlink/xfrm.ts';
import {
  describeChanges,
  diffEncryption,
  type EncryptionInput,
  type DesiredXfrm,
  type Node,
  NOTHING_ENCRYPTED,
  XfrmPlanner,
  REQID,
  stateKey,
} from './desired_xfrm.ts';

const node = (index: number, incarnation = `${index}`.padStart(16, '0')): Node => ({
  nodeId: `n${index}`,
  overlayIndex: index,
  address: `10.0.0.${index}`,
  incarnation,
});
const secrets = seededRandom(1);
const key = (epoch: number) => ({ epoch, secret: secrets.bytes(32) });
const keys = [key(1), key(2), key(3), key(4)];
const input = (more: Partial<EncryptionInput> = {}): EncryptionInput => ({
  self: node(1),
  peers: [node(2)],
  keys: keys.slice(0, 2),
  sending: 1,
  port: 4790,
  ...more,
});

const desiredXfrm = (from: EncryptionInput): DesiredXfrm => new XfrmPlanner().plan(from);
const inKernel = (desired: DesiredXfrm) => ({
  states: Array.from(desired.states.values(), ({ state }) => state),
  policies: [...desired.policies.values()],
});
const nothing: { states: XfrmState[]; policies: XfrmPolicy[] } = { states: [], policies: [] };
const lines = (before: typeof nothing, after: DesiredXfrm, kept = false) =>
  describeChanges(diffEncryption(before, after, () => kept)).map((line) => line.replace(/0x\w+/g, 'SPI'));

describe('the desired state', () => {
  it('does not depend on what the planner has seen before', async () => {
    const peer = fc.constantFrom(
      node(2),
      node(2, 'f'.repeat(16)),
      { ...node(2), address: '10.0.0.9' },
      { ...node(2), overlayIndex: 9 },
    );
    const turn = fc.record({
      self: fc.constantFrom(node(1), node(1, 'e'.repeat(16))),
      peers: fc.tuple(peer, fc.subarray([node(3), node(4)])).map(([one, others]) => [one, ...others]),
      // A cluster that was restored from a backup has other secrets for the same epochs.
      keys: fc.constantFrom(keys.slice(0, 2), [key(1), key(2)]),
      sending: fc.constantFrom(1, 2),
    });
    await fc.assert(
      fc.property(fc.array(turn.map(input), { maxLength: 20, size: 'max' }), (turns) => {
        const planner = new XfrmPlanner();
        expect(turns.map((one) => planner.plan(one))).toEqual(turns.map(desiredXfrm));
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  it('derives the keys of a peer once', () => {
    const planner = new XfrmPlanner();
    const [first] = planner.plan(input()).states.values();
    expect([...planner.plan(input({ peers: [node(2), node(3)] })).states.values()][0]).toBe(first);
  });

  it('receives and sends with each key, chooses one by policy, and blocks clear text', () => {
    expect(lines(nothing, desiredXfrm(input()))).toEqual([
      'put security association 10.0.0.2 to 10.0.0.1 SPI',
      'put security association 10.0.0.1 to 10.0.0.2 SPI',
      'put security association 10.0.0.2 to 10.0.0.1 SPI',
      'put security association 10.0.0.1 to 10.0.0.2 SPI',
      'put ipsec policy out 10.0.0.1/32 10.0.0.2/32 4790',
      'put ipsec policy out 10.0.0.1/32 0.0.0.0/0 4790',
      'put ipsec policy in 0.0.0.0/0 0.0.0.0/0 4790',
    ]);
  });

  it('blocks clear text even without a peer', () => {
    expect(lines(nothing, desiredXfrm(input({ peers: [] })))).toHaveLength(2);
  });

  it('has the same association under the same name at both ends', () => {
    const here = desiredXfrm(input());
    const there = desiredXfrm(input({ self: node(2), peers: [node(1)] }));
    const states = (desired: DesiredXfrm) =>
      new Map([...desired.states].map(([id, { state }]) => [id, state]));
    expect(states(there)).toEqual(states(here));
  });

  it('never shows a key in words', () => {
    const desired = desiredXfrm(input());
    const [first] = desired.states.values();
    expect(describeChanges(diffEncryption(nothing, desired, () => false)).join()).not.toContain(
      first?.state.key,
    );
  });
});

it('over IPv6, blocks IPv6 and leaves out peers of the other family', () => {
  const six = (index: number): Node => ({ ...node(index), address: `fd00::${index}` });
  const desired = desiredXfrm(input({ self: six(1), peers: [six(2), node(3)] }));
  expect([...desired.policies.keys()]).toEqual([
    'out fd00::1/128 fd00::2/128 4790',
    'out fd00::1/128 ::/0 4790',
    'in ::/0 ::/0 4790',
  ]);
  expect(desired.states.size).toBe(4);
});

describe('a change', () => {
  const before = desiredXfrm(input());

  it('is empty if nothing differs', () => {
    expect(lines(inKernel(before), before)).toEqual([]);
  });

  it('to the next key replaces one policy in place', () => {
    const next = input({ keys: keys.slice(0, 3), sending: 2 });
    const given = desiredXfrm({ ...next, sending: 1 });
    expect(lines(inKernel(before), given).every((line) => line.startsWith('put security'))).toBe(true);
    expect(lines(inKernel(given), desiredXfrm(next))).toEqual([
      'put ipsec policy out 10.0.0.1/32 10.0.0.2/32 4790',
    ]);
  });

  it('removes old keys last, and only those', () => {
    const held = desiredXfrm(input({ keys: keys.slice(0, 3), sending: 2 }));
    const next = desiredXfrm(input({ keys: keys.slice(1, 4), sending: 3 }));
    const changes = diffEncryption(inKernel(held), next, () => false);
    expect(changes.removedStates.map(stateKey).sort()).toEqual(
      [...before.states.keys()].filter((id) => !next.states.has(id)).sort(),
    );
    expect(changes.addedStates).toHaveLength(2);
  });

  it('removes the policy of a peer that left, and keeps associations that may continue', () => {
    const alone = desiredXfrm(input({ peers: [] }));
    const gone = 'remove ipsec policy out 10.0.0.1/32 10.0.0.2/32 4790';
    expect(lines(inKernel(before), alone, true)).toEqual([gone]);
    expect(lines(inKernel(before), alone, false)).toHaveLength(5);
  });

  it('leaves alone what others made', () => {
    const [state] = inKernel(before).states;
    const foreign = { ...(state as XfrmState), reqid: REQID + 1, spi: 4711 };
    const policy: XfrmPolicy = { dir: 'out', selector: { src: 'a', dst: 'b', port: 1 }, priority: 1 };
    expect(lines({ states: [foreign], policies: [policy] }, desiredXfrm(input({ peers: [] })))).toHaveLength(
      2,
    );
  });

  it('replaces an association that somebody changed', () => {
    const kernel = inKernel(before);
    const [first, ...rest] = kernel.states;
    const changes = diffEncryption(
      { ...kernel, states: [{ ...(first as XfrmState), key: 'ff'.repeat(20) }, ...rest] },
      before,
      () => false,
    );
    expect([changes.replaced.length, changes.addedStates.length]).toEqual([1, 1]);
  });

  it('keeps clear text from a former address blocked, until nothing is encrypted', () => {
    const moved = desiredXfrm(input({ self: { ...node(1), address: '10.0.9.1' } }));
    const unblock = 'remove ipsec policy out 10.0.0.1/32 0.0.0.0/0 4790';
    expect(lines(inKernel(before), moved)).toContain('put ipsec policy out 10.0.9.1/32 0.0.0.0/0 4790');
    expect(lines(inKernel(before), moved)).not.toContain(unblock);
    expect(lines(inKernel(before), NOTHING_ENCRYPTED)).toContain(unblock);
  });

  it('is empty if a locked-down kernel reports zeros instead of keys', () => {
    const kernel = inKernel(before);
    const states = kernel.states.map((state) => ({ ...state, key: '00'.repeat(20) }));
    expect(lines({ ...kernel, states }, before)).toEqual([]);
  });
});

it('in a whole cluster over rotations, no two live associations share address and SPI, and no two share a key', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 2, max: 6 }),
      fc.integer({ min: 1, max: 9 }),
      fc.integer(),
      (count, from, seed) => {
        const random = seededRandom(seed);
        const live = [0, 1, 2].map((offset) => ({ epoch: from + offset, secret: random.bytes(32) }));
        const nodes = Array.from({ length: count }, (_, index) =>
          node(index + 1, Buffer.from(random.bytes(8)).toString('hex')),
        );
        const byPlace = new Map<string, string>();
        for (const self of nodes) {
          const desired = desiredXfrm({ self, peers: nodes, keys: live, sending: from + 1, port: 4790 });
          expect(desired.states.size).toBe((count - 1) * 6);
          for (const [id, { state }] of desired.states) {
            expect(byPlace.get(id) ?? state.key).toBe(state.key);
            byPlace.set(id, state.key);
          }
        }
        expect(byPlace.size).toBe(count * (count - 1) * 3);
        expect(new Set(byPlace.values()).size).toBe(byPlace.size);
      },
    ),
    { seed: 1, numRuns: 30 },
  );
});
