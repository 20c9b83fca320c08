// The sandbox of the proxy that serves domains. It has a link to each overlay with routed tasks, and forwards nothing between
// them. It outlives skeind like the sandbox of a task.
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { AttachRequest, EntryNetwork } from '../api.ts';
import { ENTRY_ADDRESS, ENTRY_ID } from '../desired/addressing.ts';
import type { Encryption } from '../encryption/encryption.ts';
import type { HostSide } from '../host/host_side.ts';
import type { NodeNetworks } from '../node_networks.ts';
import type { SandboxKeeper } from './sandbox_keeper.ts';

const REQUEST: AttachRequest = {
  taskId: ENTRY_ID,
  taskName: '',
  hostname: '',
  networks: [],
  hostPorts: [],
  sysctls: {
    // A new namespace copies the host's setting, and the host forwards.
    'net.ipv4.ip_forward': '0',
    // A task cannot answer in the name of another network's task.
    'net.ipv4.conf.all.rp_filter': '1',
    'net.ipv4.conf.default.rp_filter': '1',
    'net.ipv4.ip_local_port_range': '1024 65535',
  },
};

export interface EntrySandboxDependencies {
  readonly sandboxes: SandboxKeeper;
  readonly networks: NodeNetworks;
  readonly encryption: Pick<Encryption, 'refuseClearText'>;
  readonly host: Pick<HostSide, 'admitEntry' | 'takenEntryPort'>;
}

export class EntrySandbox implements EntryNetwork {
  private readonly dependencies: EntrySandboxDependencies;

  constructor(dependencies: EntrySandboxDependencies) {
    this.dependencies = dependencies;
  }

  get takenPort(): number | undefined {
    return this.dependencies.host.takenEntryPort;
  }

  private get exists(): boolean {
    return this.dependencies.sandboxes.networksOf(ENTRY_ID) !== undefined;
  }

  /** Takes over the sandbox that the last daemon left. */
  recover(): void {
    if (this.exists) {
      this.dependencies.sandboxes.readopt([REQUEST], () => false);
      void this.dependencies.host.admitEntry(true);
    }
  }

  async open(): Promise<string> {
    const { netnsPath } = await this.dependencies.sandboxes.attach(REQUEST, true);
    await this.dependencies.host.admitEntry(true);
    return netnsPath;
  }

  async reach(networkId: Id): Promise<void> {
    const { sandboxes, networks, encryption } = this.dependencies;
    const network = networks.get(networkId);
    encryption.refuseClearText(network?.view);
    if (network?.canApply !== true) {
      throw new SkeinError('unavailable', 'view-missing', `network ${networkId} is not set up on this node`);
    }
    await network.ready();
    if (!sandboxes.networksOf(ENTRY_ID)?.includes(networkId)) {
      await sandboxes.connect({
        ...REQUEST,
        networks: [{ networkId, addresses: [ENTRY_ADDRESS], aliases: [] }],
      });
    }
  }

  async retain(networkIds: ReadonlySet<Id>): Promise<void> {
    const { sandboxes, networks } = this.dependencies;
    for (const networkId of sandboxes.networksOf(ENTRY_ID) ?? []) {
      if (!networkIds.has(networkId)) {
        await sandboxes.disconnect(ENTRY_ID, networkId);
        networks.endIfUnused(networkId);
      }
    }
  }

  async close(): Promise<void> {
    if (this.exists) {
      await this.retain(new Set());
      await this.dependencies.sandboxes.detach(ENTRY_ID);
      await this.dependencies.host.admitEntry(false);
    }
  }
}
