// The folders of a mirrored disk, on a plain directory and with the node's real volumes.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { systemRandom } from '../../../shared/random.ts';
import { LocalVolumes } from '../local_volumes.ts';
import { DiskFolders } from './disk_folders.ts';
import { type Run, runner } from './programs.ts';

const NEVER = new AbortController().signal;
const NEW = { name: 'rows', labels: { tier: 'db' }, createdAt: 5 };

let root: string;
let volumes: LocalVolumes;
let folders: DiskFolders;
let run: Run;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skt-folders-'));
  volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root });
  run = runner(systemClock, 60_000);
  const top = join(root, 'disk');
  await mkdir(top);
  folders = new DiskFolders({ random: systemRandom, volumes, run: (...call) => run(...call) }, { top });
  await folders.fill(NEW, undefined, NEVER);
});
afterEach(() => rm(root, { recursive: true, force: true }));

const write = async (text: string) => writeFile(join(await folders.use('rows'), 'table'), text);
const giveUpInTurn = () => volumes.rewrite('rows', () => folders.giveUp('rows').then(() => undefined));
const makePlain = () => volumes.create({ name: 'rows', driver: '', labels: {}, options: {} });

async function setAside(): Promise<readonly string[]> {
  const aside = (await volumes.list()).filter(({ name }) => name.startsWith('rows.before-'));
  return Promise.all(aside.map(({ mountpoint }) => readFile(join(mountpoint, 'table'), 'utf8')));
}

it('sets a folder aside whose volume the node does not know', async () => {
  await write('orders');
  await folders.fill(NEW, undefined, NEVER);
  expect(await setAside()).toEqual(['orders']);
  expect(await volumes.list()).toMatchObject([{ labels: NEW.labels, isWritten: true }]);
});

it('sets a folder aside whose name a plain volume with other files has', async () => {
  await write('orders');
  await makePlain();
  await giveUpInTurn();
  expect(await setAside()).toEqual(['orders']);
  expect(folders.names).toEqual([]);
});

it('deletes a folder whose files a plain volume has taken', async () => {
  await write('orders');
  await makePlain();
  await folders.markSpare('rows');
  await giveUpInTurn();
  expect(await setAside()).toEqual([]);
  expect(folders.names).toEqual([]);
});

it('sets that folder aside if the plain volume is gone', async () => {
  await write('orders');
  await folders.markSpare('rows');
  await folders.giveUp('rows');
  expect(await setAside()).toEqual(['orders']);
});

it('sets that folder aside if containers have seen it again', async () => {
  await makePlain();
  await folders.markSpare('rows');
  await write('later orders');
  await folders.giveUp('rows');
  expect(await setAside()).toEqual(['later orders']);
});

it('makes no volume of an empty folder', async () => {
  await folders.use('rows');
  await folders.giveUp('rows');
  expect(await volumes.list()).toEqual([]);
});

it('keeps a folder that it cannot set aside', async () => {
  await write('orders');
  run = () => Promise.reject(new Error('no space left on device'));
  await expect(folders.fill(NEW, undefined, NEVER)).rejects.toThrow('no space left');
  expect(await readFile(join(await folders.use('rows'), 'table'), 'utf8')).toBe('orders');
  expect(await volumes.list()).toEqual([]);
});
