import { execFileSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { decompressed } from './compression.ts';

/** Neither too regular nor larger than a few outputs. */
const plain = Buffer.from(Array.from({ length: 600_000 }, (_, index) => (index * index) >> 7));

function compress(program: string, bytes: Buffer): Buffer {
  return execFileSync(program, ['-c'], { input: bytes, maxBuffer: 2 * plain.length });
}

function* cut(bytes: Buffer, length: number): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += length) {
    yield bytes.subarray(at, at + length);
  }
}

const unpacked = (bytes: Buffer, length = 10_000) =>
  buffer(decompressed(Readable.from(cut(bytes, length)), 'the layer'));

describe.each(['gzip', 'xz', 'bzip2', 'zstd'])('%s', (program) => {
  it('is recognized and decompressed, also with several streams', async () => {
    const compressed = Buffer.concat([compress(program, plain), compress(program, Buffer.from('end'))]);
    expect((await unpacked(compressed)).equals(Buffer.concat([plain, Buffer.from('end')]))).toBe(true);
  });

  it('is recognized when it arrives a few bytes at a time', async () => {
    expect((await unpacked(compress(program, Buffer.from('small')), 3)).toString()).toBe('small');
  });

  it('is refused if it is incomplete or changed', async () => {
    const whole = compress(program, plain);
    const changed = Buffer.from(whole);
    changed.fill(0x55, 5000, 6000);
    for (const bytes of [whole.subarray(0, whole.length - 20), changed]) {
      await expect(unpacked(bytes)).rejects.toMatchObject({ code: 'image-damaged' });
    }
  });
});

it('an error of the source is passed on', async () => {
  async function* failing(): AsyncGenerator<Buffer> {
    yield compress('zstd', plain).subarray(0, 1000);
    throw new Error('the connection broke');
  }
  await expect(buffer(decompressed(failing(), 'the layer'))).rejects.toThrow('the connection broke');
});
