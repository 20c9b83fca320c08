// When an agent sends heartbeats, in virtual time and without jitter.
import { expect, it } from 'vitest';
import { seededRandom } from '../../shared/random.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { Beat } from './beat.ts';

type Step = number | 'sent' | 'heard' | { readonly periodMs: number };

it.each<[string, readonly Step[], readonly number[]]>([
  ['a quiet agent beats once in a period', [2_500], [1_000, 2_000]],
  ['an answered message stands for a heartbeat', [600, 'sent', 300, 'heard', 1_000], [1_600]],
  ['an unanswered message does not', [600, 'sent', 1_000], [1_000]],
  ['a word of the leader alone does not', [600, 'heard', 1_000], [1_000]],
  ['a late answer does not move the next heartbeat', [600, 'sent', 700, 'heard', 800], [1_000, 2_000]],
  ['a much shorter period counts at once', [100, { periodMs: 200 }, 250], [300]],
])('%s', async (_, steps, expected) => {
  const clock = new VirtualClock(0);
  const beats: number[] = [];
  const random = { ...seededRandom(1), next: () => 0.5 };
  const beat = new Beat({ clock, random, sendHeartbeat: () => beats.push(Math.round(clock.now())) });
  beat.setPeriod(1_000);
  for (const step of steps) {
    if (typeof step === 'number') {
      await clock.advance(step);
    } else if (typeof step === 'object') {
      beat.setPeriod(step.periodMs);
    } else {
      beat[step === 'sent' ? 'noteSent' : 'noteHeard']();
    }
  }
  beat.stop();
  expect(beats).toEqual(expected);
});
