// Begins the operation that makes, grows, swaps or ends a mirror, or says why it cannot begin.
import { binarySize } from '../../../shared/formats/units.ts';
import { newId } from '../../../shared/ids.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { dataClaim } from '../../../shared/model/operation.ts';
import { MAX_MIRRORS, type Mirror, type MirrorWork } from '../../../shared/model/volumes/mirror.ts';
import { dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
import { shellWord } from '../../../shared/text.ts';
import { type Cargo, cargoOf, stopProblem } from '../move_plan/move_plan.ts';
import { beginMove } from '../move_plan/move_steps.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import { copyOn } from '../homes/records.ts';
import type { HomeSources, Site } from '../homes/whereabouts.ts';
import { activeMoveOf } from '../../operations/move_records.ts';
import { beginOperation } from '../../operations/records.ts';
import type { ReadView } from '../../store/api.ts';
import { serves } from './decide.ts';
import { chooseMirrorNode, clusterProblem, diskProblem, mirrorNodeProblem } from './fitness.ts';
import { handOverProblem } from './hand_over.ts';
import type { MirrorWriter } from './next_record.ts';
import {
  endsOf,
  type MirrorOperation,
  mirrorOf,
  openChangeOf,
  putMirror,
  reportOf,
} from '../homes/mirror_records.ts';

/** As for a move. */
const MAX_VOLUMES = 50;

/** Of the operations that nobody has typed. */
export const AUTHOR = 'skein';

export interface Wish {
  readonly name: string;
  readonly home: Site;
  /** 0: as it is. */
  readonly sizeBytes: number;
  /** Absent: as it is, or any. */
  readonly node?: Site | undefined;
  readonly isLabelled: boolean;
  readonly author: string;
}

interface Planner extends HomeSources {
  readonly now: number;
  readonly newId: () => string;
}

/** @returns the operation, or why there is none */
export function beginMirror(on: MirrorWriter, wish: Wish): MirrorOperation | string {
  const { tx, places, random } = on;
  const cargo = cargoOf(tx, [wish.name], wish.home.nodeId);
  const record = recordFor({ view: tx, places, now: tx.now, newId: () => newId(random) }, wish, cargo);
  if (typeof record === 'string') {
    return record;
  }
  if (tx.get('mirror', record.id) === undefined) {
    tx.create('mirror', record);
  } else {
    putMirror(tx, record);
  }
  return begin(on, { mirrorId: record.id, names: cargo.names, isEnd: false }, wish.author);
}

/** What `beginMirror` would say against the wish of a label. */
export function wishProblem(
  sources: HomeSources,
  wish: Pick<Wish, 'name' | 'home' | 'sizeBytes'>,
): string | undefined {
  const cargo = cargoOf(sources.view, [wish.name], wish.home.nodeId);
  const record = recordFor(
    { ...sources, now: 0, newId: () => '' },
    { ...wish, isLabelled: true, author: '' },
    cargo,
  );
  return typeof record === 'string' ? record : undefined;
}

function recordFor(on: Planner, wish: Wish, cargo: Cargo): Mirror | string {
  const { view } = on;
  const [present, other] = new Set(
    cargo.names.flatMap((name) => mirrorOf(view, name, wish.home.nodeId) ?? []),
  );
  if (other !== undefined) {
    return `its group has two mirrors: end one with \`skein volume mirror --off ${shellWord(other.names[0] ?? '')}\``;
  }
  // Such a record may name the wrong home, and the volume may be on its disk.
  if (present === undefined && cargo.names.some((name) => view.byName('mirror', name).some(isUnknown))) {
    return 'skein has found a mirrored disk of it, and waits for the other node: see `skein doctor`';
  }
  // A cluster that has lost a manager must still be able to grow a disk, and to replace its mirror.
  const problem = (present ? undefined : clusterProblem(view)) ?? groupProblem(view, cargo, wish.home);
  return problem ?? (present === undefined ? made(on, wish, cargo) : changed(on, present, wish, cargo));
}

export function beginEnd(on: MirrorWriter, record: Mirror, author: string): MirrorOperation | string {
  return busyProblem({ view: on.tx, places: on.places }, record) ?? queueEnd(on, record, author);
}

/** It waits for other operations on the data, and for the home to serve. */
export function queueEnd(on: MirrorWriter, record: Mirror, author: string): MirrorOperation {
  return begin(on, { mirrorId: record.id, names: record.names, isEnd: true }, author);
}

/** For a drain that begins. It then waits for these moves, and does not stop their services for good. */
export function beginSwaps(on: Pick<MirrorWriter, 'tx' | 'random'>, nodeId: Id): void {
  for (const record of [...on.tx.all('mirror')].filter(({ home }) => home.nodeId === nodeId)) {
    if (record.names.every((name) => activeMoveOf(on.tx, name) === undefined)) {
      beginSwap(on, record);
    }
  }
}

export function beginSwap({ tx, random }: Pick<MirrorWriter, 'tx' | 'random'>, record: Mirror): void {
  const { names, home, mirror, state } = record;
  if (
    state === 'current' &&
    mirror &&
    !(handOverProblem(tx, record) ?? stopProblem(tx, names, home.nodeId))
  ) {
    beginMove(
      tx,
      newId(random),
      { names: cargoOf(tx, names, home.nodeId).names, from: home, to: mirror },
      AUTHOR,
    );
  }
}

function begin(
  { tx, random }: MirrorWriter,
  work: Omit<MirrorWork, 'phase'>,
  author: string,
): MirrorOperation {
  const operation = beginOperation(tx, {
    id: newId(random),
    subject: `${work.names.join(', ')}${work.isEnd ? ' off' : ''}`,
    claims: work.names.map(dataClaim),
    author,
    kind: 'mirror',
    mirror: { ...work, phase: 'preparing' },
  });
  // An operation keeps its kind.
  return operation as MirrorOperation;
}

function groupProblem(view: ReadView, { names }: Cargo, home: Site): string | undefined {
  const folder = names.find(isFolder);
  if (folder !== undefined) {
    return `its services also need the bound folder ${folder}, which no mirror takes: keep those files in a volume`;
  }
  const troubled = names.find((name) => copyOn(view, name, home.nodeId)?.trouble !== undefined);
  if (troubled !== undefined) {
    return `${home.hostname} does not have the ${dataText(troubled)} that was last written: see \`skein doctor\``;
  }
  return names.length > MAX_VOLUMES ? `its group has more than ${MAX_VOLUMES} volumes` : undefined;
}

function isUnknown({ state }: Mirror): boolean {
  return state === 'unknown';
}

function busyProblem({ view, places }: HomeSources, record: Mirror): string | undefined {
  const open = openChangeOf(view, record.id);
  if (open !== undefined) {
    return `its mirror is being changed: wait, or run \`skein operation cancel ${open.id}\``;
  }
  return serves(reportOf(places.mirrors, record, record.home)) && record.state !== 'parting'
    ? undefined
    : `its home ${record.home.hostname} does not serve it now: see \`skein doctor\``;
}

/** The file system grows only when both disks have. */
function downMirrorProblem(view: ReadView, { mirror }: Mirror): string | undefined {
  return mirror && isNodeAway(view, mirror.nodeId)
    ? `its second node ${mirror.hostname} is down, and both disks must grow: bring it back, or add --node with another node`
    : undefined;
}

function made(sources: Planner, wish: Wish, cargo: Cargo): Mirror | string {
  const { home, sizeBytes, node } = wish;
  const { view, now } = sources;
  const taken = new Set(Array.from(view.all('mirror'), ({ number }) => number));
  const number = Array.from({ length: MAX_MIRRORS }, (_, index) => index).find((one) => !taken.has(one));
  if (number === undefined) {
    return `a cluster takes ${MAX_MIRRORS} mirrors: end one with \`skein volume mirror --off NAME\``;
  }
  if (sizeBytes === 0) {
    return 'a new mirror needs a size: add --size, such as --size 20g';
  }
  const planned = { home, sizeBytes, former: [] };
  const mirror =
    diskProblem(sources, home, sizeBytes) ??
    (node
      ? (mirrorNodeProblem(sources, planned, cargo, node) ?? node)
      : chooseMirrorNode(sources, planned, cargo));
  if (typeof mirror === 'string') {
    return mirror;
  }
  return {
    ...planned,
    id: sources.newId(),
    meta: { version: 0, createdAt: now, updatedAt: now },
    names: cargo.names,
    held: [],
    number,
    isLabelled: wish.isLabelled,
    isNew: true,
    state: 'alone',
    epoch: 1,
    changedAt: now,
    mirror,
    linkKey: '',
    wasCurrent: false,
    copy: 1,
    needsFullCopy: false,
  };
}

function changed(sources: Planner, record: Mirror, wish: Wish, cargo: Cargo): Mirror | string {
  const sizeBytes = wish.sizeBytes || record.sizeBytes;
  if (sizeBytes < record.sizeBytes) {
    return `its mirror has ${binarySize(record.sizeBytes)}, and cannot shrink: end it with --off, and make a smaller one`;
  }
  const next = {
    ...record,
    sizeBytes,
    names: [...new Set([...record.names, ...cargo.names])].sort(),
    isLabelled: record.isLabelled || wish.isLabelled,
  };
  const node = wish.node?.nodeId === record.mirror?.nodeId ? undefined : wish.node;
  const growing = sizeBytes === record.sizeBytes ? [] : node ? [record.home] : endsOf(record);
  const problem =
    busyProblem(sources, record) ??
    (growing.length > 1 ? downMirrorProblem(sources.view, record) : undefined) ??
    growing.map((end) => diskProblem(sources, end, sizeBytes - record.sizeBytes)).find(Boolean) ??
    (node && mirrorNodeProblem(sources, next, cargo, node));
  if (problem !== undefined || node === undefined) {
    return problem ?? next;
  }
  // The present mirror stays until the home has said, with the link cut, that it has all the data.
  return { ...next, successor: node };
}
