// Reads the maps of files with holes. An archive has only the data of such a file, and a map with the place of each piece. GNU
// tar has four formats of the map (its manual, "Storing Sparse Files").
import { TarError } from './entry.ts';
import { BLOCK, number } from './header.ts';
import { decimal, type PaxRecord } from './records.ts';

/** Pieces of one file. A larger map would take too much memory. */
const MAX_PIECES = 1_000_000;

/** A part of the file that has data. */
export interface Piece {
  readonly offset: number;
  readonly length: number;
}

/** Offsets of the old GNU format's map, in a header and in the blocks that continue the map. */
const IN_HEADER = { first: 386, count: 4, more: 482 };
const IN_EXTENSION = { first: 0, count: 21, more: 504 };
const REAL_SIZE = [483, 12] as const;

export function oldGnuRealSize(header: Buffer): number {
  return number(header, REAL_SIZE);
}

/** Adds the pieces of a block to the map. @returns whether the next block continues the map */
export function readOldGnuPieces(block: Buffer, isHeader: boolean, pieces: Piece[]): boolean {
  const { first, count, more } = isHeader ? IN_HEADER : IN_EXTENSION;
  for (let index = 0; index < count; index += 1) {
    const at = first + index * 24;
    if (block[at] === 0) {
      break;
    }
    add(pieces, number(block, [at, 12]), number(block, [at + 12, 12]));
  }
  return block[more] !== undefined && block[more] !== 0;
}

/** Formats 0.0 and 0.1, with the map in the extended header. Undefined for a file without holes. */
export function piecesOfRecords(records: readonly PaxRecord[]): Piece[] | undefined {
  const pieces: Piece[] = [];
  let offset: number | undefined;
  let isSparse = false;
  for (const { key, value } of records) {
    if (key === 'GNU.sparse.map') {
      isSparse = true;
      const numbers = value.length === 0 ? [] : value.toString('latin1').split(',');
      if (numbers.length % 2 !== 0) {
        throw new TarError('the map of a sparse file is malformed');
      }
      for (let index = 0; index < numbers.length; index += 2) {
        add(pieces, mapNumber(numbers[index]), mapNumber(numbers[index + 1]));
      }
    } else if (key === 'GNU.sparse.offset') {
      isSparse = true;
      offset = decimal(key, value);
    } else if (key === 'GNU.sparse.numbytes') {
      if (offset === undefined) {
        throw new TarError('the map of a sparse file is malformed');
      }
      add(pieces, offset, decimal(key, value));
      offset = undefined;
    } else if (key === 'GNU.sparse.size') {
      isSparse = true;
    }
  }
  return isSparse ? pieces : undefined;
}

/** Format 1.0, with the map before the data: one number on each line, padded to a whole block. */
export class LeadingMap {
  private text = '';
  private expected: number | undefined;
  private readonly numbers: number[] = [];

  /** Takes the next block. @returns the map once it is complete */
  push(block: Buffer): Piece[] | undefined {
    const lines = (this.text + block.toString('latin1')).split('\n');
    this.text = lines.pop() ?? '';
    for (const line of lines) {
      if (this.expected === undefined) {
        this.expected = mapNumber(line) * 2;
        if (this.expected > MAX_PIECES * 2) {
          throw new TarError(`a sparse file has more than ${MAX_PIECES} pieces`);
        }
      } else if (this.numbers.length < this.expected) {
        this.numbers.push(mapNumber(line));
      }
    }
    if (this.text.length > BLOCK) {
      throw new TarError('the map of a sparse file is malformed');
    }
    return this.expected === this.numbers.length ? this.pieces() : undefined;
  }

  private pieces(): Piece[] {
    const pieces: Piece[] = [];
    for (let index = 0; index < this.numbers.length; index += 2) {
      add(pieces, this.numbers[index] ?? 0, this.numbers[index + 1] ?? 0);
    }
    return pieces;
  }
}

/** Checks that the pieces are inside the file, and that their sizes add up to the data in the archive. @throws TarError */
export function checkPieces(pieces: readonly Piece[], stored: number, realSize: number): void {
  const last = pieces.at(-1);
  const total = pieces.reduce((sum, piece) => sum + piece.length, 0);
  if (total !== stored || realSize < 0 || (last !== undefined && last.offset + last.length > realSize)) {
    throw new TarError('the map of a sparse file does not fit its data');
  }
}

function add(pieces: Piece[], offset: number, length: number): void {
  const last = pieces.at(-1);
  if (offset < 0 || length < 0 || offset < (last === undefined ? 0 : last.offset + last.length)) {
    throw new TarError('the map of a sparse file is out of order');
  }
  if (pieces.length >= MAX_PIECES) {
    throw new TarError(`a sparse file has more than ${MAX_PIECES} pieces`);
  }
  pieces.push({ offset, length });
}

function mapNumber(text: string | undefined): number {
  const value = /^\d{1,16}$/.test(text ?? '') ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value)) {
    throw new TarError('the map of a sparse file is malformed');
  }
  return value;
}
