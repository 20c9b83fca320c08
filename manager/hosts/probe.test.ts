import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { hostLives, sendProbe } from './probe.ts';

it('a host that refuses a connection is up, a silent one is down', async () => {
  // Nobody listens on 2377 of this loopback address.
  expect(await hostLives(systemClock, '127.77.1.3')).toBe(true);
  // No host can have the broadcast address.
  expect(await hostLives(systemClock, '255.255.255.255')).toBe(false);
  expect(await hostLives(systemClock, '')).toBe(false);
});

it('reads an answer that came while this process was blocked', async () => {
  const answer = hostLives(systemClock, '127.77.1.3');
  const end = performance.now() + 1_500;
  while (performance.now() < end) {
    // Blocks the event loop.
  }
  expect(await answer).toBe(true);
});

it.each([
  ['127.77.1.3', 'answered'],
  ['127.77.1.3:2377', 'answered'],
  ['[::ffff:127.77.1.3]:2377', 'answered'],
  ['127.77.1.3:99999', 'unsent'],
  ['localhost:2377', 'unsent'],
  ['', 'unsent'],
])('a probe of "%s" is %s', async (address, result) => {
  const probed = new Promise((resolve) => onTestFinished(sendProbe(address, resolve).cancel));
  expect(await probed).toBe(result);
});
