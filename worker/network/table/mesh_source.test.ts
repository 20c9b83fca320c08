import { describe, expect, it } from 'vitest';
import type { DesiredBalance } from '../desired/balance.ts';
import { meshSourceRules } from './mesh_source.ts';

function balance(subnets: readonly string[], peers = 1): DesiredBalance {
  return {
    vips: [],
    ports: [],
    hairpin: undefined,
    hairpin6: undefined,
    outbound6: undefined,
    outbound: { source: '198.18.0.1', subnets },
    limited: { links: [], connections: 0, shut: [] },
    peers: Array.from({ length: peers }, (_, index) => ({ mac: `02:73:6b:00:00:0${index}`, mark: index })),
  };
}

describe('the source addresses of the mesh between nodes', () => {
  it('change on the way into the tunnel, and back where the tunnel ends', () => {
    expect(meshSourceRules(balance(['10.0.0.0/24']))).toEqual([
      'oifname "vxlan0" ct mark 0x00000000 ip saddr != { 10.0.0.0/24, 10.1.165.0/24, 169.254.0.0/16, 169.255.0.0/16 } snat ip to ip saddr ^ 0.1.165.0',
      'oifname != "vxlan0" ct mark != 0x00000000 ip saddr != { 10.0.0.0/24, 10.1.165.0/24, 169.254.0.0/16, 169.255.0.0/16 } snat ip to ip saddr ^ 0.1.165.0',
    ]);
  });

  // Addresses of nodes stay, too.
  it.each([
    [['10.0.0.0/24'], '10.0.0.0/24, 10.1.165.0/24, 169.254.0.0/16, 169.255.0.0/16'],
    [['10.20.0.0/16'], '10.20.0.0/16, 10.21.0.0/16, 169.254.0.0/16, 169.255.0.0/16'],
    [['10.0.0.0/8'], '10.0.0.0/8, 169.254.0.0/16, 169.255.0.0/16'],
    [['192.168.7.128/25'], '169.254.0.0/16, 169.255.0.0/16, 192.168.7.128/25, 192.169.162.128/25'],
    [['10.0.0.0/24', '10.1.165.0/24'], '10.0.0.0/24, 10.1.165.0/24, 169.254.0.0/16, 169.255.0.0/16'],
    [
      ['192.168.255.0/24', '255.254.90.0/24'],
      '169.254.0.0/16, 169.255.0.0/16, 192.168.255.0/24, 192.169.90.0/24, 255.254.90.0/24, 255.255.255.0/24',
    ],
  ])('of tasks in %j stay, and so do those that would become such an address: %s', (subnets, kept) => {
    for (const rule of meshSourceRules(balance(subnets))) {
      expect(rule).toContain(`ip saddr != { ${kept} } snat`);
    }
  });

  it('stay without a mesh', () => {
    expect(meshSourceRules(balance(['10.0.0.0/24'], 0))).toEqual([]);
    expect(meshSourceRules({ ...balance([]), outbound: undefined })).toEqual([]);
  });
});
