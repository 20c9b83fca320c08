// Reads and writes the records of mirrors. It decides nothing.
import type { Id } from '../../../shared/model/meta.ts';
import { hasEnded, type OperationOf } from '../../../shared/model/operation.ts';
import { same } from '../../../shared/model/same.ts';
import type { MoveEnd } from '../../../shared/model/volumes/data_move.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { markOf } from '../../../shared/model/volumes/volume.ts';
import type { DiskReport } from '../../../shared/protocol/mirrors.ts';
import { copyOn } from './records.ts';
import { unsettledOperations } from '../../operations/records.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { MirrorReports } from '../../store/mirror_reports.ts';

export type MirrorOperation = OperationOf<'mirror'>;

/** The mirror of the volume of this name whose home is this node. */
export function mirrorOf(view: ReadView, name: string, homeId: Id): Mirror | undefined {
  return view.byName('mirror', name).find(({ home }) => home.nodeId === homeId);
}

export function endsOf({ home, mirror, state }: Mirror): readonly MoveEnd[] {
  return state === 'ended' ? [] : [home, ...(mirror ? [mirror] : [])];
}

/** Only a report that shows the result of the record's order. */
export function reportOf(
  reports: MirrorReports,
  record: Mirror,
  end: MoveEnd | undefined,
): DiskReport | undefined {
  const report = end && reports.disk(end.nodeId, record.id);
  return report?.epoch === record.epoch && report.isSettled ? report : undefined;
}

export function openChanges(view: ReadView): readonly MirrorOperation[] {
  return unsettledOperations(view).filter(
    (operation): operation is MirrorOperation => operation.kind === 'mirror' && !hasEnded(operation),
  );
}

/** True while its files are copied onto a mirrored disk, or off it. */
export function isConverting(view: ReadView, name: string): boolean {
  return openChanges(view).some(({ mirror }) => mirror.phase === 'converting' && mirror.names.includes(name));
}

export function openChangeOf(view: ReadView, id: Id): MirrorOperation | undefined {
  return openChanges(view).find(({ mirror }) => mirror.mirrorId === id);
}

/** The origin of the generation that the home has of this volume. */
export function originAtHome(view: ReadView, { home }: Mirror, name: string): string | undefined {
  const copy = copyOn(view, name, home.nodeId);
  return copy && markOf(copy)?.origin;
}

/** A restore or a release begins a new generation, which may be beside the disk. */
export function isHeld(view: ReadView, record: Mirror, name: string): boolean {
  return record.held.some((one) => one.name === name && one.origin === originAtHome(view, record, name));
}

/** True if the data of this home is on a mirrored disk. Until the node has opened that, it may show another volume of the name. */
export function isOnMirror(view: ReadView, name: string, homeId: Id): boolean {
  const record = mirrorOf(view, name, homeId);
  return record !== undefined && isHeld(view, record, name);
}

export function putMirror(tx: WriteTransaction, record: Mirror): void {
  if (!same(tx.get('mirror', record.id), record)) {
    tx.update('mirror', record);
  }
}

/** All reports so far no longer count for it. */
export function inNextEpoch(
  { now }: Pick<WriteTransaction, 'now'>,
  record: Mirror,
  change: Partial<Mirror> = {},
): Mirror {
  const next = { ...record, ...change, epoch: (change.epoch ?? record.epoch) + 1, changedAt: now };
  return record.state === 'current' && next.state !== 'current' ? { ...next, behindSince: now } : next;
}

/** The present mirror gives up its disk, and that node begins with an empty one. */
export function withMirrorOn(
  { mirror, behindSince: _, ...record }: Mirror,
  next: MoveEnd | undefined,
  keepsFiles = false,
): Mirror {
  return {
    ...record,
    ...(next && { mirror: next }),
    former: mirror === undefined ? record.former : [...record.former, { ...mirror, keepsFiles }],
    wasCurrent: false,
  };
}

export function ended(tx: WriteTransaction, record: Mirror, keepsFiles: boolean): Mirror {
  const former = [...record.former, ...endsOf(record).map((end) => ({ ...end, keepsFiles }))];
  return inNextEpoch(tx, record, { state: 'ended', former, held: [], linkKey: '' });
}

/** For a state that may be older than the disks. */
export function doubtMirrors(tx: WriteTransaction): void {
  for (const record of [...tx.all('mirror')].filter(({ state }) => state !== 'ended')) {
    putMirror(tx, doubted(record));
  }
}

export function doubted(record: Mirror): Mirror {
  return { ...record, state: 'unknown', held: [], former: [], isNew: false, wasCurrent: false, linkKey: '' };
}
