import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { receive, type Shipment, shippedState } from './receive.ts';

type Files = Readonly<Record<string, string>>;
let top: string;
let data: string;

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'skt-shipped-'));
  data = join(top, '_data');
  mkdirSync(data);
  return () => rmSync(top, { recursive: true });
});

function write(folder: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

function read(folder = data): Files {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    statSync(join(folder, name)).isFile(),
  );
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

function ship(files: Files, manner: Shipment['manner'] = 'merge', more: Partial<Shipment> = {}) {
  const unpack = async (folder: string) => write(join(folder, 'files'), files);
  return receive(
    data,
    { name: JSON.stringify(files), manner, unpack, ...more },
    new Date(0),
    new AbortController().signal,
  );
}

it("follows the user's changes, keeps the application's, and sets aside what it replaces", async () => {
  await ship({ ä: '1', both: '1', 'old/gone': '1', 'old/edited': '1', 'kind/x': '1' });
  write(data, { both: 'app', 'old/edited': 'app', taken: 'app' });
  const kept = await ship({ ä: '2', both: '2', taken: '2', kind: '2' });
  expect(read()).toEqual({ ä: '2', both: 'app', taken: 'app', kind: '2', 'old/edited': 'app' });
  expect(kept.toSorted()).toEqual(['both', 'old', 'old/edited', 'taken']);
  expect(read(join(top, 'replaced'))).toEqual({ ä: '1', 'old%2Fgone': '1', 'kind%2Fx': '1' });
});

it('fills a volume whose files are on another file system, as those of a mirror are', async () => {
  const disk = mkdtempSync('/dev/shm/skt-shipped-');
  onTestFinished(() => rmSync(disk, { recursive: true }));
  const source = join(disk, '_data');
  mkdirSync(source);
  rmSync(data, { recursive: true });
  symlinkSync(source, data);
  for (const text of ['1', '2']) {
    const unpack = async (folder: string) => write(join(folder, 'files'), { seed: text });
    const { signal } = new AbortController();
    await receive(data, { name: text, manner: 'merge', unpack }, new Date(0), signal, source);
  }
  expect([read(source), read(join(disk, 'replaced'))]).toEqual([{ seed: '2' }, { seed: '1' }]);
});

it('never mixes two copies of a database', async () => {
  const first = { 'pg/PG_VERSION': '1', 'pg/base/1': '1', 'a.db': '1' };
  await ship(first);
  await ship({ 'pg/base/1': '2', 'pg/base/2': '2', 'a.db': '2', 'a.db-wal': '2', code: '2' });
  expect(read()).toEqual({ ...first, code: '2' });
});

it('fills only an empty volume with data', async () => {
  write(data, { row: 'app' });
  await ship({ seed: '1' }, 'once');
  rmSync(join(data, 'row'));
  await ship({ seed: '2' }, 'once');
  await ship({ seed: '3', more: '3' }, 'once');
  expect(read()).toEqual({ seed: '2' });
});

it('follows no link out of the volume', async () => {
  await ship({ 'a/x': '1' });
  write(top, { 'outside/x': '1' });
  rmSync(join(data, 'a'), { recursive: true });
  symlinkSync(join(top, 'outside'), join(data, 'a'));
  await ship({ 'a/x': '2', 'a/y': '2' });
  expect(read(join(top, 'outside'))).toEqual({ x: '1' });
});

const UPLOADS = { 'up/a': '1', 'up/b': '1', 'up/c': '1' };

it('removes many files only with leave, and still updates the others', async () => {
  await ship({ ...UPLOADS, code: '1' });
  await ship({ code: '2' });
  expect(read()).toEqual({ ...UPLOADS, code: '2' });
  await ship({ code: '3' }, 'merge', { mayRemoveMany: true });
  expect(read()).toEqual({ code: '3' });
});

it('removes the files of an earlier build, unless a container has written them', async () => {
  await ship({ 'a.1.js': '1', 'b.1.js': '1', 'c.1.js': '1' });
  write(data, { 'c.1.js': 'app', 'own.js': 'app' });
  await ship({ 'a.2.js': '2', 'b.2.js': '2', 'c.2.js': '2' });
  expect(Object.keys(read()).sort()).toEqual(['a.2.js', 'b.2.js', 'c.1.js', 'c.2.js', 'own.js']);
});

it('keeps a whole subfolder that a version lacks, however many files stay', async () => {
  const code = { a: '1', b: '1', c: '1', d: '1', 'up/.gitkeep': '' };
  await ship({ ...UPLOADS, ...code });
  await ship(code);
  expect(read()).toEqual({ ...UPLOADS, ...code });
});

it('fills a data path only the first time', async () => {
  const more = { dataPaths: ['up'], mayRemoveMany: true };
  await ship({ ...UPLOADS, upper: '1' }, 'merge', more);
  await ship({ 'up/a': '2', 'up/new': '2', upper: '2' }, 'merge', more);
  expect(read()).toEqual({ ...UPLOADS, upper: '2' });
});

it('tells which shipped files the next archive may touch', async () => {
  await ship({ ...UPLOADS, 'a.db': '1' });
  write(data, { 'up/a': 'app', new: 'app' });
  rmSync(join(data, 'up/b'));
  expect(await shippedState(data, new AbortController().signal)).toMatchObject({
    Total: 4,
    Files: [['up/c', expect.any(String)]],
  });
});
