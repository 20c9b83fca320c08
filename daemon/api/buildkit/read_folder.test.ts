import { constants } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { codecOf, type Sent } from '../../../shared/wire/buildkit.ts';
import type { ListedFile } from '../../../worker/build/api.ts';
import { readGoMode, writeGoMode } from './file_modes.ts';
import { FolderReader } from './read_folder.ts';

const LARGE = 2_000_000;
const END: Sent<'Packet'> = { type: 'STAT' };

const file = (path: string, more: Sent<'File'> = {}): Sent<'Packet'> => ({
  file: { path: Buffer.from(path), ...more },
});
const folder = (path: string) => file(path, { mode: writeGoMode(constants.S_IFDIR) });
const data = (id: number, text = ''): Sent<'Packet'> => ({ type: 'DATA', id, data: Buffer.from(text) });

/** What the archive has, if a client sends these packets. */
async function read(packets: readonly Sent<'Packet'>[]): Promise<Record<string, string>> {
  const { serialize, deserialize } = codecOf('Packet');
  const waiting = packets.map((packet) => deserialize(serialize(packet)));
  const nothing = async () => undefined;
  const reader = new FolderReader(
    { next: async () => waiting.shift(), post: nothing, send: nothing, finish: nothing },
    {},
  );
  const listed: ListedFile[] = [];
  await reader.list((one) => listed.push(one));
  const texts: Record<string, string> = {};
  let name = '';
  const tar = new TarReader({
    entry(entry) {
      name = String(entry.name);
      texts[name] = '';
    },
    data(bytes) {
      texts[name] += String(bytes);
    },
    end: () => undefined,
  });
  for await (const chunk of reader.archive(listed)) {
    tar.write(chunk);
  }
  tar.finish();
  return texts;
}

it('files are whole, however the client mixes their data', async () => {
  const piece = fc.tuple(fc.nat(2), fc.string({ minLength: 1 }));
  await fc.assert(
    fc.property(fc.array(piece), async (pieces) => {
      const texts = [0, 1, 2].map((id) => pieces.flatMap(([of, text]) => (of === id ? text : [])).join(''));
      const packets = [
        ...texts.map((text, id) => file(String(id), { size: text.length })),
        END,
        ...pieces.map(([id, text]) => data(id, text)),
        ...texts.flatMap((text, id) => (text === '' ? [] : data(id))),
      ];
      expect(Object.values(await read(packets))).toEqual(texts);
    }),
    { seed: 1 },
  );
});

it('a large file that grows keeps its listed size', async () => {
  const { log } = await read([
    file('log', { size: LARGE }),
    END,
    data(0, 'x'.repeat(LARGE + 1)),
    data(0, 'y'),
    data(0),
  ]);
  expect(log).toHaveLength(LARGE);
});

it.each([
  ['a path above the folder', [folder('..')]],
  ['an absolute path', [file('/a')]],
  [
    'a path behind a link',
    [file('a', { mode: writeGoMode(constants.S_IFLNK), link: Buffer.from('/') }), file('a/b')],
  ],
  ['a path twice', [folder('a'), file('a')]],
  ['a zero byte', [file('a\0')]],
  ['a path that is too long', [file('a'.repeat(5000))]],
  ['a hard link to another place', [file('a', { link: Buffer.from('../b') })]],
  ['a negative size', [file('a', { size: -1 })]],
])('a list is refused with %s', async (_name, packets) => {
  await expect(read([...packets, END])).rejects.toThrow('which no folder can have');
});

it.each([1, LARGE])('a file of %i bytes that does not come whole fails the transfer', async (size) => {
  const list = [file('a', { size }), END];
  await expect(read([...list, data(0)])).rejects.toThrow('it cannot read a');
  await expect(read([...list, data(0, 'x')])).rejects.toThrow('it sent nothing in place of DATA');
  await expect(read([...list, data(1, 'x')])).rejects.toThrow('nobody asked for');
  await expect(read([...list, { type: 'ERROR', data: Buffer.from('why') }])).rejects.toThrow('failed: why');
});

it("Go's modes keep all permissions", async () => {
  await fc.assert(
    fc.property(fc.nat(0o7777), (mode) => {
      expect(readGoMode(writeGoMode(constants.S_IFCHR | mode))).toEqual({ type: 'character-device', mode });
    }),
    { seed: 1 },
  );
});
