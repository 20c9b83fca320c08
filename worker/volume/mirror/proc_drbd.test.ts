// Reads texts in the form in which the kernel writes /proc/drbd.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { statusIn } from './proc_drbd.ts';

const HEAD = 'version: 8.4.11 (api:1/proto:86-101)\nsrcversion: 0123456789ABCDEF0123456\n';
const PROGRESS =
  "\t[=>..................] sync'ed: 12.5% (896/1024)M\n\tfinish: 0:00:21 speed: 41,000 (41,000) K/sec\n";
const LINKS = {
  cut: ['StandAlone'],
  waiting: [
    'Disconnecting',
    'Unconnected',
    'Timeout',
    'BrokenPipe',
    'NetworkFailure',
    'ProtocolError',
    'TearDown',
    'WFConnection',
    'WFReportParams',
  ],
  connected: [
    'Connected',
    'StartingSyncS',
    'StartingSyncT',
    'WFBitMapS',
    'WFBitMapT',
    'WFSyncUUID',
    'SyncSource',
    'SyncTarget',
    'PausedSyncS',
    'PausedSyncT',
    'VerifyS',
    'VerifyT',
  ],
};
const DISKS = {
  whole: ['UpToDate'],
  sound: ['Consistent', 'Outdated'],
  partial: ['Inconsistent'],
  failed: ['Diskless', 'Failed'],
  none: ['Attaching', 'Negotiating', 'DUnknown'],
};

function wordOf(meanings: Readonly<Record<string, readonly string[]>>) {
  return fc.constantFrom(
    ...Object.entries(meanings).flatMap(([meaning, words]) => words.map((word) => ({ word, meaning }))),
  );
}

/** Some numbers end like others. */
const minor = fc.constantFrom(0, 7, 70, 700, 701, 763, 1700);
const device = fc.record({
  minor,
  isConfigured: fc.boolean(),
  link: wordOf(LINKS),
  role: fc.constantFrom('Primary', 'Secondary'),
  peerRole: fc.constantFrom('Primary', 'Secondary', 'Unknown'),
  disk: wordOf(DISKS),
  peerDisk: wordOf(DISKS),
  isHeld: fc.boolean(),
  leftKiB: fc.nat(2 ** 30),
});
type Device = typeof device extends fc.Arbitrary<infer Value> ? Value : never;
const devices = fc.uniqueArray(device, { selector: (one) => one.minor });

function textOf({
  minor,
  isConfigured,
  link,
  role,
  peerRole,
  disk,
  peerDisk,
  isHeld,
  leftKiB,
}: Device): string {
  const number = String(minor).padStart(2);
  if (!isConfigured) {
    return `${number}: cs:Unconfigured\n`;
  }
  const protocol = link.meaning === 'cut' ? ' ' : 'C';
  return [
    `${number}: cs:${link.word} ro:${role}/${peerRole} ds:${disk.word}/${peerDisk.word} ${protocol} ${isHeld ? 's' : 'r'}-----\n`,
    `    ns:12 nr:0 dw:144 dr:4205 al:5 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:${leftKiB}\n`,
    link.word.startsWith('Sync') ? PROGRESS : '',
  ].join('');
}

it('each device has its own state, whatever stands beside it', async () => {
  const property = fc.property(devices, minor, (all, asked) => {
    const one = all.find((each) => each.minor === asked && each.isConfigured);
    expect(statusIn(HEAD + all.map(textOf).join(''), asked)).toEqual(
      one && {
        isPrimary: one.role === 'Primary',
        isPeerPrimary: one.peerRole === 'Primary',
        disk: one.disk.meaning,
        peerDisk: one.peerDisk.meaning,
        link: one.link.meaning,
        isHeld: one.isHeld,
        leftBytes: one.leftKiB * 1024,
      },
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('a text that breaks off gives no other state', async () => {
  const property = fc.property(device, fc.nat(200), (one, length) => {
    const text = textOf(one);
    const status = statusIn(text.slice(0, length), one.minor);
    if (status !== undefined) {
      expect(statusIn(text, one.minor)).toEqual({ ...status, leftBytes: one.leftKiB * 1024 });
    }
  });
  await fc.assert(property, { seed: 1 });
});
