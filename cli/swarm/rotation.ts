// How far a rotation of the root certificate has come, by what the swarm and its nodes say. Pure.
import type { ClusterInfo, SwarmNode, TlsInfo } from '../client/types.ts';
import { naturalOrder } from '../../shared/formats/units.ts';
import type { Look } from '../progress/moves.ts';

/** More names would not be read. */
const MAX_NAMED_NODES = 5;

/** True when the node has the swarm's root, and a certificate from the swarm's issuer. */
export function isRotated(own: TlsInfo | undefined, swarm: TlsInfo | undefined): boolean {
  return own?.TrustRoot === swarm?.TrustRoot && hasIssuer(own, swarm);
}

function hasIssuer(own: TlsInfo | undefined, swarm: TlsInfo | undefined): boolean {
  return (
    own?.CertIssuerPublicKey === swarm?.CertIssuerPublicKey &&
    own?.CertIssuerSubject === swarm?.CertIssuerSubject
  );
}

export function rotationProgress(swarm: ClusterInfo, nodes: readonly SwarmNode[]): Look {
  const isRotating = swarm.RootRotationInProgress === true;
  const certified = nodes.filter((node) => hasIssuer(node.Description?.TLSInfo, swarm.TLSInfo));
  const behind = awaitedNodes(swarm, nodes);
  const down = behind.filter(({ Status }) => Status.State === 'down');
  const share = (count: number) => `${count}/${nodes.length} nodes`;
  return {
    states: [
      ['rotated TLS certificates', share(certified.length)],
      ['rotated CA certificates', isRotating ? '' : share(nodes.length - behind.length)],
      ['waiting for', down.length === 0 ? '' : `${namesOf(down)}. Start or remove a node that is down`],
    ],
    isOver: !isRotating && behind.length === 0,
  };
}

export function awaitedNodes(swarm: ClusterInfo, nodes: readonly SwarmNode[]): readonly SwarmNode[] {
  return nodes.filter((node) => !isRotated(node.Description?.TLSInfo, swarm.TLSInfo));
}

export function namesOf(nodes: readonly SwarmNode[]): string {
  const names = nodes
    .map(({ ID, Description, Status }) => `${Description?.Hostname ?? ID} (${Status.State})`)
    .sort(naturalOrder);
  const more = names.length - MAX_NAMED_NODES;
  return names.slice(0, MAX_NAMED_NODES).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
