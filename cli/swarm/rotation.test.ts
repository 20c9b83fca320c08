import { expect, it } from 'vitest';
import type { ClusterInfo, SwarmNode } from '../client/types.ts';
import { rotationProgress } from './rotation.ts';

/** Two letters: the trusted root, and the issuer. */
const tls = ([TrustRoot, CertIssuerPublicKey]: string) => ({ TrustRoot, CertIssuerPublicKey });

it.each([
  ['ON', 'OO', 'ready', ['1/2 nodes', '', ''], false],
  ['ON', 'OO', 'down', ['1/2 nodes', '', 'h2 (down). Start or remove a node that is down'], false],
  ['ON', 'ON', 'down', ['2/2 nodes', '', ''], false],
  ['NN', 'ON', 'ready', ['2/2 nodes', '1/2 nodes', ''], false],
  ['NN', 'NN', 'ready', ['2/2 nodes', '2/2 nodes', ''], true],
])('a swarm at %s with a node at %s that is %s', (swarm, second, State, states, isOver) => {
  const nodes = [
    { Description: { Hostname: 'h1', TLSInfo: tls(swarm) }, Status: { State: 'ready' } },
    { Description: { Hostname: 'h2', TLSInfo: tls(second) }, Status: { State } },
  ] as SwarmNode[];
  const look = rotationProgress(
    { TLSInfo: tls(swarm), RootRotationInProgress: swarm === 'ON' } as ClusterInfo,
    nodes,
  );
  expect([look.states.map(([, state]) => state), look.isOver]).toEqual([states, isOver]);
});
