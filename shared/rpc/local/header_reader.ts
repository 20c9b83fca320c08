// Reads the header blocks of one connection (HPACK, RFC 7541). A block may refer to fields of earlier blocks, so every block
// must pass here, in order.
import { MAX_HEADER_BYTES } from '../limits.ts';
import { ProtocolError } from './errors.ts';
import { decodeHuffman } from './huffman.ts';

interface Field {
  readonly name: string;
  readonly value: string;
}

/** Appendix A. */
const STATIC_FIELDS: readonly Field[] = `
  :authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https|:status=200|:status=204|
  :status=206|:status=304|:status=400|:status=404|:status=500|accept-charset|accept-encoding=gzip, deflate|
  accept-language|accept-ranges|accept|access-control-allow-origin|age|allow|authorization|cache-control|
  content-disposition|content-encoding|content-language|content-length|content-location|content-range|content-type|
  cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range|if-unmodified-since|
  last-modified|link|location|max-forwards|proxy-authenticate|proxy-authorization|range|referer|refresh|retry-after|
  server|set-cookie|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate`
  .split('|')
  .map((field) => {
    const [name = '', value = ''] = field.trim().split('=');
    return { name, value };
  });

/** HTTP/2's default, which this server keeps. */
const MAX_TABLE_BYTES = 4_096;
/** A field counts so much more than its texts. */
const FIELD_OVERHEAD_BYTES = 32;
/** Four more bytes of an integer hold far more than any length or index. */
const MAX_INTEGER_SHIFT = 21;

// The first bits of an instruction say its kind.
const INDEXED = 0x80;
const KEPT_LITERAL = 0x40;
const TABLE_SIZE = 0x20;
const HUFFMAN = 0x80;

export class HeaderReader {
  /** The dynamic table, newest first. */
  private readonly kept: Field[] = [];
  private keptBytes = 0;
  private tableBytes = MAX_TABLE_BYTES;

  /** Of fields with the same name, the last counts. @throws ProtocolError */
  read(bytes: Buffer): Record<string, string> {
    const block = new Block(bytes);
    const headers: Record<string, string> = {};
    let size = 0;
    while (!block.isDone) {
      if (size === 0 && block.next >= TABLE_SIZE && block.next < KEPT_LITERAL) {
        this.resize(block.integer(5));
        continue;
      }
      const field = this.field(block);
      size += sizeOf(field);
      if (size > MAX_HEADER_BYTES) {
        throw new ProtocolError('calm', `the headers of a call may have ${MAX_HEADER_BYTES} bytes`);
      }
      headers[field.name] = field.value;
    }
    return headers;
  }

  private field(block: Block): Field {
    const { next } = block;
    if (next >= INDEXED) {
      return this.lookUp(block.integer(7));
    }
    if (next >= KEPT_LITERAL) {
      const field = this.literal(block, block.integer(6));
      this.kept.unshift(field);
      this.keptBytes += sizeOf(field);
      this.evict();
      return field;
    }
    if (next >= TABLE_SIZE) {
      throw new ProtocolError('compression', 'a table size must come before the fields');
    }
    return this.literal(block, block.integer(4));
  }

  private literal(block: Block, nameIndex: number): Field {
    const name = nameIndex === 0 ? block.text() : this.lookUp(nameIndex).name;
    return { name, value: block.text() };
  }

  private lookUp(index: number): Field {
    const field =
      index > STATIC_FIELDS.length ? this.kept[index - STATIC_FIELDS.length - 1] : STATIC_FIELDS[index - 1];
    if (field === undefined) {
      throw new ProtocolError('compression', `no header has the index ${index}`);
    }
    return field;
  }

  private resize(bytes: number): void {
    if (bytes > MAX_TABLE_BYTES) {
      throw new ProtocolError('compression', `the table of headers may have ${MAX_TABLE_BYTES} bytes`);
    }
    this.tableBytes = bytes;
    this.evict();
  }

  private evict(): void {
    for (
      let oldest = this.kept.at(-1);
      oldest && this.keptBytes > this.tableBytes;
      oldest = this.kept.at(-1)
    ) {
      this.keptBytes -= sizeOf(oldest);
      this.kept.pop();
    }
  }
}

function sizeOf({ name, value }: Field): number {
  return name.length + value.length + FIELD_OVERHEAD_BYTES;
}

class Block {
  private readonly bytes: Buffer;
  private at = 0;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  get isDone(): boolean {
    return this.at === this.bytes.length;
  }

  /** The next byte, which stays unread. */
  get next(): number {
    const byte = this.bytes[this.at];
    if (byte === undefined) {
      throw endsEarly();
    }
    return byte;
  }

  /** @param bits how many bits of its first byte the integer has */
  integer(bits: number): number {
    const most = (1 << bits) - 1;
    let value = this.take() & most;
    for (let shift = 0, hasMore = value === most; hasMore; shift += 7) {
      if (shift > MAX_INTEGER_SHIFT) {
        throw new ProtocolError('compression', 'a header has too long a number');
      }
      const byte = this.take();
      value += (byte & 0x7f) << shift;
      hasMore = byte >= 0x80;
    }
    return value;
  }

  text(): string {
    const isCoded = this.next >= HUFFMAN;
    const length = this.integer(7);
    const start = this.at;
    this.at += length;
    if (this.at > this.bytes.length) {
      throw endsEarly();
    }
    return isCoded
      ? decodeHuffman(this.bytes.subarray(start, this.at))
      : this.bytes.toString('latin1', start, this.at);
  }

  private take(): number {
    const byte = this.next;
    this.at += 1;
    return byte;
  }
}

function endsEarly(): ProtocolError {
  return new ProtocolError('compression', 'the headers end within a field');
}
