import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { type SpoolOptions, Spools } from './spools.ts';

const { signal } = new AbortController();

function bed(options: Partial<SpoolOptions> = {}) {
  const clock = new VirtualClock();
  const spools = new Spools({ clock }, { directory: '/dev/shm', freeMinBytes: 0, ...options });
  const transfers: AbortSignal[] = [];
  const read = (fails = false) =>
    spools.read(
      'layer',
      async function* (ending) {
        transfers.push(ending);
        yield Buffer.from('one ');
        if (fails) {
          throw new Error('cut');
        }
        yield Buffer.from('two');
      },
      signal,
    );
  return { clock, transfers, read };
}

describe('readers of a layer', () => {
  it('share one transfer for a while, and a slow one holds up nobody', async () => {
    const { clock, transfers, read } = bed();
    const slow = read();
    await slow.next();
    expect([await text(read()), await text(read()), transfers.length]).toEqual(['one two', 'one two', 1]);
    await clock.advance(60_000);
    expect([await text(slow), transfers[0]?.aborted]).toEqual(['two', true]);
    expect([await text(read()), transfers.length]).toEqual(['one two', 2]);
    await clock.advance(60_000);
  });

  it('all hear of a cut, and the next one starts anew', async () => {
    const { clock, read } = bed();
    const slow = read(true);
    await slow.next();
    await expect(text(read())).rejects.toThrow('cut');
    expect(await text(read())).toBe('one two');
    await expect(text(slow)).rejects.toThrow('cut');
    await clock.advance(60_000);
  });

  it('end the transfer when the last one leaves', async () => {
    const { transfers, read } = bed();
    const reader = read();
    await reader.next();
    await reader.return(undefined);
    expect(transfers[0]?.aborted).toBe(true);
  });

  it('get a transfer each when the disk is short', async () => {
    const { transfers, read } = bed({ freeMinBytes: Number.POSITIVE_INFINITY });
    expect([await text(read()), await text(read()), transfers.length]).toEqual(['one two', 'one two', 2]);
  });
});
