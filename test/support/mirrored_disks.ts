// For tests: the record of a mirror, and what its nodes are told, keep and report. Each is of a whole disk without a link.
import { MIB, type Mirror } from '../../shared/model/volumes/mirror.ts';
import type { DiskOrder, DiskPlace, DiskReport, DiskStatus } from '../../shared/protocol/mirrors.ts';
import type { Kept } from '../../worker/volume/mirror/api.ts';

export const LINK_KEY = 'ab'.repeat(32);
const SIZE = { sizeBytes: 256 * MIB, copy: 1 };
const DISK = { id: 'disk', epoch: 5, number: 0, names: ['data'] };
const PLACE: DiskPlace = { ...DISK, role: 'home', mode: 'alone', selfId: 'n1', peerId: 'n2' };

export function mirrorRecord(change: Partial<Mirror> = {}): Mirror {
  return {
    ...DISK,
    ...SIZE,
    meta: { version: 1, createdAt: 0, updatedAt: 0 },
    held: [],
    isLabelled: false,
    isNew: false,
    state: 'alone',
    changedAt: 0,
    home: { nodeId: 'n1', hostname: 'h1' },
    mirror: { nodeId: 'n2', hostname: 'h2' },
    former: [],
    linkKey: LINK_KEY,
    wasCurrent: false,
    needsFullCopy: false,
    ...change,
  };
}

export function diskOrder(change: Partial<DiskOrder> = {}): DiskOrder {
  return {
    ...PLACE,
    ...SIZE,
    isNew: false,
    selfAddress: '192.0.2.1',
    peerAddress: '192.0.2.2',
    linkKey: LINK_KEY,
    mayGrow: false,
    files: 'keep',
    ...change,
  };
}

export function keptDisk(change: Partial<Kept> = {}): Kept {
  return {
    ...PLACE,
    ...SIZE,
    grownBytes: SIZE.sizeBytes,
    isFormatted: true,
    needsInstall: false,
    usedLink: '',
    liveLink: '',
    ...change,
  };
}

export function diskStatus(change: Partial<DiskStatus> = {}): DiskStatus {
  return {
    isPrimary: false,
    isPeerPrimary: false,
    disk: 'whole',
    peerDisk: 'none',
    link: 'cut',
    isHeld: false,
    leftBytes: 0,
    ...change,
  };
}

export function diskReport(change: Partial<DiskReport> = {}): DiskReport {
  return {
    ...PLACE,
    ...SIZE,
    ...diskStatus(),
    isSettled: true,
    grownBytes: SIZE.sizeBytes,
    linkId: '',
    isOpen: false,
    folders: [],
    inside: [],
    users: [],
    problem: '',
    hangs: false,
    ...change,
  };
}
