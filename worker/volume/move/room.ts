// Measures volumes, and keeps a move from filling the disk that the target's other work needs.
import { statfs } from 'node:fs/promises';
import type { Clock } from '../../../shared/clock.ts';
import { humanSize } from '../../../shared/formats/units.ts';
import { runTool } from '../tool.ts';
import { moveRefused } from './errors.ts';

/** For one walk through all files. */
export const WALK_MS = 1_800_000;
/** A move leaves so much free. A fast disk writes it between two looks. */
const RESERVE_BYTES = 128_000_000;
const LOOK_MS = 100;

/** Ignores the complaints of du, because files vanish while it counts. */
export async function usedBytes(clock: Clock, args: readonly string[], signal: AbortSignal): Promise<number> {
  const script = 'du -scx --block-size=1 "$@" 2>/dev/null | tail -n 1';
  const total = await runTool(clock, ['sh', '-c', script, 'du', ...args], { timeoutMs: WALK_MS, signal });
  return Number.parseInt(total, 10) || 0;
}

export async function requireRoom(folder: string, bytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(folder);
  const needed = Math.max(0, bytes) + RESERVE_BYTES;
  if (bavail * bsize < needed) {
    throw moveRefused(
      `the disk is too full: it has ${humanSize(bavail * bsize)} free, and the move needs ${humanSize(needed)}`,
    );
  }
}

/** Rejects when the reserve is touched, or with the signal's reason. */
export async function watchRoom(clock: Clock, folder: string, signal: AbortSignal): Promise<never> {
  for (;;) {
    await requireRoom(folder, 0);
    await clock.sleep(LOOK_MS, signal);
  }
}
