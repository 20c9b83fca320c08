// Which failures of a join are tried again.
import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { SkeinError } from '../errors.ts';
import { whileBusy } from './busy_manager.ts';

type Failure = readonly [code: string, afterMs: number];

const FULL: Failure = ['too-many-requests', 10];

it.each<readonly [string, readonly Failure[], string]>([
  ['a busy CA is asked again', [FULL, FULL], 'joined'],
  ['a handshake that waited is repeated', [['tls-failed', 3_500]], 'joined'],
  ['a manager that was busy may also time out', [FULL, ['unreachable', 5_000], ['tls-failed', 1]], 'joined'],
  ['another program on the port fails at once', [['tls-failed', 1]], 'tls-failed'],
  ['a silent address fails at its first try', [['unreachable', 5_000]], 'unreachable'],
  ['a manager that stops is given up', [FULL, ['unreachable', 1]], 'unreachable'],
  ['a refused token is final', [FULL, ['token-refused', 2_000]], 'token-refused'],
  ['the tries have an end', Array(20).fill(FULL), 'too-many-requests'],
])('%s', async (_, failures, outcome) => {
  const clock = new VirtualClock();
  const left = [...failures];
  const result = whileBusy({ clock }, new AbortController().signal, async () => {
    const [code, afterMs = 0] = left.shift() ?? [];
    await clock.sleep(afterMs);
    if (code !== undefined) {
      throw new SkeinError('unavailable', code, code);
    }
    return 'joined';
  }).catch((error: SkeinError) => error.code);
  await clock.advance(300_000);
  expect(await result).toBe(outcome);
});
