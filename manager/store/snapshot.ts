// Writes the store as a stream of bytes, and reads it: a first line, then each object as a record with its length,
// then a zero length and the number of records. So a stream that was cut anywhere is noticed.
import { ExactReader } from '../../shared/async/exact_reader.ts';
import { assert, errorMessage, type SkeinError } from '../../shared/errors.ts';
import type { TableName, Tables } from './api.ts';
import type { ObjectRecord, StoreCodec } from './codec.ts';
import { badSnapshot, newerSnapshot } from './errors.ts';
import { withMeta } from './tables/freeze.ts';
import { TABLE_NAMES } from '../../shared/model/objects.ts';
import { hasCompactLog, Siblings, wholeTask } from './commit/siblings.ts';
import { State } from './tables/state.ts';

/** Version 2 may have tasks without their spec (`siblings.ts`). A cluster without a compact log still writes version 1. */
const VERSION = 2;
const COMPACT_MAGIC = new TextEncoder().encode(`skein-store-${VERSION}\n`);
const MAGIC = new TextEncoder().encode('skein-store-1\n');
/** Raft's limit for one chunk of a snapshot. */
const MAX_CHUNK_BYTES = 64 * 1024;
/** No object is larger than a raft entry of 1.5 MiB, so a larger record is damaged. */
const MAX_RECORD_BYTES = 4 * 1024 * 1024;
const LENGTH_BYTES = 4;

/** Captures the present tables, and encodes them as the reader asks for chunks. */
export function writeSnapshot(state: State, codec: StoreCodec): Iterable<Uint8Array> {
  const captured = TABLE_NAMES.map((table) => ({ table, objects: state.capture(table) }));
  const isCompact = hasCompactLog(state);
  return { [Symbol.iterator]: () => chunked(pieces(captured, codec, isCompact)) };
}

interface CapturedTable {
  readonly table: TableName;
  readonly objects: Iterable<Tables[TableName]>;
}

function* pieces(
  captured: readonly CapturedTable[],
  codec: StoreCodec,
  isCompact: boolean,
): Generator<Uint8Array, void, undefined> {
  yield isCompact ? COMPACT_MAGIC : MAGIC;
  const siblings = new Siblings();
  let count = 0;
  for (const { table, objects } of captured) {
    for (const object of objects) {
      // Table and object match, but the compiler cannot see that.
      const whole = { table, object } as ObjectRecord;
      const sibling = isCompact && whole.table === 'task' ? siblings.shorten(whole.object) : undefined;
      const bytes = codec.encodeRecord(sibling === undefined ? whole : { table: 'task', sibling });
      assert(bytes.length > 0 && bytes.length <= MAX_RECORD_BYTES, `a record of ${bytes.length} bytes`);
      yield uint32(bytes.length);
      yield bytes;
      count += 1;
    }
  }
  yield uint32(0);
  yield uint32(count);
}

function uint32(value: number): Uint8Array {
  const bytes = Buffer.allocUnsafe(LENGTH_BYTES);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Joins or splits pieces into chunks of 64 KiB. */
function* chunked(parts: Iterable<Uint8Array>): Generator<Uint8Array, void, undefined> {
  let chunk = new Uint8Array(MAX_CHUNK_BYTES);
  let used = 0;
  for (const part of parts) {
    for (let from = 0; from < part.length;) {
      const room = MAX_CHUNK_BYTES - used;
      const piece = from === 0 && part.length <= room ? part : part.subarray(from, from + room);
      chunk.set(piece, used);
      used += piece.length;
      from += piece.length;
      if (used === MAX_CHUNK_BYTES) {
        yield chunk;
        chunk = new Uint8Array(MAX_CHUNK_BYTES);
        used = 0;
      }
    }
  }
  if (used > 0) {
    yield chunk.subarray(0, used);
  }
}

/**
 * Builds a state from the chunks of a snapshot, which may have any size. Throws `bad-snapshot` when they are
 * damaged or incomplete.
 */
export async function readSnapshot(chunks: AsyncIterable<Uint8Array>, codec: StoreCodec): Promise<State> {
  const reader = new ExactReader(chunks, () => badSnapshot('it is cut off'));
  const magic = await reader.take(MAGIC.length);
  if (Buffer.compare(magic, MAGIC) !== 0 && Buffer.compare(magic, COMPACT_MAGIC) !== 0) {
    throw unknownMagic(magic);
  }
  const state = new State();
  for (let count = 0; ; count += 1) {
    const length = toUint32(await reader.take(LENGTH_BYTES));
    if (length === 0) {
      await expectEnd(reader, count);
      return state;
    }
    if (length > MAX_RECORD_BYTES) {
      throw badSnapshot(`record ${count} claims ${length} bytes`);
    }
    insert(state, decode(await reader.take(length), count, codec, state));
  }
}

/** Every version keeps the form of the first line, so a newer snapshot can be told from a damaged one. */
function unknownMagic(magic: Uint8Array): SkeinError {
  const [, version] = /^skein-store-(\d+)/.exec(Buffer.from(magic).toString('latin1')) ?? [];
  return Number(version) > VERSION
    ? newerSnapshot(Number(version), VERSION)
    : badSnapshot('its first line is not that of a snapshot');
}

function decode(bytes: Uint8Array, count: number, codec: StoreCodec, state: State): ObjectRecord {
  try {
    const record = codec.decodeRecord(bytes);
    return 'sibling' in record ? { table: 'task', object: wholeTask(record.sibling, state) } : record;
  } catch (cause) {
    throw badSnapshot(`record ${count}: ${errorMessage(cause)}`, cause);
  }
}

async function expectEnd(reader: ExactReader, count: number): Promise<void> {
  const written = toUint32(await reader.take(LENGTH_BYTES));
  if (written !== count) {
    throw badSnapshot(`it has ${count} records, but ${written} were written`);
  }
  if (!(await reader.ended())) {
    throw badSnapshot('it goes on after its end');
  }
}

function insert<T extends TableName>(
  state: State,
  record: { readonly table: T; readonly object: Tables[T] },
): void {
  if (state.put(record.table, record.object.id, withMeta(record.object, record.object.meta)) !== undefined) {
    throw badSnapshot(`it has ${record.table} ${record.object.id} twice`);
  }
}

function toUint32(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0);
}
