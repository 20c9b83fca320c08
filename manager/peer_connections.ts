// Connections to the other managers, one for each address and node. They open when first needed. The oldest one is
// closed when there are too many.
import type { Clock } from '../shared/clock.ts';
import type { CurrentIdentity } from '../shared/identity/identity.ts';
import type { Id } from '../shared/model/meta.ts';
import type { RaftTransportService } from '../shared/protocol/raft.ts';
import { client } from '../shared/rpc/client.ts';
import { RpcConnection } from '../shared/rpc/connection.ts';
import type { Trust } from '../shared/rpc/credentials.ts';
import { upload } from '../shared/rpc/upload.ts';
import { raftTransportMethods } from '../shared/wire/methods/raft.ts';

export interface PeerConnectionsDependencies {
  readonly clock: Clock;
  readonly identity: CurrentIdentity;
}

/** More than the managers of any cluster, with room for addresses that changed. */
const MAX_CONNECTIONS = 64;

export class PeerConnections {
  private readonly dependencies: PeerConnectionsDependencies;
  private readonly connections = new Map<string, RpcConnection>();

  constructor(dependencies: PeerConnectionsDependencies) {
    this.dependencies = dependencies;
  }

  /** @param nodeId the node that the certificate must name; empty accepts any manager of the cluster */
  get(address: string, nodeId: Id): RpcConnection {
    const key = `${address} ${nodeId}`;
    const known = this.connections.get(key);
    if (known !== undefined) {
      return known;
    }
    this.dropOldest();
    const connection = this.open(address, nodeId);
    this.connections.set(key, connection);
    return connection;
  }

  /** Opens a new connection, which the caller closes. */
  open(address: string, nodeId: Id): RpcConnection {
    const { clock } = this.dependencies;
    const target = { kind: 'tcp', address, trust: this.trustIn(nodeId) } as const;
    // The leader's lists come over it.
    return new RpcConnection({ clock }, { target, isBulk: true });
  }

  /** Raft's messages travel as an upload, because every commit waits for two of them. Earlier releases get an ordinary call. */
  raftTransport(address: string, nodeId: Id): RaftTransportService {
    const ordinary = () => client(raftTransportMethods, this.get(address, nodeId));
    return {
      messages: async (batches, context) => {
        const options = { address, trust: this.trustIn(nodeId), signal: context.signal };
        if (
          (await upload(this.dependencies, raftTransportMethods.messages, batches, options)) === 'unknown'
        ) {
          await ordinary().messages(batches, context);
        }
      },
      snapshot: (parts, context) => ordinary().snapshot(parts, context),
    };
  }

  close(): void {
    for (const connection of this.connections.values()) {
      connection.close();
    }
    this.connections.clear();
  }

  private trustIn(nodeId: Id): Trust {
    return { kind: 'member', identity: this.dependencies.identity, ...(nodeId !== '' && { nodeId }) };
  }

  private dropOldest(): void {
    const [oldest] = this.connections;
    if (this.connections.size >= MAX_CONNECTIONS && oldest !== undefined) {
      oldest[1].close();
      this.connections.delete(oldest[0]);
    }
  }
}
