import { expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { seededRandom } from '../../shared/random.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { HostWatch } from './host_watch.ts';

const LOST = Number.POSITIVE_INFINITY;

/** Hosts 0, 1, … send a heartbeat each second unless they are dead. `roundTripMs` is for probes of host 0. */
async function watching(count: number, roundTripMs = () => 1) {
  const clock = new VirtualClock();
  const heardAt = Array.from({ length: count }, () => clock.monotonic());
  const scene = {
    clock,
    roundTripMs,
    dead: new Set<number>(),
    signs: new Set<string>(),
    stallMs: 0,
    sent: 0,
    open: 0,
  };
  const beat = () => {
    for (const host of [...heardAt.keys()].filter((one) => !scene.dead.has(one))) {
      heardAt[host] = clock.monotonic();
    }
    clock.after(1_000, beat);
  };
  beat();
  new HostWatch({
    clock,
    log: silentLogger,
    defer: (callback) => (scene.stallMs === 0 ? callback() : clock.after(scene.stallMs, callback)),
    sendProbe: (address, onResult) => {
      scene.sent += 1;
      scene.open += 1;
      const tripMs = address === '0' ? scene.roundTripMs() : 1;
      const isLost = tripMs === LOST || scene.dead.has(Number(address));
      const answer = isLost ? undefined : clock.after(tripMs, () => onResult('answered'));
      return {
        cancel: () => {
          scene.open -= 1;
          answer?.cancel();
        },
      };
    },
    targets: () =>
      heardAt.map((_, host) => ({
        nodeId: String(host),
        address: String(host),
        contact: () => ({ heardAt: heardAt[host] ?? 0, quietMs: 250, overdueMs: 1_500 }),
      })),
    onSign: (nodeId, sign) => sign !== 'none' && scene.signs.add(`${nodeId} ${sign}`),
  }).start();
  await clock.advance(5_100);
  return scene;
}

it('a dead host is silent first, and gone after more than a second', async () => {
  const { clock, dead, signs } = await watching(2);
  dead.add(0);
  await clock.advance(1_000);
  expect([...signs]).toEqual(['0 silent']);
  await clock.advance(500);
  expect([...signs]).toEqual(['0 silent', '0 gone']);
});

it.each([
  [1, 1],
  [2, 3],
  [4, 20],
  [20, 20],
])('when %i of %i hosts stop answering, heartbeats decide and the probes end', async (lost, count) => {
  const scene = await watching(count);
  scene.dead = new Set(Array.from({ length: lost }, (_, host) => host));
  await scene.clock.advance(6_000);
  expect([...scene.signs].join()).not.toContain('gone');
  expect(scene.open).toBeLessThanOrEqual(count - lost);
});

it.each<[string, (chance: number) => number]>([
  ['loses a tenth', (chance) => (chance < 0.1 ? LOST : 1)],
  ['loses half', (chance) => (chance < 0.5 ? LOST : 1)],
  ['is slow', () => 400],
  ['jitters', (chance) => 900 * chance ** 3],
  ['drops all probes', () => LOST],
])('a path that %s gives no sign, and costs no task when that begins suddenly', async (_, trip) => {
  const random = seededRandom(1);
  const always = await watching(2, () => trip(random.next()));
  await always.clock.advance(120_000);
  expect([...always.signs]).toEqual([]);
  const sudden = await watching(2);
  sudden.roundTripMs = always.roundTripMs;
  await sudden.clock.advance(10_000);
  expect([...sudden.signs]).not.toContain('0 gone');
});

it('a firewall sees few probes', async () => {
  const scene = await watching(1, () => LOST);
  await scene.clock.advance(120_000);
  expect(scene.sent).toBeLessThan(12);
});

it('a stalled prober does not count its stall as silence', async () => {
  const scene = await watching(2);
  scene.dead.add(0);
  scene.stallMs = 2_000;
  await scene.clock.advance(8_000);
  expect([...scene.signs]).toEqual([]);
});

it('a host that was silent and came back is left to heartbeats', async () => {
  const { clock, dead, signs } = await watching(2);
  dead.add(0);
  await clock.advance(700);
  dead.clear();
  await clock.advance(30_000);
  expect(signs.delete('0 silent')).toBe(true);
  dead.add(0);
  await clock.advance(3_000);
  expect([...signs]).toEqual([]);
});
