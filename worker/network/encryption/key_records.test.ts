// The records of installed keys across restarts of the daemon. No key may be installed twice.
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { seededRandom } from '../../../shared/random.ts';
import { KeyRecords } from './key_records.ts';
import { XfrmPlanner } from './desired_xfrm.ts';

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  path = join(directory, 'network', 'encryption.json');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const open = (seed = 1) => new KeyRecords({ random: seededRandom(seed) }, { path });
const node = (index: number) => ({
  nodeId: `n${index}`,
  overlayIndex: index,
  address: `10.0.0.${index}`,
  incarnation: `${index}`.repeat(16),
});
const wanted = (epochs: readonly number[]) => [
  ...new XfrmPlanner()
    .plan({
      self: node(1),
      peers: [node(2)],
      sending: 1,
      port: 4790,
      keys: epochs.map((epoch) => ({ epoch, secret: new Uint8Array(32) })),
    })
    .states.values(),
];

it('keeps incarnation and uses across a restart, readable by root only and without keys', () => {
  const first = open();
  first.note(wanted([1, 2]), 1);
  const second = open(2);
  expect(second.incarnation).toBe(first.incarnation);
  expect(wanted([1, 2]).map((one) => second.isUsed(one))).toEqual([true, true, true, true]);
  expect(wanted([3]).map((one) => second.isUsed(one))).toEqual([false, false]);
  expect(wanted([2]).map(({ state }) => second.useOf(state)?.epoch)).toEqual([2, 2]);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readFileSync(path, 'utf8')).not.toContain(wanted([1])[0]?.state.key);
});

it('drops the uses of past epochs, and counts all of them as used', () => {
  open().note(wanted([1, 2]), 1);
  open().note(wanted([3]), 2);
  const records = open();
  expect(wanted([1]).map(({ state }) => records.useOf(state))).toEqual([undefined, undefined]);
  expect(wanted([1, 2, 3, 4]).map((one) => records.isUsed(one))).toEqual(
    [1, 1, 2, 2, 3, 3, 4, 4].map((epoch) => epoch < 4),
  );
  records.renew();
  expect(wanted([1]).map((one) => records.isUsed(one))).toEqual([false, false]);
});

it('starts a new incarnation when renewed', () => {
  const records = open();
  records.note(wanted([1]), 1);
  const before = records.incarnation;
  records.renew();
  expect(records.incarnation).not.toBe(before);
  expect(open(2).incarnation).toBe(records.incarnation);
  expect(records.isFresh).toBe(true);
});

it('ignores a damaged record', () => {
  open().note(wanted([1]), 1);
  const text = readFileSync(path, 'utf8');
  for (const damaged of [
    '',
    text.slice(0, 40),
    '{}',
    text.replace(/"incarnation":"\w+"/, '"incarnation":"x"'),
  ]) {
    writeFileSync(path, damaged);
    expect(open(9).isFresh).toBe(true);
  }
});
