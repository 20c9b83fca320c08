// Judges the disks of one node: that of skein's state, and each other one with data. Pure.
import { bytesText, namesText } from '../formats/amount_text.ts';
import type { DataDisk, DiskSpace, DiskUse, NodeFacts } from './facts.ts';
import type { Finding } from './finding.ts';

const GIB = 1024 ** 3;
/** Pulls stop at 256 MiB. A large disk is not short of room just because its free share is small. */
const FREE_BYTES = { critical: GIB / 2, warningShare: 0.1, plenty: 50 * GIB };
/** A disk for data may be smaller than the critical amount, and sound. */
const CRITICAL_SHARE_OF_DATA_DISK = 0.02;
const FREE_INODES = { criticalShare: 0.01, warningShare: 0.1 };
/** With less than this share of what is used, skein is not what fills the disk. */
const LARGE_SHARE = 0.5;
/** A node names the path, so only a plain one goes into a command. */
const PLAIN_PATH = /^\/[\w./@+-]*$/;
const SHOW_OWN = 'skein system df --verbose';

type Local = Omit<Finding, 'node'>;
export type DiskKind = DataDisk['kind'] | 'state';

export interface Shortage {
  readonly unit: 'bytes' | 'inodes';
  readonly severity: 'critical' | 'warning';
  readonly free: number;
  readonly all: number;
}

/** The worse one, if the disk is short of both bytes and inodes. */
export function shortageOf(
  kind: DiskKind,
  { bytes, freeBytes, inodes, freeInodes }: DiskSpace,
): Shortage | undefined {
  const criticalBytes =
    kind === 'state'
      ? FREE_BYTES.critical
      : Math.min(FREE_BYTES.critical, bytes * CRITICAL_SHARE_OF_DATA_DISK);
  const warningBytes = Math.min(FREE_BYTES.plenty, bytes * FREE_BYTES.warningShare);
  const ofBytes = { unit: 'bytes', free: freeBytes, all: bytes } as const;
  const ofInodes = { unit: 'inodes', free: freeInodes, all: inodes } as const;
  const limits = [
    { ...ofBytes, severity: 'critical', least: criticalBytes },
    { ...ofInodes, severity: 'critical', least: inodes * FREE_INODES.criticalShare },
    { ...ofBytes, severity: 'warning', least: warningBytes },
    { ...ofInodes, severity: 'warning', least: inodes * FREE_INODES.warningShare },
  ] as const;
  // The finding of a mirror says that its disk is nearly full, and how to grow it.
  const watched = limits.filter(({ unit }) => kind !== 'mirrored' || unit === 'inodes');
  return watched.find(({ free, least }) => free < least);
}

export function checkDisks({ disk, diskUse, dataDisks = [] }: NodeFacts): readonly Local[] {
  return [...checkStateDisk(disk, diskUse), ...dataDisks.flatMap(checkDataDisk)];
}

function checkStateDisk(space: DiskSpace, use: DiskUse = { path: '', data: [] }): readonly Local[] {
  const shortage = shortageOf('state', space);
  if (shortage === undefined) {
    return [];
  }
  const share = shareOf(use, shortage);
  const place = use.path && `It is mounted at ${use.path}.`;
  const data = use.data.length > 0 && `It has the data of ${namesText(use.data)}.`;
  const taken = share && `skein's files and volumes take ${share.text}.`;
  return [
    {
      kind: 'disk-short',
      severity: shortage.severity,
      check: 'disk',
      problem: sentences(`The disk with skein's state has ${freeText(shortage)} free.`, place, data, taken),
      command: share?.isSmall ? showLargest(use.path, shortage) : `${SHOW_OWN}; skein system prune`,
    },
  ];
}

/** No prune frees room there, because it spares the data of services. */
function checkDataDisk(disk: DataDisk): readonly Local[] {
  const { kind, path, data, space } = disk;
  const about = { check: 'disk', aspect: path } as const;
  const subject = {
    plain: `The disk at ${path}, with the data of ${namesText(data)},`,
    mirrored: `The mirrored disk of ${namesText(data)}`,
    limit: `The volume ${namesText(data)}, which has a size limit,`,
  }[kind];
  if (space === undefined) {
    const problem = `${subject} does not answer. Programs that use it hang. Check its server or its device.`;
    const command = PLAIN_PATH.test(path) ? `grep -F ${path} /proc/mounts` : 'cat /proc/mounts';
    return [{ ...about, kind: 'disk-hangs', severity: 'critical', problem, command }];
  }
  const shortage = shortageOf(kind, space);
  if (shortage === undefined) {
    return [];
  }
  const share = shareOf(disk, shortage);
  const taken = share && `That data takes ${share.text}.`;
  return [
    {
      ...about,
      kind: 'disk-short',
      severity: shortage.severity,
      problem: sentences(
        `${subject} has ${freeText(shortage)} free.`,
        taken,
        'Free some room, or make it larger.',
      ),
      command: showLargest(path, shortage),
    },
  ];
}

function shareOf({ taken }: DiskUse, { unit, free, all }: Shortage) {
  if (taken?.unit !== unit) {
    return undefined;
  }
  const isSmall = taken.amount < (all - free) * LARGE_SHARE;
  const amount = unit === 'bytes' ? bytesText(taken.amount) : `${taken.amount} inodes`;
  return { isSmall, text: isSmall ? `only ${amount}, so other files fill it` : amount };
}

function freeText({ unit, free, all }: Shortage): string {
  return unit === 'bytes' ? `${bytesText(free)} of ${bytesText(all)}` : `${free} of ${all} inodes`;
}

function showLargest(path: string, { unit }: Shortage): string {
  const flags = unit === 'bytes' ? '-ah' : '-h --inodes';
  return `du -x ${flags} --max-depth=3 ${PLAIN_PATH.test(path) ? path : 'MOUNT_POINT'} | sort -h | tail -n 20`;
}

function sentences(...all: readonly (string | false | undefined)[]): string {
  return all.filter(Boolean).join(' ');
}
