import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { task, taskSpec } from '../../test/support/objects.ts';
import { refuseSecondServer } from './same_files.ts';

function server(id: string, source: string, image = 'postgres:15', labels = {}) {
  const mounts = [{ type: 'bind', source, target: '/data', readOnly: false }] as const;
  const made = task({
    id,
    serviceName: id,
    spec: taskSpec({ container: { ...taskSpec().container, image, mounts, labels } }),
  });
  return { ...made, status: { ...made.status, state: 'running' } } as const;
}

it('a second server does not start on a database that it reaches through a link', async () => {
  // Folders below /tmp are no data.
  const root = mkdtempSync('/var/tmp/skt-same-');
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, 'db');
  const link = join(root, 'link');
  mkdirSync(folder);
  symlinkSync(folder, link);
  const start = (second: ReturnType<typeof server>) =>
    refuseSecondServer({ find: async () => undefined }, second, [server('first', folder), second]);

  writeFileSync(join(folder, 'upload'), '');
  await expect(start(server('second', link))).resolves.toBeUndefined();
  writeFileSync(join(folder, 'PG_VERSION'), '15');
  await expect(start(server('second', link, 'postgres:16'))).rejects.toThrow('the database that first has');
  await expect(start(server('tool', link, 'restic:1'))).resolves.toBeUndefined();
  await expect(
    start(server('meant', link, 'postgres:15', { 'skein.shared-writes': 'true' })),
  ).resolves.toBeUndefined();
});
