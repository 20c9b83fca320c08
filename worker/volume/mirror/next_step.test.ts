// What a node does next for its order, as tables.
import { describe, expect, it } from 'vitest';
import { MIB } from '../../../shared/model/volumes/mirror.ts';
import { linkIdOf } from '../../../shared/mirror_link.ts';
import type { DiskOrder, DiskStatus } from '../../../shared/protocol/mirrors.ts';
import { diskOrder, diskStatus, keptDisk, LINK_KEY } from '../../../test/support/mirrored_disks.ts';
import type { Kept } from './api.ts';
import { type DeviceStep, type DiskView, type FileStep, nextDeviceStep, nextFileStep } from './next_step.ts';

interface Case extends Partial<Pick<DiskView, 'isHalted' | 'files'>> {
  readonly order?: Partial<DiskOrder>;
  readonly kept?: Partial<Kept>;
  /** Absent: the device is down. */
  readonly status?: Partial<DiskStatus>;
}

const LINK = linkIdOf(LINK_KEY);
const JOINED = { order: { mode: 'linked' }, kept: { usedLink: LINK, liveLink: LINK } } as const;
const CONNECTED = { link: 'connected', peerDisk: 'whole' } as const;
const PRIMARY = { isPrimary: true };
const HELD = { isPrimary: true, isHeld: true };
const MIRROR = { role: 'mirror' } as const;
const LARGER = { sizeBytes: 512 * MIB };

function viewOf({ order, kept, status, isHalted = false, files = 'closed' }: Case): DiskView {
  return {
    order: diskOrder(order),
    kept: keptDisk(kept),
    status: status && diskStatus(status),
    isHalted,
    files,
  };
}

describe('the device', () => {
  it.each<[string, Case, DeviceStep | undefined]>([
    [
      'a new home makes its files',
      { order: { isNew: true }, kept: { sizeBytes: 0, isFormatted: false } },
      'make',
    ],
    ['a late order makes no formatted disk anew', { order: { isNew: true, copy: 2 } }, 'attach'],
    ['a home that has lost its files makes no empty ones', { kept: { sizeBytes: 0 } }, 'no-files'],
    ['a mirror forgets an earlier copy', { order: { ...MIRROR, copy: 2 } }, 'make'],
    ['it keeps that copy while the two part', { order: { ...MIRROR, copy: 2, mode: 'cut' } }, 'attach'],
    ['a home that may go alone becomes primary', { status: { disk: 'sound' } }, 'promote'],
    ['half a copy is never promoted', { status: { disk: 'partial' } }, 'half-a-copy'],
    ['a home that parts does not become primary', { order: { mode: 'cut' }, status: {} }, undefined],
    ['held writes go on under the order alone', { status: HELD }, 'resume'],
    ['the link is cut before they do', { status: { ...HELD, link: 'waiting' } }, 'cut'],
    ['they stay held while the two part', { order: { mode: 'cut' }, status: HELD }, undefined],
    ['they stay held under a linked order', { ...JOINED, status: { ...HELD, link: 'waiting' } }, undefined],
    ['a new link is joined', { order: JOINED.order, status: {} }, 'connect'],
    ['an earlier link is cut first', { order: JOINED.order, status: CONNECTED }, 'cut'],
    ['no link is joined twice', { ...JOINED, kept: { usedLink: LINK }, status: {} }, undefined],
    ['a linked home becomes primary', { ...JOINED, status: CONNECTED }, 'promote'],
    ['it waits for the link', { ...JOINED, status: { link: 'waiting' } }, undefined],
    ['it waits for the old home', { ...JOINED, status: { ...CONNECTED, isPeerPrimary: true } }, undefined],
    ['it waits for its copy', { ...JOINED, status: { ...CONNECTED, disk: 'partial' } }, undefined],
    [
      'it does not trust itself beside a failed disk',
      { ...JOINED, status: { ...CONNECTED, peerDisk: 'failed' } },
      undefined,
    ],
    ['an old home abandons its held writes', { order: MIRROR, status: HELD, files: 'open' }, 'abandon'],
    ['it waits for its file system', { order: MIRROR, status: PRIMARY, files: 'open' }, undefined],
    ['then it steps down', { order: MIRROR, status: PRIMARY }, 'demote'],
    [
      'a failed disk stays visible while it is linked',
      { ...JOINED, status: { ...CONNECTED, disk: 'failed' } },
      undefined,
    ],
    ['a lone home with a failed disk begins again', { status: { ...PRIMARY, disk: 'failed' } }, 'demote'],
    ['the files grow', { order: LARGER, status: PRIMARY }, 'enlarge'],
    ['a former node takes its disk down', { order: { role: 'former' }, status: {} }, 'down'],
    ['it keeps its files until it is told', { order: { role: 'former' } }, undefined],
    ['then it gives them up', { order: { role: 'former', files: 'delete' } }, 'dispose'],
    [
      'a home that leaves keeps its link for its last writes',
      { ...JOINED, status: { ...CONNECTED, ...PRIMARY }, files: 'open', isHalted: true },
      undefined,
    ],
    ['a node that leaves cuts its link', { ...JOINED, status: CONNECTED, isHalted: true }, 'cut'],
    ['it resumes no write', { status: HELD, isHalted: true }, 'abandon'],
  ])('%s', (_title, facts, step) => {
    expect(nextDeviceStep(viewOf(facts))).toBe(step);
  });
});

describe('the file system', () => {
  it.each<[string, Case, FileStep | undefined]>([
    ['a primary home opens it', { status: PRIMARY }, 'open'],
    ['a new skeind opens it again', { status: PRIMARY, files: 'unknown' }, 'open'],
    ['a secondary does not', { status: {} }, undefined],
    ['nothing touches it while writes are held', { status: HELD }, undefined],
    ['a mirror closes it', { order: MIRROR, status: HELD, files: 'open' }, 'close'],
    ['a node that leaves closes it', { status: PRIMARY, files: 'open', isHalted: true }, 'close'],
    [
      'a home that was the mirror for a moment begins anew',
      { kept: { needsInstall: true }, status: PRIMARY, files: 'open' },
      'close',
    ],
    [
      'it does not grow before both nodes have room',
      { order: LARGER, status: PRIMARY, files: 'open' },
      undefined,
    ],
    ['then it grows', { order: { ...LARGER, mayGrow: true }, status: PRIMARY, files: 'open' }, 'grow'],
  ])('%s', (_title, facts, step) => {
    expect(nextFileStep(viewOf(facts))).toBe(step);
  });
});
