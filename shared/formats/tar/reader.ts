// Parses a tar archive as its bytes arrive, and passes its entries to a visitor. It is synchronous and copies no file data, to
// be fast. Knows nothing about files on disk.
import { type EntryType, TarError, type TarEntry } from './entry.ts';
import { EXTENSION_TYPES, Extensions } from './extensions.ts';
import { BLOCK, hasChecksum, type Header, isZeroBlock, parseHeader } from './header.ts';
import type { PaxRecord } from './records.ts';
import {
  checkPieces,
  LeadingMap,
  oldGnuRealSize,
  type Piece,
  piecesOfRecords,
  readOldGnuPieces,
} from './sparse.ts';

/** An extended header has names and attributes of at most 64 KiB each. Go's reader has the same limit. */
const MAX_EXTENSION_BYTES = 1024 * 1024;
const SLASH = 0x2f;

const TYPES: Readonly<Record<string, EntryType>> = {
  '0': 'file',
  '1': 'hard-link',
  '2': 'symbolic-link',
  '3': 'character-device',
  '4': 'block-device',
  '5': 'directory',
  '6': 'fifo',
  // A contiguous file, which is a normal file today.
  '7': 'file',
  // GNU tar: a directory with a list of its names as data, and a file with holes.
  D: 'directory',
  S: 'file',
};

export interface TarVisitor {
  /** An entry begins. */
  entry(entry: TarEntry): void;
  /** A part of the file's data. The bytes are only valid during the call. */
  data(bytes: Buffer, offset: number): void;
  /** The entry is complete. */
  end(): void;
}

/** What the reader expects next. */
type State =
  | { readonly kind: 'header' }
  | { readonly kind: 'extension'; readonly type: string; readonly body: Buffer; filled: number }
  | { readonly kind: 'old-map'; readonly found: Found; readonly pieces: Piece[] }
  | { readonly kind: 'leading-map'; readonly found: Found; readonly map: LeadingMap; mapBytes: number }
  | {
      readonly kind: 'data';
      readonly pieces: readonly Piece[];
      readonly padding: number;
      piece: number;
      done: number;
    }
  | { readonly kind: 'end' };

/** A file with holes whose map is not complete yet. */
interface Found {
  readonly entry: TarEntry;
  readonly stored: number;
}

const HEADER: State = { kind: 'header' };
const NOTHING: Piece = { offset: 0, length: 0 };

export class TarReader {
  private readonly visitor: TarVisitor;
  private readonly extensions = new Extensions();
  private readonly partial = Buffer.alloc(BLOCK);
  private partialBytes = 0;
  private state: State = HEADER;
  private hasBegun = false;
  /** Bytes to skip: the rest of a block, or unneeded data. */
  private skip = 0;
  private chunk: Buffer = this.partial;
  private at = 0;

  constructor(visitor: TarVisitor) {
    this.visitor = visitor;
  }

  /** @throws TarError, or an error of the visitor */
  write(chunk: Buffer): void {
    this.chunk = chunk;
    this.at = 0;
    while (this.at < chunk.length && this.state.kind !== 'end') {
      if (this.skip > 0) {
        const passed = Math.min(this.skip, chunk.length - this.at);
        this.skip -= passed;
        this.at += passed;
      } else {
        this.step(this.state);
      }
    }
  }

  /** Must be called after the last byte. @throws TarError when the archive ends within an entry */
  finish(): void {
    if (this.state.kind !== 'end' && (this.state !== HEADER || this.skip > 0 || this.partialBytes > 0)) {
      throw new TarError('it ends in the middle of an entry');
    }
  }

  private step(state: State): void {
    switch (state.kind) {
      case 'data':
        this.readData(state);
        return;
      case 'extension':
        this.readExtension(state);
        return;
      default: {
        const block = this.nextBlock();
        if (block !== undefined) {
          this.readBlock(state, block);
        }
      }
    }
  }

  private readBlock(state: State, block: Buffer): void {
    switch (state.kind) {
      case 'header':
        this.readHeader(block);
        return;
      case 'old-map':
        if (!readOldGnuPieces(block, false, state.pieces)) {
          this.begin(state.found, state.pieces);
        }
        return;
      case 'leading-map': {
        state.mapBytes += BLOCK;
        const pieces = state.map.push(block);
        if (pieces !== undefined) {
          this.begin({ ...state.found, stored: state.found.stored - state.mapBytes }, pieces);
        }
        return;
      }
      default:
    }
  }

  /** The next block. Undefined if the chunk ends before the block does. */
  private nextBlock(): Buffer | undefined {
    const left = this.chunk.length - this.at;
    if (this.partialBytes === 0 && left >= BLOCK) {
      this.at += BLOCK;
      return this.chunk.subarray(this.at - BLOCK, this.at);
    }
    const taken = Math.min(BLOCK - this.partialBytes, left);
    this.chunk.copy(this.partial, this.partialBytes, this.at, this.at + taken);
    this.at += taken;
    this.partialBytes += taken;
    if (this.partialBytes < BLOCK) {
      return undefined;
    }
    this.partialBytes = 0;
    return this.partial;
  }

  private readHeader(block: Buffer): void {
    if (isZeroBlock(block)) {
      this.state = { kind: 'end' };
      return;
    }
    if (!hasChecksum(block)) {
      throw new TarError(this.hasBegun ? 'a header has a wrong checksum' : 'it is no tar archive');
    }
    this.hasBegun = true;
    const header = parseHeader(block);
    if (EXTENSION_TYPES.includes(header.type)) {
      if (header.size > MAX_EXTENSION_BYTES || header.size < 0) {
        throw new TarError(`an extended header is longer than ${MAX_EXTENSION_BYTES} bytes`);
      }
      this.state = { kind: 'extension', type: header.type, body: Buffer.alloc(header.size), filled: 0 };
      if (header.size === 0) {
        this.readExtension(this.state);
      }
      return;
    }
    // A label of the whole archive.
    if (header.type === 'V') {
      this.skip = padded(header.size);
      return;
    }
    this.readEntry(header, block);
  }

  private readEntry(header: Header, block: Buffer): void {
    const { fields, records } = this.extensions.apply(header);
    const type = typeOf(header.type, fields.name);
    if (fields.size < 0) {
      throw new TarError(`'${fields.name.toString()}' has a negative size`);
    }
    if (type !== 'file') {
      // Links and directories have no data, even if their header has a size.
      this.skip = header.type === 'D' || TYPES[header.type] === 'file' ? padded(fields.size) : 0;
      this.visitor.entry({ ...fields, type, size: 0 });
      this.visitor.end();
      return;
    }
    const found = { entry: { ...fields, type }, stored: fields.size };
    if (header.type === 'S') {
      const pieces: Piece[] = [];
      const real = { ...found, entry: { ...found.entry, size: oldGnuRealSize(block) } };
      if (readOldGnuPieces(block, true, pieces)) {
        this.state = { kind: 'old-map', found: real, pieces };
      } else {
        this.begin(real, pieces);
      }
      return;
    }
    if (records.length > 0 && this.readSparse(found, records)) {
      return;
    }
    this.start(found.entry, fields.size, [{ offset: 0, length: fields.size }]);
  }

  /** @returns false for a file without holes */
  private readSparse(found: Found, records: readonly PaxRecord[]): boolean {
    const value = (key: string): string | undefined =>
      records.findLast((record) => record.key === key)?.value.toString('latin1');
    const realSize = Number(value('GNU.sparse.realsize') ?? value('GNU.sparse.size') ?? found.entry.size);
    if (!Number.isSafeInteger(realSize)) {
      throw new TarError(`'${found.entry.name.toString()}' has no readable size`);
    }
    const real = { ...found, entry: { ...found.entry, size: realSize } };
    if (value('GNU.sparse.major') === '1') {
      this.state = { kind: 'leading-map', found: real, map: new LeadingMap(), mapBytes: 0 };
      return true;
    }
    const pieces = piecesOfRecords(records);
    if (pieces !== undefined) {
      this.begin(real, pieces);
    }
    return pieces !== undefined;
  }

  /** Begins a file with holes whose map is complete. */
  private begin({ entry, stored }: Found, pieces: readonly Piece[]): void {
    checkPieces(pieces, stored, entry.size);
    this.start(entry, stored, pieces);
  }

  private start(entry: TarEntry, stored: number, pieces: readonly Piece[]): void {
    this.visitor.entry(entry);
    if (stored === 0) {
      this.state = HEADER;
      this.visitor.end();
    } else {
      this.state = { kind: 'data', pieces, padding: padded(stored) - stored, piece: 0, done: 0 };
    }
  }

  private readData(state: Extract<State, { kind: 'data' }>): void {
    const piece = state.pieces[state.piece] ?? NOTHING;
    const length = Math.min(piece.length - state.done, this.chunk.length - this.at);
    if (length > 0) {
      this.visitor.data(this.chunk.subarray(this.at, this.at + length), piece.offset + state.done);
    }
    this.at += length;
    state.done += length;
    if (state.done < piece.length) {
      return;
    }
    state.piece += 1;
    state.done = 0;
    if (state.piece >= state.pieces.length) {
      this.state = HEADER;
      this.skip = state.padding;
      this.visitor.end();
    }
  }

  private readExtension(state: Extract<State, { kind: 'extension' }>): void {
    const { type, body } = state;
    const taken = Math.min(body.length - state.filled, this.chunk.length - this.at);
    this.chunk.copy(body, state.filled, this.at, this.at + taken);
    this.at += taken;
    state.filled += taken;
    if (state.filled === body.length) {
      this.state = HEADER;
      this.skip = padded(body.length) - body.length;
      this.extensions.add(type, body);
    }
  }
}

/** In old archives, a directory is a file whose name ends with a slash. */
function typeOf(flag: string, name: Buffer): EntryType {
  const type = TYPES[flag];
  if (type === undefined) {
    throw new TarError(`'${name.toString()}' has the unknown type '${flag}'`);
  }
  return type === 'file' && name.at(-1) === SLASH ? 'directory' : type;
}

function padded(size: number): number {
  return Math.ceil(size / BLOCK) * BLOCK;
}
