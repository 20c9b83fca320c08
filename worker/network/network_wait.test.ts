// A task waits for its networks, but not for those that nobody sets up any more.
import { expect, it } from 'vitest';
import { settle, VirtualClock } from '../../test/support/virtual_clock.ts';
import { ChangeSignal } from './change_signal.ts';
import { waitForNetworks } from './network_wait.ts';

const LOOKS_MAX = 1_000;

/** Waits for a network that has nothing to do and never gets ready. Returns what becomes of the wait. */
function waitInVain(isStopped: () => boolean): { readonly clock: VirtualClock; readonly outcome: string[] } {
  const clock = new VirtualClock();
  const outcome: string[] = [];
  let looks = 0;
  const ready = async (): Promise<void> => {
    looks += 1;
    if (looks > LOOKS_MAX) {
      throw new Error('it polls without a pause, and lets nobody else run');
    }
  };
  const network = { view: undefined, canApply: true, isApplied: false, ready };
  waitForNetworks(
    {
      clock,
      isStopped,
      changes: new ChangeSignal({ clock }),
      encryption: { refuseClearText: () => undefined },
      network: () => network,
    },
    ['net'],
    new AbortController().signal,
  ).catch((error: { readonly code?: string }) => outcome.push(error.code ?? String(error)));
  return { clock, outcome };
}

it('a waiting task fails at once when the daemon stops', async () => {
  const { outcome } = waitInVain(() => true);
  await settle();
  expect(outcome).toEqual(['view-missing']);
});

it('a network that cannot be set up any more times out like any other', async () => {
  const { clock, outcome } = waitInVain(() => false);
  await clock.advance(9_900);
  expect(outcome).toEqual([]);
  await clock.advance(200);
  expect(outcome).toEqual(['view-missing']);
});
