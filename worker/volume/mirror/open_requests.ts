// Tells from the kernel's counters whether the storage below a mirrored disk still answers.
// It reads those of the loop devices, because DRBD's own `lo` also counts requests that wait for the peer, and mixes reads with writes.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasErrno } from '../../../shared/system_calls/errors.ts';

/** The field of `inflight` with the open requests, and that of `stat` with the ended ones. */
const DIRECTIONS = [
  { name: 'reads', open: 0, ended: 0 },
  { name: 'writes', open: 1, ended: 4 },
] as const;

/**
 * @param device its folder in /sys/block
 * @returns a text for each queue below it that has open requests. The text changes when one of them ends
 */
export function openRequestsBelow(device: string): readonly string[] {
  const slaves = join(device, 'slaves');
  try {
    return readdirSync(slaves).flatMap((slave) => {
      const fieldsOf = (file: string) =>
        readFileSync(join(slaves, slave, file), 'utf8')
          .trim()
          .split(/\s+/);
      const inflight = fieldsOf('inflight');
      const stat = fieldsOf('stat');
      return DIRECTIONS.filter(({ open }) => Number(inflight[open]) > 0).map(
        ({ name, ended }) => `${slave} has ended ${stat[ended]} ${name}`,
      );
    });
  } catch (error) {
    if (hasErrno(error, 'ENOENT') || hasErrno(error, 'ENODEV')) {
      // It is down, or goes down just now.
      return [];
    }
    throw error;
  }
}
