import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import type { LocalVolume } from './api.ts';
import { FileWatch } from './file_watch.ts';

it('a report opens a volume with files again only after its use, or after a minute', async () => {
  const clock = new VirtualClock();
  const opened: string[] = [];
  const hasEntries = async (path: string) => opened.push(path) > 0 && path !== 'empty';
  const watch = new FileWatch({ clock, hasEntries, onChange: () => undefined });
  const volumes = ['full', 'empty'].map((name) => ({ name, mountpoint: name }) as LocalVolume);
  const openedBy = async (usedAt: number) => {
    const report = ['full', 'empty', '/bound'].map((name) => ({ name, createdAt: 0, usedAt }));
    watch.describe(report, volumes, []);
    await clock.advance(1);
    return opened.splice(0).join();
  };
  expect(await openedBy(1)).toBe('full,empty,/bound');
  expect(await openedBy(1)).toBe('empty,/bound');
  expect(await openedBy(2)).toBe('full,empty,/bound');
  await clock.advance(60_000);
  expect(await openedBy(2)).toBe('full,empty,/bound');
});
