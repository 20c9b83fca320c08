// An image for the bench of pulls: many files of mixed sizes, half of them hard to compress, the same bytes every time.
import { type Cipheriv, createCipheriv } from 'node:crypto';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { seededRandom } from '../../shared/random.ts';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../shared/formats/tar/writer.ts';
import { digestOf, type PackedLayer } from './registry.ts';

/** As in images of Debian and Node: most files are small, and the few large ones hold most bytes. */
const FILE_SIZES = [500, 2_000, 6_000, 20_000, 80_000, 400_000];
/** Text of so few letters shrinks to half. */
const LETTERS = Buffer.from('etaoin shrdlu\n.,');

const zip = promisify(gzip);

/** @param megabytes of files, before compression */
export async function makeLayer(
  number: number,
  megabytes: number,
): Promise<PackedLayer & { readonly plain: Buffer }> {
  const random = seededRandom(number);
  const bytes = createCipheriv('aes-128-ctr', Buffer.alloc(16, number), Buffer.alloc(16));
  const parts: Buffer[] = [];
  for (let left = megabytes * 1_000_000, file = 0; left > 0; file += 1) {
    const size = Math.min(left, FILE_SIZES[Math.floor(random.next() * FILE_SIZES.length)] ?? 0);
    const name = `usr/lib/part${number}/${file % 40}/file${file}`;
    const data = content(bytes, size, file % 2 === 0);
    parts.push(writeHeader(tarEntry({ type: 'file', name, size })), data, padding(size));
    left -= size;
  }
  const plain = Buffer.concat([...parts, ARCHIVE_END]);
  return { plain, diffId: digestOf(plain), zipped: await zip(plain) };
}

function content(bytes: Cipheriv, size: number, isText: boolean): Buffer {
  const raw = bytes.update(Buffer.alloc(size));
  for (let at = 0; isText && at < size; at += 1) {
    raw[at] = LETTERS[(raw[at] ?? 0) & 15] ?? 0;
  }
  return raw;
}

export function tarOf(files: readonly (readonly [string, Buffer])[]): Buffer {
  const parts = files.flatMap(([name, data]) => [
    writeHeader(tarEntry({ type: 'file', name, size: data.length })),
    data,
    padding(data.length),
  ]);
  return Buffer.concat([...parts, ARCHIVE_END]);
}
