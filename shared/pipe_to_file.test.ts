import { close, createReadStream, open, readdirSync, write } from 'node:fs';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { createGzip, gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { pipeToFile } from './pipe_to_file.ts';

let directory: string;
let path: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-pipe-'));
  path = join(directory, 'file');
});
afterEach(() => rm(directory, { recursive: true }));

it('writes through the transforms, with the given mode', async () => {
  await pipeToFile([Readable.from(['one', 'two']), createGzip()], path, { mode: 0o600 });
  expect(gunzipSync(await readFile(path)).toString()).toBe('onetwo');
  expect((await stat(path)).mode & 0o777).toBe(0o600);
});

it('a source that fails before the file is open is reported after the file is closed', async () => {
  const source = new PassThrough();
  const lateOpen = (...args: Parameters<typeof open>) => {
    source.once('close', () => setImmediate(() => setImmediate(() => open(...args))));
    source.destroy(new Error('broken off'));
  };
  const fs = { open: lateOpen, write, close };
  await expect(pipeToFile([source], path, { fs })).rejects.toThrow('broken off');
  expect(readdirSync(directory)).toEqual(['file']);
});

it('fails if the source or the directory is missing', async () => {
  const missing = join(directory, 'missing', 'file');
  await expect(pipeToFile([createReadStream(missing)], path, {})).rejects.toThrow('ENOENT');
  await expect(pipeToFile([Readable.from(['one'])], missing, {})).rejects.toThrow('ENOENT');
});

it('an abort ends the wait for a silent source', async () => {
  const ending = new AbortController();
  const writing = pipeToFile([new PassThrough()], path, { signal: ending.signal });
  ending.abort();
  await expect(writing).rejects.toThrow('aborted');
  await expect(pipeToFile([new PassThrough()], path, { signal: ending.signal })).rejects.toThrow('aborted');
});
