// The write-ahead log: segments of sealed records, chained by checksums. `RaftStorage` knows what the items mean.
// After a restart the log continues in a new segment. Writing to a segment after a cut would repeat the nonces of
// its records.
import { join } from 'node:path';
import { assert } from '../../../shared/errors.ts';
import type { Random } from '../../../shared/random.ts';
import type { Disk, DiskFile } from './disk.ts';
import { corrupt, wrongKey } from './errors.ts';
import { FrameReader, frameRecord, paddingAfter } from './frame.ts';
import { decodeHeader, encodeHeader, type FileHeader, HEADER_BYTES } from './header.ts';
import { decodeItems, encodeItems, type LogItem } from './log_items.ts';
import { SALT_BYTES, Sealer } from './sealing.ts';

const SUFFIX = '.wal';
const SEGMENT_NAME = /^[0-9a-f]{16}\.wal$/;
/** Items are joined into records of this size. A larger entry gets a record of its own. */
const DEFAULT_RECORD_BYTES = 1024 * 1024;

/** A write that a crash interrupted at the end of the log. Its complete records are kept, the rest is cut off. */
export interface TornTail {
  readonly file: string;
  /** Where the kept part ends. */
  readonly offset: number;
  readonly reason: string;
}

interface SegmentInfo {
  readonly path: string;
  /** The highest index of an entry in the segment; 0 for none. */
  lastIndex: number;
}

/** The position of a segment among the others. */
interface Place {
  /** What was found at the end of the segment before it; undefined for the oldest segment. */
  readonly before: { readonly torn: TornTail | undefined } | undefined;
  readonly last: boolean;
}

export interface WalOptions {
  readonly directory: string;
  readonly dataKey: Uint8Array;
  readonly segmentBytes: number;
  readonly recordBytes?: number;
}

export class Wal {
  private readonly disk: Disk;
  private readonly random: Random;
  private readonly options: WalOptions;
  /** Oldest first. The last one is being written. */
  private readonly segments: SegmentInfo[] = [];
  private file: DiskFile | undefined;
  private sealer: Sealer | undefined;
  private sequence = 0;
  private chain = 0;
  private position = 0;
  private records = 0;

  constructor(dependencies: { readonly disk: Disk; readonly random: Random }, options: WalOptions) {
    this.disk = dependencies.disk;
    this.random = dependencies.random;
    this.options = options;
  }

  /**
   * Reads all segments in order. Cuts an interrupted write off the last one and returns it. Throws when a file is
   * damaged. Call it once, before anything else.
   */
  async replay(visit: (item: LogItem, file: string) => void): Promise<TornTail | undefined> {
    const { directory } = this.options;
    await this.disk.makeDirectory(directory);
    const names = await this.disk.list(directory);
    for (const name of names.filter((each) => each.endsWith('.tmp'))) {
      await this.disk.remove(join(directory, name));
    }
    const segments = names.filter((name) => SEGMENT_NAME.test(name));
    let torn: TornTail | undefined;
    for (const [at, name] of segments.entries()) {
      const place = { before: at === 0 ? undefined : { torn }, last: at === segments.length - 1 };
      torn = await this.replaySegment(join(directory, name), place, visit);
    }
    return torn;
  }

  private async replaySegment(
    path: string,
    { before, last }: Place,
    visit: (item: LogItem, file: string) => void,
  ): Promise<TornTail | undefined> {
    const file = await this.disk.open(path, last ? 'update' : 'read');
    try {
      const bytes = await file.read(0, await file.size());
      const content = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
      const header = decodeHeader(path, 'log', content);
      if (before !== undefined) {
        this.checkContinues(path, header, before.torn);
      }
      const segment = { path, lastIndex: 0 };
      this.segments.push(segment);
      this.sequence = header.sequence;
      const reader = new FrameReader(path, content, HEADER_BYTES, header.chain, true);
      const sealer = new Sealer(this.options.dataKey, header.salt, `wal ${header.sequence}`);
      const torn = this.readRecords(reader, sealer, segment, visit);
      this.chain = reader.checksum;
      if (last) {
        if (torn !== undefined) {
          await file.truncate(reader.offset);
        }
        // A killed process may have written this without a sync. Write it again before building on it: after a
        // failed sync the kernel marks pages as clean that never reached the disk.
        await file.write([content.subarray(0, reader.offset)], 0);
        await file.sync();
      }
      return torn === undefined ? undefined : { file: path, offset: reader.offset, reason: torn };
    } finally {
      await file.close();
    }
  }

  /**
   * A segment begins with the checksum of the last record before it, so a missing part of the log is noticed. The
   * segment before may still end with a torn write. That write was cut off before this segment was begun, but a
   * failed sync can undo the cut.
   */
  private checkContinues(path: string, header: FileHeader, torn: TornTail | undefined): void {
    if (header.sequence === this.sequence + 1 && header.chain === this.chain) {
      return;
    }
    if (torn !== undefined) {
      throw corrupt(torn.file, torn.offset, `${torn.reason}, but the log goes on in the next segment`);
    }
    throw corrupt(
      path,
      0,
      `it does not continue segment ${this.sequence}: a segment is missing or was replaced`,
    );
  }

  /** Returns the reason when the end is an interrupted write. */
  private readRecords(
    reader: FrameReader,
    sealer: Sealer,
    segment: SegmentInfo,
    visit: (item: LogItem, file: string) => void,
  ): string | undefined {
    let isWithinBatch = false;
    for (let record = 0; ; record += 1) {
      const at = reader.offset;
      const frame = reader.next();
      if (frame.kind === 'torn') {
        return frame.reason;
      }
      if (frame.kind === 'end') {
        return isWithinBatch ? 'the file ends between the records of one write' : undefined;
      }
      for (const item of decodeRecord(segment.path, at, sealer, record, frame.sealed)) {
        isWithinBatch = item.kind === 'entry';
        if (item.kind === 'entry') {
          segment.lastIndex = Math.max(segment.lastIndex, item.entry.index);
        }
        visit(item, segment.path);
      }
    }
  }

  /** Begins a new segment with `opening` as its first record. Durable when it resolves. */
  async beginSegment(opening: readonly LogItem[]): Promise<void> {
    const { directory, dataKey } = this.options;
    await this.file?.close();
    this.file = undefined;
    this.sequence += 1;
    const path = join(directory, `${this.sequence.toString(16).padStart(16, '0')}${SUFFIX}`);
    const salt = this.random.bytes(SALT_BYTES);
    this.sealer = new Sealer(dataKey, salt, `wal ${this.sequence}`);
    const header = encodeHeader({ kind: 'log', sequence: this.sequence, chain: this.chain, salt });
    this.position = header.length;
    this.records = 0;
    const frame = this.frame(opening);
    const file = await this.disk.open(`${path}.tmp`, 'log');
    try {
      await file.writeDurably([header, ...frame, paddingAfter(this.position)], 0);
      await this.disk.rename(`${path}.tmp`, path);
      await this.disk.syncDirectory(directory);
    } catch (error) {
      await file.close();
      throw error;
    }
    this.file = file;
    this.segments.push({ path, lastIndex: 0 });
  }

  /** True when the next append should go to a new segment. */
  get segmentFull(): boolean {
    return this.position >= this.options.segmentBytes;
  }

  /**
   * Writes the items and waits until they are durable. After a failure the log must not be used any more.
   * @param items the last one is not an entry. A batch that was cut between two of its records is recognised by
   * that.
   */
  async append(items: readonly LogItem[]): Promise<void> {
    assert(items.at(-1)?.kind !== 'entry', 'a batch ends with its hard state');
    const segment = this.segments[this.segments.length - 1];
    if (this.file === undefined || segment === undefined) {
      throw new Error('the log is not open');
    }
    const { recordBytes = DEFAULT_RECORD_BYTES } = this.options;
    const from = this.position;
    const parts: Buffer[] = [];
    let gathered: LogItem[] = [];
    let bytes = 0;
    for (const item of items) {
      gathered.push(item);
      if (item.kind === 'entry') {
        segment.lastIndex = Math.max(segment.lastIndex, item.entry.index);
        bytes += item.entry.kind === 'data' ? item.entry.data.length : 0;
      }
      if (bytes >= recordBytes) {
        parts.push(...this.frame(gathered));
        gathered = [];
        bytes = 0;
      }
    }
    if (gathered.length > 0) {
      parts.push(...this.frame(gathered));
    }
    if (this.position > from + paddingAfter(from).length) {
      parts.push(paddingAfter(this.position));
    }
    await this.file.writeDurably(parts, from);
  }

  /** Removes the oldest segments while all their entries are at or below `index`. */
  async removeUpTo(index: number): Promise<void> {
    let [oldest] = this.segments;
    while (oldest !== undefined && this.segments.length > 1 && oldest.lastIndex <= index) {
      // If this fails, the segment stays first in the list. Its successors must not go before it, because that
      // would leave a gap.
      await this.disk.remove(oldest.path);
      this.segments.shift();
      [oldest] = this.segments;
    }
  }

  async close(): Promise<void> {
    await this.file?.close();
    this.file = undefined;
  }

  /** Seals the items as the next record, and advances the position. */
  private frame(items: readonly LogItem[]): readonly Buffer[] {
    if (this.sealer === undefined) {
      throw new Error('the log is not open');
    }
    const frame = frameRecord(this.chain, this.sealer.seal(this.records, encodeItems(items)));
    this.records += 1;
    this.chain = frame.chain;
    this.position += frame.bytes;
    return frame.parts;
  }
}

/** Returns the items of an intact record. If it cannot be opened, it was sealed with another key. */
function decodeRecord(
  path: string,
  offset: number,
  sealer: Sealer,
  record: number,
  sealed: Buffer,
): readonly LogItem[] {
  let plain: Buffer;
  try {
    plain = sealer.open(record, sealed);
  } catch (cause) {
    throw wrongKey(path, cause);
  }
  try {
    return decodeItems(plain);
  } catch (cause) {
    throw corrupt(path, offset, `a record makes no sense (${String(cause)})`);
  }
}
