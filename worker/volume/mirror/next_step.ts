// Decides what a node does next to follow its order for a disk. Writes are acknowledged without the peer only under the order
// `alone`, and only by the home. Pure.
import { linkIdOf } from '../../../shared/mirror_link.ts';
import type { DiskOrder, DiskStatus } from '../../../shared/protocol/mirrors.ts';
import type { Kept } from './api.ts';

export interface DiskView {
  readonly order: DiskOrder;
  readonly kept: Kept;
  readonly status: DiskStatus | undefined;
  /** The node has left its cluster, or its machine stops. */
  readonly isHalted: boolean;
  /** What this skeind has last done with the file system. */
  readonly files: 'unknown' | 'open' | 'closed';
}

export type DeviceStep =
  | 'cut'
  | 'abandon'
  | 'demote'
  | 'down'
  | 'dispose'
  | 'make'
  | 'attach'
  | 'resume'
  | 'promote'
  | 'connect'
  | 'enlarge'
  /** Nothing can be done, and a person must know. */
  | 'no-files'
  | 'half-a-copy';

export type FileStep = 'close' | 'open' | 'grow';

export function nextDeviceStep(view: DiskView): DeviceStep | undefined {
  const { order, kept, status, isHalted, files } = view;
  // A home that halts keeps its link until its last write is on both disks.
  const isOnLink = isHalted
    ? status?.isPrimary === true && status.link === 'connected'
    : order.mode === 'linked' && kept.liveLink === linkIdOf(order.linkKey);
  if (status !== undefined && status.link !== 'cut' && !isOnLink) {
    return 'cut';
  }
  if (mustClose(view) && status?.isPrimary) {
    return status.isHeld ? 'abandon' : files === 'closed' ? 'demote' : undefined;
  }
  if (order.role === 'former' || isHalted) {
    return status !== undefined
      ? 'down'
      : order.files !== 'keep' && files === 'closed'
        ? 'dispose'
        : undefined;
  }
  if (status?.disk === 'failed') {
    // While it is linked, the leader has yet to see the failure.
    return order.mode === 'linked' || status.isPrimary ? undefined : 'down';
  }
  const mayBeMade = order.mode === 'alone' && (order.role === 'mirror' || (order.isNew && !kept.isFormatted));
  if (mayBeMade && (kept.sizeBytes === 0 || kept.copy !== order.copy)) {
    return status === undefined ? 'make' : 'down';
  }
  if (status === undefined) {
    return kept.sizeBytes === 0 ? 'no-files' : 'attach';
  }
  return attachedStep(view, status) ?? (kept.sizeBytes < order.sizeBytes ? 'enlarge' : undefined);
}

function attachedStep({ order, kept }: DiskView, status: DiskStatus): DeviceStep | undefined {
  const isHome = order.role === 'home';
  if (order.mode === 'alone' && isHome) {
    if (status.isPrimary) {
      return status.isHeld ? 'resume' : undefined;
    }
    return status.disk === 'partial' && (kept.isFormatted || !order.isNew) ? 'half-a-copy' : 'promote';
  }
  if (order.mode !== 'linked') {
    return undefined;
  }
  if (kept.usedLink !== linkIdOf(order.linkKey)) {
    return 'connect';
  }
  // Beside a peer without a disk, DRBD has compared nothing, and a stale disk calls itself whole.
  const isCompared =
    status.link === 'connected' && status.peerDisk !== 'failed' && status.peerDisk !== 'none';
  const hasTheData = isCompared && status.disk === 'whole' && !status.isPeerPrimary;
  return isHome && !status.isPrimary && hasTheData ? 'promote' : undefined;
}

export function nextFileStep(view: DiskView): FileStep | undefined {
  const { order, kept, status, files } = view;
  if (mustClose(view)) {
    return files === 'closed' ? undefined : 'close';
  }
  if (files === 'open' && kept.needsInstall) {
    // It has been the mirror meanwhile, so its volumes have the marks of an earlier generation.
    return 'close';
  }
  if (!status?.isPrimary || status.isHeld) {
    return undefined;
  }
  if (files !== 'open') {
    return 'open';
  }
  return order.mayGrow && kept.grownBytes < order.sizeBytes ? 'grow' : undefined;
}

/** A home whose only disk has failed begins again, as after a crash. */
export function mustClose({ order, status, isHalted }: DiskView): boolean {
  return order.role !== 'home' || isHalted || (order.mode === 'alone' && status?.disk === 'failed');
}
