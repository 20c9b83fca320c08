// Header blocks, read and written. `local_connection.test.ts` compares them with Node's HTTP/2.
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { MAX_HEADER_BYTES } from '../limits.ts';
import { headerBlock } from './header_block.ts';
import { HeaderReader } from './header_reader.ts';

const hex = (text: string) => Buffer.from(text, 'hex');

it('reads the three requests of RFC 7541, C.4', () => {
  const reader = new HeaderReader();
  const first = { ':method': 'GET', ':scheme': 'http', ':path': '/', ':authority': 'www.example.com' };
  expect(reader.read(hex('828684418cf1e3c2e5f23a6ba0ab90f4ff'))).toEqual(first);
  expect(reader.read(hex('828684be5886a8eb10649cbf'))).toEqual({ ...first, 'cache-control': 'no-cache' });
  expect(reader.read(hex('828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf'))).toEqual({
    ...first,
    ...{ ':scheme': 'https', ':path': '/index.html', 'custom-key': 'custom-value' },
  });
});

it('reads what `headerBlock` writes', () => {
  const value = fc.nat(600).map((length) => 'v'.repeat(length));
  fc.assert(
    fc.property(fc.dictionary(fc.stringMatching(/^[a-z-]{1,20}$/), value, { maxKeys: 8 }), (headers) => {
      expect(new HeaderReader().read(headerBlock(headers))).toEqual(headers);
    }),
    { seed: 1 },
  );
});

it('a smaller table loses its oldest fields', () => {
  const reader = new HeaderReader();
  // a: 1 and b: 2 are kept. Then the table gets 34 bytes, which hold one of them.
  reader.read(hex('40016101314001620132'));
  expect(reader.read(hex('bebf'))).toEqual({ a: '1', b: '2' });
  expect(reader.read(hex('3f03be'))).toEqual({ b: '2' });
  expect(() => reader.read(hex('bf'))).toThrow('no header has the index 63');
});

it.each([
  ['80', 'no header has the index 0'],
  ['ff', 'end within a field'],
  ['040561', 'end within a field'],
  ['ffffffffffff', 'too long a number'],
  ['8220', 'before the fields'],
  ['3fe21f', 'may have 4096 bytes'],
  ['048100', 'padded with at most seven ones'],
  ['0481ff', 'padded with at most seven ones'],
  ['0484ffffffff', 'the end symbol'],
])('refuses %s: %s', (block, message) => {
  expect(() => new HeaderReader().read(hex(block))).toThrow(message);
});

it('a short block that repeats a field counts with its whole size', () => {
  const block = Buffer.alloc(MAX_HEADER_BYTES / 32, 0x82);
  expect(() => new HeaderReader().read(block)).toThrow(`may have ${MAX_HEADER_BYTES} bytes`);
});
