import { expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { AddressWatch } from './address_watch.ts';
import type { NodeState } from './state_file.ts';

it('a node follows a new address, but no second or link-local one', async () => {
  const clock = new VirtualClock();
  let addresses = ['192.0.2.1', '10.0.0.1'];
  let state: NodeState = {
    listenAddress: '0.0.0.0:2377',
    advertiseAddress: '192.0.2.1:2377',
    dataPathAddress: '192.0.2.1',
    interfaces: { '192.0.2.1': 'eth0' },
    managers: [],
  };
  new AddressWatch({
    clock,
    log: silentLogger,
    machine: () => ({ eth0: addresses.map((address) => ({ address, family: 'IPv4' })) }),
    state: () => state,
    onMove: async (moved) => {
      state = moved;
    },
  }).start();
  for (const [next, expected] of [
    ['169.254.3.3', '192.0.2.1'],
    ['192.0.2.7', '192.0.2.7'],
    ['192.0.2.1', '192.0.2.1'],
  ] as const) {
    addresses = ['10.0.0.1', next];
    await clock.advance(10_000);
    expect(state.dataPathAddress).toBe(expected);
  }
});
