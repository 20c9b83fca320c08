// Calls of skein that Docker does not have. /skein/network/check answers for this node: where its kernel differed
// from the plan of its networks (skeind has repaired it), problems that skeind cannot repair, and the peers of
// encrypted networks. /skein/network/rotate-keys asks the managers for the next key.
import type { FastifyInstance } from 'fastify';
import type { PeerReport } from '../../../worker/network/api.ts';
import type { ClusterBackend } from '../backend.ts';
import { callContext } from '../request.ts';

export function networkCheckRoutes(app: FastifyInstance, backend: ClusterBackend): void {
  app.post('/skein/network/check', async () => {
    const reports = await backend.node.checkNetworks();
    return reports.map(({ networkId, name, version, differences, problems, peers }) => ({
      NetworkID: networkId,
      Name: name,
      Version: version,
      Differences: differences,
      Problems: problems,
      ...(peers === undefined ? {} : { Peers: peers.map(writePeer) }),
    }));
  });
  app.post('/skein/network/rotate-keys', async (_request, reply) => {
    await backend.node.control().rotateNetworkKeys(callContext(reply));
    return reply.code(204).send();
  });
}

function writePeer(peer: PeerReport): object {
  return {
    NodeID: peer.nodeId,
    Address: peer.address,
    KeyEpoch: peer.epoch,
    Sent: peer.sent,
    Received: peer.received,
    RoundTripMs: peer.roundTripMs ?? null,
    Problem: peer.problem ?? '',
  };
}
