import { expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import type { NodeVolume } from '../../shared/model/volumes/node_volumes.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { VolumeTeller } from './volume_teller.ts';

it('tells all volumes at the registration, and gathered changes during a session', async () => {
  const clock = new VirtualClock();
  const volumes = new Map<string, number>([['a', 1]]);
  let changed = (_isUrgent?: boolean): void => undefined;
  const source = {
    findPath: async (path: string) => ({ path, exists: false, dataId: '' }),
    dataVolumes: async (): Promise<readonly NodeVolume[]> =>
      [...volumes].map(([name, usedAt]) => ({ name, createdAt: 0, usedAt })),
    onChange: (listener: () => void) => {
      changed = listener;
      return () => undefined;
    },
  };
  const said: string[] = [];
  const teller = new VolumeTeller({ clock, log: silentLogger, volumes: source });
  teller.start();
  expect((await teller.all())?.volumes.map(({ name }) => name)).toEqual(['a']);

  volumes.set('b', 1);
  changed();
  await clock.advance(10_000);
  expect(said).toEqual([]);

  teller.opened((message) => {
    if (message.kind === 'volumes') {
      said.push(`+${message.volumes.map(({ name }) => name).join()} -${message.removed.join()}`);
    }
  });
  await clock.advance(1_000);
  for (const name of ['c', 'a']) {
    volumes.set(name, 2);
    changed();
  }
  volumes.delete('b');
  changed();
  await clock.advance(1_000);
  await clock.advance(10_000);
  expect(said).toEqual(['+b -', '+a,c -b']);

  // A new volume does not wait for the gathering that a use has begun, and further ones do not delay it.
  changed();
  for (const name of ['d', 'e']) {
    volumes.set(name, 3);
    changed(true);
    await clock.advance(50);
  }
  expect(said.slice(2)).toEqual(['+d,e -']);
  teller.stop();
});
