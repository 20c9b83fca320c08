import { expect, it } from 'vitest';
import type { UnderlayLink } from '../host/underlay_link.ts';
import { viewOf } from '../test/views.ts';
import { CarriedView } from './carried_view.ts';

it.each([
  ['a plain tunnel takes any source address', {}, true],
  ['an encrypted tunnel keeps the address that its policies name', { encrypted: '' }, false],
])('behind NAT, %s', (_, driverOptions, isUnbound) => {
  const underlay: Partial<UnderlayLink> = { find: () => ({ mtu: 1500, place: 'foreign' }) };
  const carried = new CarriedView({
    underlay: underlay as UnderlayLink,
    kernelHasIpv6: true,
    hasRoute: () => true,
  });
  carried.setIdentity({ nodeId: 'h1', overlayIndex: 1, vtepAddress: '192.0.2.1', dataPathPort: 4789 });
  carried.setView(viewOf([], 'net', '10.9.0.0/24', [], { vni: 4107, driverOptions }));
  carried.measure(Number.POSITIVE_INFINITY);
  expect(carried.tunnel.isUnbound).toBe(isUnbound);
});
