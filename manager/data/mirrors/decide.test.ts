// What the leader decides about a mirror, as tables of records and reports.
import { describe, expect, it } from 'vitest';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { linkIdOf } from '../../../shared/mirror_link.ts';
import type { DiskReport } from '../../../shared/protocol/mirrors.ts';
import { diskReport, LINK_KEY, mirrorRecord } from '../../../test/support/mirrored_disks.ts';
import { type Decision, decide, PROMOTE_AFTER_MS, REPLACE_AFTER_MS } from './decide.ts';

interface Case {
  readonly record?: Partial<Mirror>;
  /** Absent: the node is silent. */
  readonly home?: Partial<DiskReport>;
  readonly mirror?: Partial<DiskReport>;
  readonly silentMs?: number;
  /** The home hangs, and has not noted the last order. */
  readonly isStuck?: boolean;
  readonly ageMs?: number;
  readonly mayFailOver?: boolean;
}

type Row = readonly [title: string, facts: Case, decision: Decision | Exclude<Decision['kind'], 'part'>];

const PRIMARY = { isPrimary: true, isOpen: true };
const LINKED = { link: 'connected', peerDisk: 'whole', linkId: linkIdOf(LINK_KEY) } as const;
const SERVING = { ...PRIMARY, ...LINKED };
const PARTED = { linkId: linkIdOf(LINK_KEY) };
const REBOOTED = { disk: 'sound' } as const;
const HANGS = { hangs: true };
const THIRD = { nodeId: 'n3', hostname: 'h3' };
const PART: Decision = { kind: 'part', needsFullCopy: false };
const PART_FOR_COPY: Decision = { kind: 'part', needsFullCopy: true };

function table(state: Partial<Mirror>, rows: readonly Row[]): void {
  it.each(rows)('%s', (_title, facts, expected) => {
    const { record, home, mirror, silentMs = PROMOTE_AFTER_MS, ageMs = 5_000, mayFailOver = true } = facts;
    const sightOf = (report: Case['home']) => ({
      report: report && diskReport(report),
      silentMs: report ? 0 : silentMs,
      hangs: report?.hangs === true,
    });
    const decision = decide(mirrorRecord({ ...state, ...record }), {
      home: facts.isStuck ? { report: undefined, silentMs: 0, hangs: true } : sightOf(home),
      mirror: sightOf(mirror),
      ageMs,
      mayFailOver: () => mayFailOver,
    });
    expect(decision).toEqual(typeof expected === 'string' ? { kind: expected } : expected);
  });
}

describe('alone', () =>
  table({ state: 'alone' }, [
    ['a new disk is made when the home has opened it', { record: { isNew: true }, home: PRIMARY }, 'made'],
    ['an attached mirror is linked', { home: PRIMARY, mirror: REBOOTED }, 'link'],
    ['a link is not tried again at once', { home: PRIMARY, mirror: {}, ageMs: 0 }, 'stay'],
    ['a mirror that hangs is not linked', { home: PRIMARY, mirror: HANGS }, 'stay'],
    [
      'no copy is wiped while the home hangs',
      { record: { needsFullCopy: true }, home: { ...PRIMARY, ...HANGS }, mirror: {} },
      'stay',
    ],
    ['a former home must let go first', { home: PRIMARY, mirror: PRIMARY }, 'stay'],
    ['a mirror must forget an earlier copy first', { home: PRIMARY, mirror: { copy: 0 } }, 'stay'],
    ['a failed disk gets a full copy', { record: { needsFullCopy: true }, home: PRIMARY }, 'copy-anew'],
    [
      'no copy is wiped while the home does not serve',
      { record: { needsFullCopy: true }, home: {}, mirror: {} },
      'stay',
    ],
    ['a mirror that is behind is never promoted', { mirror: PARTED, ageMs: REPLACE_AFTER_MS }, 'stay'],
    [
      'a chosen node takes the place of the mirror',
      { record: { successor: THIRD }, home: PRIMARY, mirror: {} },
      'replace',
    ],
    ['a silent mirror is awaited', { home: PRIMARY, ageMs: REPLACE_AFTER_MS - 1 }, 'stay'],
    ['a lost mirror is replaced', { home: PRIMARY, ageMs: REPLACE_AFTER_MS }, 'replace'],
  ]));

describe('copying', () =>
  table({ state: 'copying' }, [
    ['it ends when both nodes say so', { home: SERVING, mirror: LINKED }, 'complete'],
    ['the word of the home is not enough', { home: SERVING }, 'stay'],
    [
      'the word of the mirror is not enough',
      { home: { ...SERVING, peerDisk: 'partial' }, mirror: LINKED },
      'stay',
    ],
    [
      'a home that hangs is awaited',
      { home: { ...SERVING, ...HANGS, peerDisk: 'partial' }, mirror: { ...LINKED, disk: 'partial' } },
      'stay',
    ],
    ['a dead home is awaited', { mirror: { ...LINKED, link: 'waiting' } }, 'stay'],
    ['a link gets time to come up', { home: { ...SERVING, link: 'waiting' } }, 'stay'],
    [
      'a link that does not come up is made anew',
      { home: { ...SERVING, link: 'waiting' }, ageMs: 60_000 },
      PART,
    ],
    ['a link that DRBD refuses needs a full copy', { home: { ...PRIMARY, ...PARTED } }, PART_FOR_COPY],
    ['a reboot needs no full copy', { home: { ...SERVING, link: 'waiting' }, mirror: REBOOTED }, PART],
  ]));

describe('current', () =>
  table({ state: 'current', wasCurrent: true }, [
    ['a chosen node parts the two', { record: { successor: THIRD }, home: SERVING, mirror: LINKED }, PART],
    ['all is well', { home: SERVING, mirror: LINKED }, 'stay'],
    ['a silent skeind on the mirror changes nothing', { home: SERVING }, 'stay'],
    ['a silent skeind on the home changes nothing', { mirror: LINKED }, 'stay'],
    ['held writes part the two', { home: { ...SERVING, link: 'waiting', isHeld: true } }, PART],
    [
      'a short silence of the home is awaited',
      { mirror: { link: 'waiting' }, silentMs: PROMOTE_AFTER_MS - 1 },
      'stay',
    ],
    ['a home that hangs parts the two', { home: { ...SERVING, ...HANGS }, mirror: LINKED }, PART],
    ['it keeps its link if the mirror is silent', { home: { ...SERVING, ...HANGS } }, 'stay'],
    [
      'it keeps its link if both hang',
      { home: { ...SERVING, ...HANGS }, mirror: { ...LINKED, ...HANGS } },
      'stay',
    ],
    [
      'it keeps its link if the services do not fit the mirror',
      { home: { ...SERVING, ...HANGS }, mirror: LINKED, mayFailOver: false },
      'stay',
    ],
    [
      'a swap onto a disk that hangs keeps its link',
      { home: { ...LINKED, ...HANGS }, mirror: SERVING },
      'stay',
    ],
    ['a mirror that hangs parts the two', { home: SERVING, mirror: { ...LINKED, ...HANGS } }, PART],
    ['a dead home parts the two', { mirror: { link: 'waiting' } }, PART],
    ["the mirror's disk fails", { home: { ...SERVING, peerDisk: 'failed' } }, PART_FOR_COPY],
    ["the home's disk fails", { home: { ...SERVING, disk: 'failed' } }, PART_FOR_COPY],
  ]));

describe('parting', () =>
  table({ state: 'parting', wasCurrent: true }, [
    [
      'a home that is still primary goes on',
      { home: { ...PRIMARY, isHeld: true }, mirror: PARTED },
      'go-alone',
    ],
    ['the new home of a swap goes on', { home: PARTED }, 'go-alone'],
    ['a rebooted home does not go on alone', { home: {} }, 'stay'],
    ['a complete mirror takes over from a dead home', { mirror: PARTED }, 'fail-over'],
    ['it takes over from a rebooted home', { home: REBOOTED, mirror: PARTED }, 'fail-over'],
    [
      'it takes over from a failed disk',
      { home: { ...PRIMARY, disk: 'failed' }, mirror: PARTED },
      'fail-over',
    ],
    ['it takes over from a home that hangs', { home: { ...PRIMARY, ...HANGS }, mirror: PARTED }, 'fail-over'],
    ['it needs no word of such a home', { isStuck: true, mirror: PARTED }, 'fail-over'],
    ['it must have cut the link to such a home', { isStuck: true, mirror: LINKED }, 'stay'],
    [
      'it must have been current beside such a home',
      { record: { wasCurrent: false }, isStuck: true, mirror: PARTED },
      'stay',
    ],
    ['a home that hangs awaits the mirror', { home: { ...PRIMARY, ...HANGS }, silentMs: 0 }, 'stay'],
    ['it goes on if the mirror is lost', { home: { ...PRIMARY, ...HANGS } }, 'go-alone'],
    ['a mirror that hangs does not take over', { mirror: { ...PARTED, ...HANGS } }, 'stay'],
    ['the home gets time to answer', { mirror: PARTED, silentMs: PROMOTE_AFTER_MS - 1 }, 'stay'],
    ['the services must fit the mirror', { mirror: PARTED, mayFailOver: false }, 'stay'],
    ['the mirror must have been current', { record: { wasCurrent: false }, mirror: PARTED }, 'stay'],
    ['the mirror must have stayed attached', { mirror: {} }, 'stay'],
    ['the mirror must have cut the link', { mirror: LINKED }, 'stay'],
    ['DRBD compares two rebooted disks', { home: REBOOTED, mirror: REBOOTED }, 'link'],
    [
      'it also does so if one failed while both were complete',
      { record: { needsFullCopy: true }, home: REBOOTED, mirror: REBOOTED },
      'link',
    ],
    [
      'a disk that failed during a copy waits for a person',
      { record: { wasCurrent: false, needsFullCopy: true }, home: REBOOTED, mirror: REBOOTED },
      'stay',
    ],
    [
      'a failure is recorded before a reboot can hide it',
      { home: { ...PRIMARY, disk: 'failed' } },
      PART_FOR_COPY,
    ],
  ]));

describe('without orders', () =>
  table({ wasCurrent: true }, [
    ['an unknown record decides nothing', { record: { state: 'unknown' }, mirror: PARTED }, 'stay'],
    ['an ended one decides nothing', { record: { state: 'ended' }, home: PRIMARY }, 'stay'],
  ]));
