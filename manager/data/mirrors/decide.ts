// Decides the next step of a mirror from the reports of its two nodes. All of its safety is here and in the node's
// `next_step.ts`, and none of it rests on a clock: the times only keep the leader from acting too soon. Pure.
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { linkIdOf } from '../../../shared/mirror_link.ts';
import type { DiskReport } from '../../../shared/protocol/mirrors.ts';

/** A crash recovery and a copy cost more than a short silence. */
export const PROMOTE_AFTER_MS = 15_000;
export const REPLACE_AFTER_MS = 600_000;
/** A link that has not come up in this time is made anew. */
const LINK_WAIT_MS = 30_000;
/** Each try at a link writes to the log. */
const RELINK_AFTER_MS = 2_000;

export interface Sight {
  /** Fresh, settled, and for the record's epoch. */
  readonly report: DiskReport | undefined;
  /** Since the node last answered at all. */
  readonly silentMs: number;
  /** By a fresh report of any epoch. */
  readonly hangs: boolean;
}

export interface Facts {
  readonly home: Sight;
  readonly mirror: Sight;
  /** Since the epoch began. */
  readonly ageMs: number;
  /** The services could run on the mirror's node, and all their data is on the disk. */
  readonly mayFailOver: () => boolean;
}

export type Decision =
  | { readonly kind: 'stay' }
  /** The home has made the disk. */
  | { readonly kind: 'made' }
  | { readonly kind: 'link' }
  | { readonly kind: 'complete' }
  | { readonly kind: 'part'; readonly needsFullCopy: boolean }
  | { readonly kind: 'go-alone' }
  | { readonly kind: 'fail-over' }
  | { readonly kind: 'copy-anew' }
  /** If another node can be the mirror. */
  | { readonly kind: 'replace' };

const STAY: Decision = { kind: 'stay' };

export function decide(record: Mirror, facts: Facts): Decision {
  switch (record.state) {
    case 'alone':
      return whileAlone(record, facts);
    case 'copying':
    case 'current':
      return whileLinked(record, facts);
    case 'parting':
      return whileParting(record, facts);
    case 'unknown':
    case 'ended':
      return STAY;
  }
}

/** True if writes on this node succeed. */
export function serves(report: DiskReport | undefined): boolean {
  return report?.isPrimary === true && report.disk === 'whole' && !report.isHeld && !report.hangs;
}

export function isAttached(report: DiskReport | undefined): boolean {
  return report !== undefined && report.disk !== 'failed' && report.disk !== 'none';
}

function whileAlone(record: Mirror, { home, mirror, ageMs }: Facts): Decision {
  // The other disk may be the only one that is left, so nothing happens to it until the home serves.
  if (!serves(home.report) || !home.report?.isOpen) {
    return STAY;
  }
  if (record.isNew) {
    return { kind: 'made' };
  }
  if (record.needsFullCopy) {
    return { kind: 'copy-anew' };
  }
  if (record.successor !== undefined) {
    return { kind: 'replace' };
  }
  const isReady = isAttached(mirror.report) && !mirror.report?.isPrimary && !mirror.hangs;
  if (isReady && mirror.report?.copy === record.copy) {
    return ageMs >= RELINK_AFTER_MS || record.linkKey === '' ? { kind: 'link' } : STAY;
  }
  return record.mirror === undefined || ageMs >= REPLACE_AFTER_MS ? { kind: 'replace' } : STAY;
}

function whileLinked(record: Mirror, { home, mirror, ageMs, mayFailOver }: Facts): Decision {
  const [own, other] = [home.report, mirror.report];
  if (home.hangs) {
    // Without a failover, parting only harms: the link lets the writes go on as soon as the disk does.
    const mayTakeOver =
      record.state === 'current' && other?.disk === 'whole' && !other.isPrimary && !mirror.hangs;
    if (mayTakeOver && mayFailOver()) {
      return { kind: 'part', needsFullCopy: false };
    }
  }
  if (own === undefined) {
    // While the link stands, only skeind is silent, and the services run on.
    const isDead = home.silentMs >= PROMOTE_AFTER_MS && other !== undefined && other.link !== 'connected';
    return isDead && record.state === 'current' ? { kind: 'part', needsFullCopy: false } : STAY;
  }
  const hasFailed = [own.disk, own.peerDisk, other?.disk].includes('failed');
  if (hasFailed || own.isHeld || own.link === 'cut' || other?.link === 'cut') {
    const isRefused =
      record.state === 'copying' && [own, other].some((one) => one?.link === 'cut' && isOnLink(record, one));
    return { kind: 'part', needsFullCopy: hasFailed || isRefused };
  }
  if ((record.successor !== undefined || mirror.hangs) && serves(own)) {
    return { kind: 'part', needsFullCopy: false };
  }
  if (own.link === 'waiting') {
    return record.state === 'current' || ageMs >= LINK_WAIT_MS
      ? { kind: 'part', needsFullCopy: false }
      : STAY;
  }
  const isInStep = [own, other].every(
    (one) => one?.link === 'connected' && one.disk === 'whole' && one.peerDisk === 'whole',
  );
  return isInStep && record.state === 'copying' ? { kind: 'complete' } : STAY;
}

function whileParting(record: Mirror, { home, mirror, mayFailOver }: Facts): Decision {
  const [own, other] = [home.report, mirror.report];
  // The mirror has cut the link, so DRBD holds each write of the home that the mirror lacks. That includes one which has hung,
  // and ends later.
  const mayTakeOver = () =>
    hasEveryWrite(record, other) && !other?.isPrimary && !mirror.hangs && mayFailOver();
  if (home.hangs && mayTakeOver()) {
    return { kind: 'fail-over' };
  }
  const isMirrorDue = other === undefined && mirror.silentMs < PROMOTE_AFTER_MS && !mirror.hangs;
  if (home.hangs && record.wasCurrent && isMirrorDue) {
    return STAY;
  }
  // A node becomes primary only with all the data. After a reboot, its disk may have failed and missed writes.
  if (hasEveryWrite(record, own) || (own?.isPrimary && own.disk === 'whole' && own.link === 'cut')) {
    return { kind: 'go-alone' };
  }
  const hasHadItsTime = own !== undefined || home.silentMs >= PROMOTE_AFTER_MS;
  if (hasHadItsTime && mayTakeOver()) {
    return { kind: 'fail-over' };
  }
  if (own?.disk === 'failed' && !record.needsFullCopy) {
    // A reboot would hide it.
    return { kind: 'part', needsFullCopy: true };
  }
  // Neither is known to be complete. DRBD compares the two, and the home waits for that.
  // It cannot know of the writes that a failed disk has missed during a copy.
  const mayCompare =
    (record.wasCurrent || !record.needsFullCopy) &&
    [own, other].every((one) => isAttached(one) && one?.link === 'cut');
  return mayCompare ? { kind: 'link' } : STAY;
}

/** Once a link was complete, DRBD holds each write that this disk does not get, or the disk itself knows that it lacks one. */
export function hasEveryWrite(record: Mirror, report: DiskReport | undefined): boolean {
  return record.wasCurrent && report?.disk === 'whole' && report.link === 'cut' && isOnLink(record, report);
}

function isOnLink({ linkKey }: Mirror, { linkId }: DiskReport): boolean {
  return linkId === linkIdOf(linkKey);
}
