// Decides which kept log files go. Old ones go first. Then the service that holds the most gives way, so no service loses a
// file while another holds more. Within a service, its crashes, its last good release and the rest each have a share. Pure.
import type { LogRetention } from '../../shared/model/cluster.ts';
import type { TaskLabel } from './task_label.ts';

/** Each costs an inode or three, and a little memory. A crash loop makes some thousands a day. */
const MAX_KEPT_FILES = 10_000;
/** Files that wait for compression. They are about to shrink, so they do not count as kept. */
const MAX_WAITING_BYTES = 1024 * 1024 * 1024;
/** Of a service's room. A share that is not used is free for the others. */
const SHARES = { crashes: 1, lastGood: 4, rest: 4 };

export interface Evictable {
  /** Undefined if it is damaged, or not written yet. */
  readonly label: TaskLabel | undefined;
  /** Time of the last line, epoch ms. */
  readonly lastAt: number;
  readonly bytes: number;
  readonly isPacked: boolean;
}

export interface Room {
  readonly retention: LogRetention;
  readonly now: number;
  /** What the disk lacks of the room that must stay free. */
  readonly lackingBytes: number;
}

type Cost = (file: Evictable) => number;

const bytes: Cost = (file) => file.bytes;
const count: Cost = () => 1;

export function keepsLogs({ maxAgeMs, maxBytes }: LogRetention): boolean {
  return maxAgeMs > 0 && maxBytes > 0;
}

export function evicted<File extends Evictable>(
  files: readonly File[],
  { retention, now, lackingBytes }: Room,
): readonly File[] {
  if (!keepsLogs(retention)) {
    return files;
  }
  const young = files.filter(({ lastAt }) => now - lastAt <= retention.maxAgeMs);
  const packed = young.filter(({ isPacked }) => isPacked);
  const waiting = young.filter(({ isPacked }) => !isPacked);
  const small = [...within(packed, bytes, retention.maxBytes), ...within(waiting, bytes, MAX_WAITING_BYTES)];
  const few = within(small, count, MAX_KEPT_FILES);
  const staying = new Set(within(few, bytes, sum(files, bytes) - lackingBytes));
  return files.filter((file) => !staying.has(file));
}

/** The files that stay within the limit. */
function within<File extends Evictable>(files: readonly File[], cost: Cost, limit: number): readonly File[] {
  if (sum(files, cost) <= limit) {
    return files;
  }
  const services = groups(files, ({ label }) => ownerOf(label));
  const order = interleave(
    services.map((own) => ({ files: orderInService(own, cost), share: 1 })),
    cost,
  );
  let total = 0;
  return order.filter((file) => {
    total += cost(file);
    return total <= limit;
  });
}

/** Each one-off command is a service of its own. Together they get the room of one. An access log has room of its own. */
function ownerOf(label: TaskLabel | undefined): string {
  if (label?.isRequests) {
    return `requests of ${label.serviceName}`;
  }
  return label?.isOneOff === true ? `commands of ${label.stack}` : (label?.serviceName ?? '');
}

/** The file that stays longest comes first. */
function orderInService<File extends Evictable>(files: readonly File[], cost: Cost): readonly File[] {
  const newestFirst = files.toSorted((a, b) => b.lastAt - a.lastAt);
  const crashes = newestFirst.filter(({ label }) => label?.hasCrashed === true);
  const sound = newestFirst.filter(({ label }) => label?.hasCrashed !== true);
  const present = releaseOf(newestFirst[0]);
  const lastGood = releaseOf(sound.find((file) => releaseOf(file) !== present));
  return interleave(
    [
      { files: crashes, share: SHARES.crashes },
      { files: sound.filter((file) => releaseOf(file) === lastGood), share: SHARES.lastGood },
      { files: sound.filter((file) => releaseOf(file) !== lastGood), share: SHARES.rest },
    ],
    cost,
  );
}

function releaseOf(file: Evictable | undefined): string | undefined {
  return file?.label && `${file.label.serviceId} ${file.label.release}`;
}

/** Joins lists so that every beginning of the result gives each list its share, as far as it has files. */
function interleave<File extends Evictable>(
  lists: readonly { readonly files: readonly File[]; readonly share: number }[],
  cost: Cost,
): readonly File[] {
  const placed = lists.flatMap(({ files, share }) => {
    let total = 0;
    return files.map((file) => {
      total += cost(file);
      return { file, level: total / share };
    });
  });
  return placed.sort((a, b) => a.level - b.level || b.file.lastAt - a.file.lastAt).map(({ file }) => file);
}

function groups<File>(files: readonly File[], keyOf: (file: File) => string): readonly File[][] {
  const byKey = new Map<string, File[]>();
  for (const file of files) {
    const group = byKey.get(keyOf(file)) ?? [];
    group.push(file);
    byKey.set(keyOf(file), group);
  }
  return [...byKey.values()];
}

function sum(files: readonly Evictable[], cost: Cost): number {
  return files.reduce((total, file) => total + cost(file), 0);
}
