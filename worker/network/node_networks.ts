// The networks that this node takes part in. Makes a network at its first use. Removes it when the managers have taken
// it away and its last task is gone. Knows nothing of sandboxes.
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import type { OverlayIdentity } from './api.ts';
import type { Balancer } from './balance/balancer.ts';
import { meshPortsOf } from './desired/backends.ts';
import { LOCAL_NETWORK_ID, localView } from './desired/local_network.ts';
import type { Encryption } from './encryption/encryption.ts';
import type { HostSide } from './host/host_side.ts';
import { portName } from './host/port_decision.ts';
import { NetworkNamespace } from './namespace/network_namespace.ts';
import { namespaceName, removeStrays } from './namespace/strays.ts';

export interface NodeNetworksDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly host: HostSide;
  readonly encryption: Encryption;
  readonly balancer: Balancer;
  /** Of the narrowest path to another node. */
  readonly paths: { readonly mtu: number };
}

export interface NodeNetworksOptions {
  /** Namespaces are pinned in `netns/` below it, small records kept in `network/`. */
  readonly execRoot: string;
  /** Of the network `bridge`. */
  readonly mtu?: number | undefined;
}

export type AppliedListener = (networkId: Id, version: number) => void;

export class NodeNetworks {
  private readonly dependencies: NodeNetworksDependencies;
  private readonly options: NodeNetworksOptions;
  private readonly networks = new Map<Id, NetworkNamespace>();
  private readonly listeners = new Set<AppliedListener>();
  /** The managers have taken these away, but tasks may still use them. */
  private readonly leaving = new Set<Id>();
  /** Removals under way. The next network of the same id waits for its predecessor's end. */
  private readonly ending = new Map<Id, Promise<void>>();
  private identity: OverlayIdentity | undefined;

  constructor(dependencies: NodeNetworksDependencies, options: NodeNetworksOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  all(): readonly NetworkNamespace[] {
    return [...this.networks.values()];
  }

  get(networkId: Id): NetworkNamespace | undefined {
    return this.networks.get(networkId);
  }

  /** Where the network's namespace is pinned, if it has one. */
  pathOf(networkId: Id): string {
    return join(this.directory, namespaceName(networkId));
  }

  /** Makes the network if this node does not have it yet. */
  use(networkId: Id): NetworkNamespace {
    const network = this.networks.get(networkId) ?? this.make(networkId);
    this.networks.set(networkId, network);
    return network;
  }

  /** The node's own network, which no manager knows. */
  useLocal(): void {
    const network = this.use(LOCAL_NETWORK_ID);
    if (network.view === undefined) {
      network.setView(localView(this.dependencies.host.hasIpv6, this.options.mtu));
    }
  }

  setIdentity(identity: OverlayIdentity): void {
    this.identity = identity;
    for (const network of this.networks.values()) {
      network.setIdentity(identity);
    }
  }

  /** The MTU of the paths has changed. */
  resize(): void {
    for (const network of this.networks.values()) {
      network.update();
    }
  }

  setView(view: NetworkView): void {
    this.leaving.delete(view.networkId);
    this.use(view.networkId).setView(view);
  }

  /** The managers have taken the network away. */
  removeView(networkId: Id): void {
    this.leaving.add(networkId);
    this.endIfUnused(networkId);
  }

  /** Removes the network, also if only the kernel knows it. Nobody uses it. */
  async discard(networkId: Id): Promise<void> {
    this.use(networkId);
    this.removeView(networkId);
    await this.ending.get(networkId);
  }

  /** Whether the network belongs to this node alone. Only those have no tunnel. */
  isOwn(networkId: Id): boolean {
    return networkId === LOCAL_NETWORK_ID || this.networks.get(networkId)?.view?.vni === 0;
  }

  /** The networks that belong to this node alone. */
  get ownIds(): ReadonlySet<Id> {
    return new Set([...this.networks.keys()].filter((networkId) => this.isOwn(networkId)));
  }

  /** Calls the listener when the kernel matches a version of a view. */
  onApplied(listener: AppliedListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Ports that services publish on every node, by `portName`. Until the view is known, as the last daemon left them. */
  get meshPorts(): ReadonlySet<string> {
    const mesh = this.all().find(({ view }) => view?.ingress)?.view;
    return mesh === undefined
      ? this.dependencies.host.meshPorts
      : new Set(mesh.services.flatMap(meshPortsOf).map(portName));
  }

  /** Call this when a task has left the network. */
  endIfUnused(networkId: Id): void {
    const network = this.networks.get(networkId);
    if (network === undefined || network.taskCount > 0 || !this.leaving.has(networkId)) {
      return;
    }
    this.leaving.delete(networkId);
    this.networks.delete(networkId);
    const end = network
      .destroy()
      .catch((error: unknown) => {
        const reason = errorMessage(error);
        this.dependencies.log.error({ networkId, reason }, 'a network could not be removed from this node');
      })
      .finally(() => {
        // The network may have come and gone again meanwhile. Its next successor waits for that later end.
        if (this.ending.get(networkId) === end) {
          this.ending.delete(networkId);
        }
        if (!this.networks.has(networkId)) {
          this.dependencies.encryption.removeView(networkId);
        }
      });
    this.ending.set(networkId, end);
  }

  /**
   * Removes all networks but these and those of this node alone, with what earlier daemons left of others.
   * @returns ids of the networks that are still here, because tasks use them or their end is under way
   */
  retain(networkIds: ReadonlySet<Id>): ReadonlySet<Id> {
    for (const networkId of [...this.networks.keys()]) {
      if (!this.isOwn(networkId) && !networkIds.has(networkId)) {
        this.removeView(networkId);
      }
    }
    const kept = new Set([...networkIds, ...this.networks.keys(), ...this.ending.keys()]);
    removeStrays(this.directory, kept);
    return kept;
  }

  /** Leaves the networks in the kernel. Waits for removals that are under way. */
  async close(): Promise<void> {
    await Promise.all(this.ending.values());
    await Promise.all(this.all().map((network) => network.close()));
  }

  /** Removes all networks from the kernel but these, which it leaves as they are. */
  async destroy(kept: ReadonlySet<Id>): Promise<void> {
    await Promise.all(
      this.all().map((network) => (kept.has(network.networkId) ? network.close() : network.destroy())),
    );
    this.networks.clear();
    await Promise.all(this.ending.values());
    removeStrays(this.directory, kept);
  }

  private get directory(): string {
    return join(this.options.execRoot, 'netns');
  }

  private make(networkId: Id): NetworkNamespace {
    const name = namespaceName(networkId);
    const network = new NetworkNamespace(
      {
        ...this.dependencies,
        onApplied: (id, version) => this.applied(id, version),
      },
      {
        networkId,
        path: this.pathOf(networkId),
        recordPath: join(this.options.execRoot, 'network', `${name}.table`),
        previous: this.ending.get(networkId) ?? Promise.resolve(),
      },
    );
    if (this.identity !== undefined) {
      network.setIdentity(this.identity);
    }
    return network;
  }

  private applied(networkId: Id, version: number): void {
    for (const listener of this.isOwn(networkId) ? [] : this.listeners) {
      listener(networkId, version);
    }
  }
}
