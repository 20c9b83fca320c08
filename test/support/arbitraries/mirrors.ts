// Arbitraries of the record of a mirror, and of the operation that changes one.
import * as fc from 'fast-check';
import type { Meta } from '../../../shared/model/meta.ts';
import type { MoveEnd } from '../../../shared/model/volumes/data_move.ts';
import type { FormerNode, HeldVolume, Mirror, MirrorWork } from '../../../shared/model/volumes/mirror.ts';
import type {
  ListedAsideDisk,
  ListedMirror,
  MirrorFacts,
  MirrorRisk,
} from '../../../shared/protocol/mirrors.ts';
import { count, id, record, text, texts, time } from './values.ts';

const end = record<MoveEnd>({ nodeId: id, hostname: text });
const state = fc.constantFrom('alone', 'copying', 'current', 'parting', 'unknown', 'ended');

export const mirror = record<Mirror>(
  {
    id,
    meta: record<Meta>({ version: count, createdAt: time, updatedAt: time }),
    names: texts,
    held: fc.array(record<HeldVolume>({ name: text, origin: text }), { maxLength: 2 }),
    sizeBytes: fc.maxSafeNat(),
    number: fc.nat(63),
    isLabelled: fc.boolean(),
    isNew: fc.boolean(),
    state,
    epoch: count,
    changedAt: time,
    home: end,
    mirror: end,
    successor: end,
    former: fc.array(record<FormerNode>({ nodeId: id, hostname: text, keepsFiles: fc.boolean() }), {
      maxLength: 2,
    }),
    linkKey: text,
    wasCurrent: fc.boolean(),
    behindSince: time,
    copy: count,
    needsFullCopy: fc.boolean(),
  },
  ['mirror', 'successor', 'behindSince'],
);

export const mirrorWork = record<MirrorWork>({
  mirrorId: text,
  names: texts,
  isEnd: fc.boolean(),
  phase: fc.constantFrom('preparing', 'converting', 'syncing'),
});

const facts = {
  id,
  state,
  sizeBytes: fc.maxSafeNat(),
  leftBytes: fc.maxSafeNat(),
  isLabelled: fc.boolean(),
  behindSince: time,
};

export const mirrorFacts = record<MirrorFacts>(facts, ['behindSince']);

export const listedMirror = record<ListedMirror>(
  {
    ...facts,
    names: texts,
    port: fc.nat(65_535),
    homeId: id,
    home: text,
    mirrorId: text,
    mirror: text,
    isServing: fc.boolean(),
    risk: record<MirrorRisk>({ text, command: text, isPassing: fc.boolean() }),
  },
  ['behindSince', 'risk'],
);

export const asideDisk = record<ListedAsideDisk>({
  hostname: text,
  path: text,
  names: texts,
  bytes: fc.maxSafeNat(),
});
