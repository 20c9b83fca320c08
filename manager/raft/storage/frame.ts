// The frame around each sealed record in raft's files. It also shows whether the end of a file is an interrupted
// write or damage.
//
//   u32 length of the sealed bytes | u32 check of the length | u32 checksum | sealed bytes | 0xA5
//
// Both checks continue the checksum of the record before, so a lost, doubled or moved record is noticed. The check
// of the length shows a wrong length at once. So a record that seems to go beyond the end of the file really does.
// The last byte is never zero, so zeros at the end of the file never belong to a complete record.
//
// A segment of the log is padded with zeros to the end of a block. Most small writes then leave the size of the file as it
// is, so their sync need not write the inode or the file system's journal.
import { crc32c } from './crc32c.ts';
import { corrupt } from './errors.ts';

export const FRAME_HEAD_BYTES = 12;
const END_MARK = 0xa5;
const END = Buffer.from([END_MARK]);
/** A disk writes a sector completely or not at all. */
const SECTOR_BYTES = 512;
/** The usual block of file systems. More padding would widen the range in which damage can look like an interrupted write. */
const BLOCK_BYTES = 4096;
const ZEROS = Buffer.alloc(BLOCK_BYTES);
/** Longest sealed record. An entry of 1.5 MiB still fits after the first MiB of a batch. */
export const MAX_SEALED_BYTES = 8 * 1024 * 1024;

export function frameBytes(sealedLength: number): number {
  return FRAME_HEAD_BYTES + sealedLength + END.length;
}

/** The zeros from this offset to the end of its block. */
export function paddingAfter(offset: number): Buffer {
  return ZEROS.subarray(0, (BLOCK_BYTES - (offset % BLOCK_BYTES)) % BLOCK_BYTES);
}

/** Returns the frame as parts to write, and the checksum that the next record continues. */
export function frameRecord(
  chain: number,
  sealed: readonly Buffer[],
): { readonly parts: readonly Buffer[]; readonly chain: number; readonly bytes: number } {
  const length = sealed.reduce((sum, part) => sum + part.length, 0);
  const head = Buffer.allocUnsafe(FRAME_HEAD_BYTES);
  head.writeUInt32LE(length, 0);
  const check = crc32c(head.subarray(0, 4), chain);
  head.writeUInt32LE(check, 4);
  const sum = sealed.reduce((crc, part) => crc32c(part, crc), check);
  head.writeUInt32LE(sum, 8);
  return { parts: [head, ...sealed, END], chain: sum, bytes: frameBytes(length) };
}

export type FrameResult =
  | { readonly kind: 'record'; readonly sealed: Buffer }
  /** The file ends here. */
  | { readonly kind: 'end' }
  /** A write that a crash interrupted. The file is too short, or a part of the record is still zero. */
  | { readonly kind: 'torn'; readonly reason: string };

/** Reads the frames in the content of one file. */
export class FrameReader {
  private readonly file: string;
  private readonly content: Buffer;
  /** The offset after the last byte that is not zero. */
  private readonly written: number;
  private readonly isPadded: boolean;
  private at: number;
  private chain: number;

  /** @param mayBePadded true for a segment of the log. Those of releases before 1.0.0 have no padding. */
  constructor(file: string, content: Buffer, at: number, chain: number, mayBePadded = false) {
    this.file = file;
    this.content = content;
    this.written = writtenEnd(content);
    this.isPadded = mayBePadded && content.length % BLOCK_BYTES === 0;
    this.at = at;
    this.chain = chain;
  }

  /** Where the next frame begins. */
  get offset(): number {
    return this.at;
  }

  /** The checksum that the next record continues. */
  get checksum(): number {
    return this.chain;
  }

  /** Throws `raft-log-corrupt` for anything that an interrupted write cannot cause. */
  next(): FrameResult {
    const { content, at } = this;
    if (at >= this.written) {
      // Zeros beyond the padding mean that the new file size reached the disk, but the data did not.
      return at + (this.isPadded ? paddingAfter(at).length : 0) >= content.length
        ? { kind: 'end' }
        : { kind: 'torn', reason: `the file is zero from ${at} on` };
    }
    if (content.length - at < FRAME_HEAD_BYTES) {
      return { kind: 'torn', reason: 'the file ends within the head of a record' };
    }
    const length = content.readUInt32LE(at);
    const check = crc32c(content.subarray(at, at + 4), this.chain);
    if (content.readUInt32LE(at + 4) !== check || length > MAX_SEALED_BYTES) {
      return this.tornOrCorrupt(at + FRAME_HEAD_BYTES, 'the head of a record does not have its checksum');
    }
    const next = at + frameBytes(length);
    if (next > content.length) {
      return { kind: 'torn', reason: `the file ends within a record of ${length} bytes` };
    }
    const sealed = content.subarray(at + FRAME_HEAD_BYTES, next - END.length);
    const sum = crc32c(sealed, check);
    if (content.readUInt32LE(at + 8) !== sum || content[next - 1] !== END_MARK) {
      return this.tornOrCorrupt(next, 'a record does not have its checksum');
    }
    this.at = next;
    this.chain = sum;
    return { kind: 'record', sealed };
  }

  /**
   * An interrupted write leaves zeros from a sector boundary inside the record on. Where it replaced padding, any of its
   * sectors may be missing. Anything else is damage.
   */
  private tornOrCorrupt(end: number, problem: string): FrameResult {
    const zeroFrom = Math.ceil(this.written / SECTOR_BYTES) * SECTOR_BYTES;
    if (zeroFrom < end && zeroFrom < this.content.length) {
      return { kind: 'torn', reason: `the file is zero from ${zeroFrom} on` };
    }
    if (this.isPadded && this.lacksSector(end)) {
      return { kind: 'torn', reason: 'a sector of the last record is still zero' };
    }
    throw corrupt(this.file, this.at, problem);
  }

  /** True if a record in the last block has a sector that is zero from the record's beginning on. */
  private lacksSector(end: number): boolean {
    const { content, at } = this;
    if (at < content.length - BLOCK_BYTES) {
      return false;
    }
    for (let sector = at - (at % SECTOR_BYTES); sector < end; sector += SECTOR_BYTES) {
      if (writtenEnd(content.subarray(Math.max(at, sector), sector + SECTOR_BYTES)) === 0) {
        return true;
      }
    }
    return false;
  }
}

function writtenEnd(content: Buffer): number {
  let end = content.length;
  while (end > 0 && content[end - 1] === 0) {
    end -= 1;
  }
  return end;
}
