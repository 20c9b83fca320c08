// The agent's connections to managers, by address and purpose. They stay open, because the agent may return to an
// earlier manager.
import type { Clock } from '../../shared/clock.ts';
import type { CurrentIdentity } from '../../shared/identity/identity.ts';
import type { ChannelService } from '../../shared/protocol/channels.ts';
import type { DispatcherService } from '../../shared/protocol/dispatcher.ts';
import type { ElectionService } from '../../shared/protocol/elections.ts';
import type { FigureReportService } from '../../shared/protocol/figures.ts';
import type { ImageCatalogService, ImageRelayService } from '../../shared/protocol/images.ts';
import type { LogService } from '../../shared/protocol/logs.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { channelMethods } from '../../shared/wire/methods/channels.ts';
import { dispatcherMethods } from '../../shared/wire/methods/dispatcher.ts';
import { electionMethods } from '../../shared/wire/methods/elections.ts';
import { figureReportMethods } from '../../shared/wire/methods/figures.ts';
import type { DataCatalogService } from '../../shared/protocol/data.ts';
import { dataCatalogMethods } from '../../shared/wire/methods/data.ts';
import { imageCatalogMethods, imageRelayMethods } from '../../shared/wire/methods/images.ts';
import { logMethods } from '../../shared/wire/methods/logs.ts';
import type { ManagerDialer } from '../../worker/agent/agent.ts';
import { watchPeerHost } from '../../worker/kernel/sockets/peer_watch.ts';

/** Three for each of seven managers, and for the addresses of some that moved. */
const MAX_CONNECTIONS = 32;

export interface ManagerConnectionsDependencies {
  readonly clock: Clock;
  readonly identity: CurrentIdentity;
  /** Where this node reaches the manager that advertises an address. Absent: there. */
  readonly route?: (address: string) => string;
}

export class ManagerConnections implements ManagerDialer {
  private readonly dependencies: ManagerConnectionsDependencies;
  private readonly connections = new Map<string, RpcConnection>();

  constructor(dependencies: ManagerConnectionsDependencies) {
    this.dependencies = dependencies;
  }

  dispatcher(address: string): DispatcherService {
    return client(dispatcherMethods, this.get(address));
  }

  logs(address: string): LogService {
    return client(logMethods, this.get(address));
  }

  elections(address: string): ElectionService {
    return client(electionMethods, this.get(address));
  }

  figures(address: string): FigureReportService {
    return client(figureReportMethods, this.get(address));
  }

  /** Apart from the session's connection: what fills one does not delay the other. */
  channels(address: string): ChannelService {
    return client(channelMethods, this.get(address, 'channels'));
  }

  dataCatalog(address: string): DataCatalogService {
    return client(dataCatalogMethods, this.get(address));
  }

  imageCatalog(address: string): ImageCatalogService {
    return client(imageCatalogMethods, this.get(address));
  }

  imageRelay(address: string): ImageRelayService {
    return client(imageRelayMethods, this.get(address, 'layers'));
  }

  close(): void {
    for (const connection of this.connections.values()) {
      connection.close();
    }
    this.connections.clear();
  }

  private get(advertised: string, purpose = ''): RpcConnection {
    const address = this.dependencies.route?.(advertised) ?? advertised;
    const key = `${address} ${purpose}`;
    const known = this.connections.get(key);
    if (known !== undefined) {
      return known;
    }
    const [oldest] = this.connections;
    if (oldest !== undefined && this.connections.size >= MAX_CONNECTIONS) {
      oldest[1].close();
      this.connections.delete(oldest[0]);
    }
    const { clock, identity } = this.dependencies;
    const connection = new RpcConnection(
      { clock, watchPeerHost },
      { target: { kind: 'tcp', address, trust: { kind: 'member', identity } }, isBulk: purpose !== '' },
    );
    this.connections.set(key, connection);
    return connection;
  }
}
