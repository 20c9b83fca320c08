import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { containerSpec, task, taskSpec } from '../../test/support/objects.ts';
import { DatabaseWatch, lookAt } from './databases.ts';

async function folderWith(files: readonly string[]): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'skt-databases-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const file of files) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), '');
  }
  return folder;
}

it.each([
  [['PG_VERSION', 'base/1'], true],
  [['18/docker/PG_VERSION', '.bash_history', 'lost+found/x'], true],
  [['data/ibdata1', 'conf/my.cnf'], true],
  [['index.php', 'db/PG_VERSION'], false],
  [['a/b/c/PG_VERSION'], false],
  [['app.sqlite'], false],
  [['lost+found/x'], undefined],
])('the files %j are a database: %s', async (files, expected) => {
  expect((await lookAt(await folderWith(files))).isDatabase).toBe(expected);
});

it('follows no link out of the data', async () => {
  const folder = await folderWith([]);
  await symlink(await folderWith(['PG_VERSION']), join(folder, 'data'));
  expect((await lookAt(folder)).isDatabase).toBe(false);
});

it('tells when a task makes a database of its data', async () => {
  const folder = await folderWith(['notes']);
  const mounts = [{ type: 'volume', source: 'data', target: '/d', readOnly: false } as const];
  const writer = task({ id: 't', spec: taskSpec({ container: containerSpec({ mounts }) }) });
  const told = { name: 'data', createdAt: 0, usedAt: 0 };
  const volume = { ...told, driver: 'local', mountpoint: folder, labels: {}, options: {} } as const;
  const seen: unknown[] = [];
  const report = () => watch.describe([told], [volume], [writer])[0]?.isDatabase;
  const watch: DatabaseWatch = new DatabaseWatch({ clock: systemClock, onChange: () => seen.push(report()) });
  onTestFinished(() => watch.stop());
  expect(report()).toBeUndefined();
  await expect.poll(() => seen, { timeout: 20_000 }).toEqual([false]);
  await writeFile(join(folder, 'PG_VERSION'), '');
  await expect.poll(() => seen, { timeout: 20_000 }).toEqual([false, true]);
});
