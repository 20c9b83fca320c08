// When the mesh gets a port that a process of the host had first.
import { expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { MeshClaims } from './mesh_claims.ts';

it('a process keeps its port through a restart, and loses it when it stays away', async () => {
  const port = { protocol: 'tcp', published: 22, to: '198.18.0.1', isMesh: true } as const;
  let now = 0;
  let listening = new Set<string>();
  const clock = { monotonic: () => now };
  const claims = new MeshClaims({ clock, log: silentLogger, listeners: async () => listening }, []);
  for (const [seconds, listens, isMeshes] of [
    [0, true, false],
    [5, false, false],
    [8, true, false],
    [17, false, false],
    [19, false, true],
  ] as const) {
    now = seconds * 1000;
    listening = new Set(listens ? ['22/tcp'] : []);
    await claims.follow([port]);
    expect([seconds, claims.allows(port), claims.isWaiting]).toEqual([seconds, isMeshes, !isMeshes]);
  }
  expect(claims.problems).toEqual([]);
});
