import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger as log } from '../../../shared/log.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { NarrowPaths } from './narrow_paths.ts';
import type { PathResult } from './path_size.ts';
import { type Tunnel, TunnelWatch } from './tunnel_watch.ts';

function setUp(count: number, result: PathResult) {
  const directory = mkdtempSync(join(tmpdir(), 'skt-paths-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const clock = new VirtualClock();
  const world = { result, hasLeader: true, tested: [] as number[] };
  const tunnels = new Map<string, Tunnel>();
  for (let index = 0; index < count; index += 1) {
    const test = async () => {
      world.tested.push(index);
      return world.result;
    };
    tunnels.set(`h${index}`, { test, cause: () => 'closed' });
  }
  const openPaths = () =>
    new NarrowPaths({ clock, log, onChange: () => undefined }, { recordPath: join(directory, 'paths') });
  const watch = new TunnelWatch({
    clock,
    log,
    paths: openPaths(),
    tunnels: () => tunnels,
    isCurrent: () => world.hasLeader,
  });
  watch.wake();
  return { clock, world, tunnels, watch, openPaths };
}

it.each([8, 400])('each of %i tunnels is tested, with the same number of tests in all', async (count) => {
  const { clock, world } = setUp(count, { kind: 'whole' });
  await clock.advance(2_000_000);
  expect([new Set(world.tested).size, world.tested.length]).toEqual([count, 800]);
});

it('lasting silence is a fault until the tunnel answers', async () => {
  const { clock, world, watch } = setUp(1, { kind: 'silent' });
  await clock.advance(29_000);
  expect(watch.faults).toEqual([]);
  await clock.advance(11_000);
  expect(watch.faults).toEqual(['closed']);
  world.result = { kind: 'whole' };
  await clock.advance(10_000);
  expect(watch.faults).toEqual([]);
});

it('silence is no fault without a leader, nor when the node has left the views', async () => {
  const { clock, world, watch, tunnels } = setUp(1, { kind: 'silent' });
  world.hasLeader = false;
  await clock.advance(100_000);
  world.hasLeader = true;
  await clock.advance(20_000);
  expect(watch.faults).toEqual([]);
  tunnels.clear();
  await clock.advance(100_000);
  expect(watch.faults).toEqual([]);
  watch.stop();
  expect(clock.timers).toBe(0);
});

it('a narrow path outlasts a restart here and a reboot there, but not its node', async () => {
  const { clock, tunnels, openPaths } = setUp(1, { kind: 'narrow', mtu: 1400 });
  await clock.advance(2_000);
  tunnels.clear();
  await clock.advance(300_000);
  expect(openPaths().mtu).toBe(1400);
  await clock.advance(400_000);
  expect(openPaths().mtu).toBe(Number.POSITIVE_INFINITY);
});
