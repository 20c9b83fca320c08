// Reads the state of one device from the text of /proc/drbd, as DRBD 8.4 writes it. Pure.
import type { DiskState, DiskStatus } from '../../../shared/protocol/mirrors.ts';

const DISKS: Readonly<Record<string, DiskState>> = {
  UpToDate: 'whole',
  Consistent: 'sound',
  Outdated: 'sound',
  Inconsistent: 'partial',
  Diskless: 'failed',
  Failed: 'failed',
};
const CONNECTED =
  /^(?:Connected|(?:Starting|Paused)Sync[ST]|WFBitMap[ST]|WFSyncUUID|Sync(?:Source|Target)|Verify[ST])$/;
const DEVICE = /cs:(\w+) ro:(\w+)\/(\w+) ds:(\w+)\/(\w+) . ([rs])[^\n]*\n[^\n]* oos:(\d+)/;

/** Undefined if the device does not exist, or has neither a disk nor a peer nor a user. */
export function statusIn(text: string, minor: number): DiskStatus | undefined {
  const [, rest = ''] = new RegExp(`^ *${minor}: ([^\\n]*\\n?[^\\n]*)`, 'm').exec(text) ?? [];
  const found = rest.startsWith('cs:Unconfigured') ? null : DEVICE.exec(rest);
  if (found === null) {
    return undefined;
  }
  const [, link = '', role, peerRole, disk = '', peerDisk = '', flow, leftKiB] = found;
  return {
    isPrimary: role === 'Primary',
    isPeerPrimary: peerRole === 'Primary',
    disk: DISKS[disk] ?? 'none',
    peerDisk: DISKS[peerDisk] ?? 'none',
    link: link === 'StandAlone' ? 'cut' : CONNECTED.test(link) ? 'connected' : 'waiting',
    isHeld: flow === 's',
    leftBytes: Number(leftKiB) * 1024,
  };
}
