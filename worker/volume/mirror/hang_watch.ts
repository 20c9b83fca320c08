// Notices storage that has requests and ends none. DRBD gives up only a disk that returns errors. Pure.
import { HANG_MS } from '../../../shared/model/volumes/mirror.ts';

export class HangWatch {
  /** When each text was first seen. */
  private since = new Map<string, number>();

  /**
   * A text that was there at the last look proves that no request has ended since, however long ago that was.
   * @param open as from `DiskDevice.openRequests`
   * @param now by the monotonic clock
   */
  hangs(open: readonly string[], now: number): boolean {
    this.since = new Map(open.map((text) => [text, this.since.get(text) ?? now]));
    return [...this.since.values()].some((first) => now - first >= HANG_MS);
  }
}
