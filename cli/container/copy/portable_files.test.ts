import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { beforeEach, expect, it } from 'vitest';
import type { EntryType } from '../../../shared/formats/tar/entry.ts';
import { ARCHIVE_END, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import type { FileSystem } from './file_system.ts';
import { files as linux } from './linux_files.ts';
import { unpackLocal } from './local_files.ts';
import { files as portable } from './portable_files.ts';

let folder = '';
let skipped: string[] = [];
const onSkipped = (name: string) => skipped.push(name);
const shell = (script: string) => execFileSync('sh', ['-ec', script], { cwd: folder, encoding: 'utf8' });
const unpack = (files: FileSystem, archive: Iterable<Buffer>) =>
  unpackLocal(
    files,
    Readable.from(archive),
    { base: 'top', name: 'top', directory: join(folder, 'to') },
    onSkipped,
  );

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'skt-copy-'));
  skipped = [];
  mkdirSync(join(folder, 'to'));
  return () => rmSync(folder, { recursive: true, force: true });
});

it.each([
  ['packs', portable, linux],
  ['unpacks', linux, portable],
])('%s the same tree as the calls of Linux do', async (_verb, packer, writer) => {
  shell(`mkdir -p tüp/a/empty; cd tüp; echo one >a/ü; seq 200000 >big; ln big same; ln -s /nowhere link
    chmod 750 a; chmod 604 big; touch -h -d @1000000000 a/* * .`);
  await unpack(writer, packer.pack(join(folder, 'tüp'), 'top', onSkipped));
  const listing = (path: string) =>
    shell(`cd ${path}; find . -printf '%p %y %m %n %Ts %l\\n' | sort; cksum big a/ü`);
  expect(listing('to/top')).toBe(listing('tüp'));
});

it('names the FIFOs that it leaves out', async () => {
  shell('mkdir top; mkfifo top/pipe');
  await unpack(portable, portable.pack(join(folder, 'top'), 'top', onSkipped));
  await unpack(portable, linux.pack(join(folder, 'top'), 'top', onSkipped));
  expect(skipped).toEqual(['top/pipe', 'top/pipe']);
});

type Line = readonly [type: EntryType, name: string, link?: string];
const LINK_OUT: Line = ['symbolic-link', 'out', '../kept'];

it.each<[string, readonly Line[]]>([
  ['dots', [['file', '../kept/file']]],
  ['a link', [LINK_OUT, ['file', 'out/file']]],
  ['a folder over a link', [LINK_OUT, ['directory', 'out']]],
  ['a link over a folder', [['file', 'out/a'], LINK_OUT, ['file', 'out/file']]],
  ['a hard link', [LINK_OUT, ['hard-link', 'twin', 'out/file']]],
])('refuses an archive that leaves the folder by %s', async (_way, lines) => {
  shell('mkdir kept; echo mine >kept/file');
  const headers = lines.map(([type, name, link = '']) =>
    writeHeader(tarEntry({ type, name, linkName: Buffer.from(link) })),
  );
  await expect(unpack(portable, [...headers, ARCHIVE_END])).rejects.toThrow('cannot write');
  expect(readdirSync(join(folder, 'kept'))).toEqual(['file']);
  expect(readFileSync(join(folder, 'kept/file'), 'utf8')).toBe('mine\n');
});
