import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { ContainerInfo } from '../runtime/api.ts';
import { MountPlaces, writersAmong } from './writers.ts';

it.skipIf(process.getuid?.() !== 0)('a container writes a folder that its volume binds', async () => {
  const root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  const folder = join(root, 'srv', 'db');
  const volume = join(root, 'volume');
  for (const path of [folder, volume, join(root, 'other')]) {
    mkdirSync(path, { recursive: true });
  }
  onTestFinished(() => rmSync(root, { recursive: true }));
  execFileSync('mount', ['--bind', folder, volume]);
  onTestFinished(() => void execFileSync('umount', [volume]));
  const containers = ['volume', 'srv', 'other'].map(
    (id) => ({ id, mounts: [{ source: join(root, id), readOnly: false }] }) as unknown as ContainerInfo,
  );
  const writers = async (isVolume: boolean) =>
    (await writersAmong(containers, [{ path: folder, isVolume }])).map(({ id }) => id);
  expect([await writers(false), await writers(true)]).toEqual([['volume', 'srv'], ['volume']]);
});

it('the mounts of a container are looked up again after its restart, and after a minute', async () => {
  const clock = new VirtualClock();
  const places = new MountPlaces({ clock });
  let looks = 0;
  const ask = (startedAt: number) => {
    const container = {
      id: 'db',
      startedAt,
      get mounts() {
        looks += 1;
        return [{ source: '/not/there', readOnly: false }];
      },
    };
    return writersAmong([container as unknown as ContainerInfo], [{ path: '/not', isVolume: true }], places);
  };
  expect([(await ask(1)).length, (await ask(1)).length, looks]).toEqual([1, 1, 1]);
  await ask(2);
  expect(looks).toBe(2);
  await clock.advance(61_000);
  await ask(2);
  expect(looks).toBe(3);
});
