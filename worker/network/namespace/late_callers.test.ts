// When the unanswered connections of draining endpoints are forgotten. ../test/shut.test.ts shows it on a real kernel.
import { expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { LateCallers } from './late_callers.ts';

function lateCallers(searchMs = 0) {
  const clock = new VirtualClock();
  const searches: string[] = [];
  const forget = (addresses: ReadonlySet<string>): Promise<void> => {
    searches.push([...addresses].join());
    return addresses.has('broken') ? Promise.reject(new Error('no memory')) : clock.sleep(searchMs);
  };
  const late = new LateCallers({ clock, log: silentLogger, forget });
  const note = (draining: string[], serving: string[] = [], gone: string[] = []): void =>
    late.note({ gone, balanced: new Set([...draining, ...serving]), draining: new Set(draining) });
  const apply: typeof note = (...step) => {
    note(...step);
    late.follow();
  };
  return { clock, late, searches, note, apply };
}

it('searches once for a draining endpoint, when connections on their way have had their answers', async () => {
  const { clock, searches, apply } = lateCallers();
  apply(['a'], ['b']);
  await clock.advance(399);
  expect(searches).toEqual([]);
  apply(['a'], ['b', 'c']);
  await clock.advance(1);
  expect(searches).toEqual(['a']);
  apply(['a'], ['b']);
  await clock.advance(5_000);
  expect([searches, clock.timers]).toEqual([['a'], 0]);
});

it('does not search for an endpoint that is gone or serves again', async () => {
  const { clock, searches, apply } = lateCallers();
  apply(['a', 'b']);
  apply([], ['b'], ['a']);
  await clock.advance(5_000);
  expect(searches).toEqual([]);
});

it("counts from the change of the kernel's table", async () => {
  const { clock, late, searches, note, apply } = lateCallers();
  apply(['a']);
  note(['a', 'b']);
  await clock.advance(1_000);
  late.follow();
  await clock.advance(399);
  expect(searches).toEqual(['a']);
  await clock.advance(401);
  expect(searches).toEqual(['a', 'b']);
});

it('makes one search for all endpoints that began to drain during a slow one', async () => {
  const { clock, searches, apply } = lateCallers(2_000);
  for (const address of ['a', 'b', 'c', 'd']) {
    apply([address]);
    await clock.advance(500);
  }
  await clock.advance(5_000);
  expect(searches).toEqual(['a', 'b,c,d']);
});

it('goes on after a failed search', async () => {
  const { clock, searches, apply } = lateCallers();
  for (const address of ['broken', 'a']) {
    apply([address]);
    await clock.advance(1_000);
  }
  expect(searches).toEqual(['broken', 'a']);
});

it('leaves no timer when it stops', async () => {
  const { clock, late, apply } = lateCallers();
  apply(['a']);
  await late.stop();
  expect(clock.timers).toBe(0);
});
