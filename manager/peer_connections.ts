// Connections to the other managers, by address, node and purpose. They open when first needed. The oldest one is
// closed when there are too many.
import type { Clock } from '../shared/clock.ts';
import type { CurrentIdentity } from '../shared/identity/identity.ts';
import type { Id } from '../shared/model/meta.ts';
import type { CallContext } from '../shared/protocol/peer.ts';
import type { RaftSnapshotPart, RaftTransportService } from '../shared/protocol/raft.ts';
import { client } from '../shared/rpc/client.ts';
import { RpcConnection } from '../shared/rpc/connection.ts';
import type { Trust } from '../shared/rpc/tls/credentials.ts';
import { raftTransportMethods } from '../shared/wire/methods/raft.ts';
import { marked } from './raft/transport/snapshot_marks.ts';

export interface PeerConnectionsDependencies {
  readonly clock: Clock;
  readonly identity: CurrentIdentity;
}

/** The history also dials managers that are down. Their refusals must not delay later calls to a leader. */
type Purpose = 'calls' | 'raft' | 'history';

/** Three for each manager of any cluster, with room for addresses that changed. */
const MAX_CONNECTIONS = 64;

export class PeerConnections {
  private readonly dependencies: PeerConnectionsDependencies;
  private readonly connections = new Map<string, RpcConnection>();

  constructor(dependencies: PeerConnectionsDependencies) {
    this.dependencies = dependencies;
  }

  /** @param nodeId the node that the certificate must name; empty accepts any manager of the cluster */
  get(address: string, nodeId: Id, purpose: Purpose = 'calls'): RpcConnection {
    const key = `${address} ${nodeId} ${purpose}`;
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

  /** Raft's messages have a connection of their own, so that they never wait behind a snapshot or a list. */
  raftTransport(address: string, nodeId: Id): RaftTransportService {
    return {
      messages: (batches, context) =>
        client(raftTransportMethods, this.get(address, nodeId, 'raft')).messages(batches, context),
      snapshot: (parts, context) => sendSnapshot(this.open(address, nodeId), parts, context),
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

/** A failure cuts the connection before the call is cancelled, because a manager of 1.0.0 does not check the marks. */
async function sendSnapshot(
  connection: RpcConnection,
  parts: AsyncIterable<RaftSnapshotPart>,
  context: CallContext,
): Promise<void> {
  const cut = () => connection.cut();
  context.signal.addEventListener('abort', cut);
  try {
    await client(raftTransportMethods, connection).snapshot(marked(parts, cut), context);
  } finally {
    context.signal.removeEventListener('abort', cut);
    connection.close();
  }
}
