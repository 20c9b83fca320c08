// This node's network plane, which tasks and plain containers share. It is made when the first of them needs it. When
// the node leaves its cluster, only the networks of plain containers stay.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { NETWORK_WARNING } from '../../shared/api/network_warning.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import type { EmitEvent } from '../../worker/events/api.ts';
import { isContainerId } from '../../shared/ids.ts';
import type { NamespaceRef } from '../../worker/kernel/namespace.ts';
import type { AttachRequest, NamespaceMaker } from '../../worker/network/api.ts';
import { namespaceName } from '../../worker/network/namespace/strays.ts';
import { LinuxNetworkPlane, type LinuxNetworkPlaneOptions } from '../../worker/network/plane.ts';

export interface NodeNetworkDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Absent: nobody reads events. */
  readonly emit?: EmitEvent;
  /** Makes the namespaces of sandboxes if containers have a user namespace. */
  readonly remap?: NamespaceMaker | undefined;
  /** Plain containers that run. A new plane takes over their networks. */
  readonly survivors: () => readonly AttachRequest[];
  /** The networks of this node that these containers are on, or that the kernel still has. */
  readonly ownViews: (
    survivors: readonly AttachRequest[],
    isInKernel: (networkId: Id) => boolean,
  ) => readonly NetworkView[];
  /** Ends containers that need the cluster's networks. */
  readonly beforeLeave: () => Promise<void>;
}

export interface NodeNetworkOptions extends Pick<LinuxNetworkPlaneOptions, 'dns' | 'mtu'> {
  readonly execRoot: string;
  readonly balancer: 'auto' | 'nft' | 'ipvs';
  /** Absent: the daemon's own. */
  readonly hostNamespace?: NamespaceRef;
}

export class NodeNetwork implements Startable {
  private readonly dependencies: NodeNetworkDependencies;
  private readonly options: NodeNetworkOptions;
  private made: LinuxNetworkPlane | undefined;
  private starting: Promise<void> | undefined;
  /** Takes planes down. The next plane begins after that. */
  private readonly endings = new WorkQueue();

  constructor(dependencies: NodeNetworkDependencies, options: NodeNetworkOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** Does nothing: a daemon without cluster and containers leaves its host alone. */
  start(): Promise<void> {
    return Promise.resolve();
  }

  /** The plane, perhaps not started yet. */
  get plane(): LinuxNetworkPlane {
    this.made ??= new LinuxNetworkPlane(this.dependencies, this.options);
    return this.made;
  }

  /** Why networks do not work here; empty when they do, undefined while nobody has needed them. */
  get hindrance(): string | undefined {
    return this.made?.hindrance;
  }

  /** For `info`: the first problem, or else a doubt about the node's address. */
  get warnings(): readonly string[] {
    const problem = this.made?.problems[0] ?? this.made?.tunnels.doubt;
    return problem === undefined || this.hindrance ? [] : [`${NETWORK_WARNING}${problem}`];
  }

  /** The name of a network in which this node takes part. */
  nameOf(networkId: Id): string | undefined {
    return this.made?.nameOf(networkId);
  }

  /** CIDRs of this node's containers on a network, by task. */
  addressesOn(networkId: Id): ReadonlyMap<Id, readonly string[]> {
    return this.made?.addressesOn(networkId) ?? new Map();
  }

  /** What this node knows of the cluster's networks. */
  views(): readonly NetworkView[] {
    return (this.made?.views() ?? []).filter(({ networkId }) => this.made?.isOwn(networkId) !== true);
  }

  /** The plane, started. */
  async started(): Promise<LinuxNetworkPlane> {
    await this.endings.settled();
    const { plane } = this;
    this.starting ??= this.begin(plane);
    await this.starting;
    return plane;
  }

  /** Removes a network of this node from the kernel. A host without containers has none there. */
  async discard(networkId: Id): Promise<void> {
    if (this.made !== undefined || this.isInKernel(networkId)) {
      await (await this.started()).discard(networkId);
    }
  }

  /** The node is in no cluster any more: its tasks have ended, its plain containers may live on. */
  async leave(): Promise<void> {
    await this.dependencies.beforeLeave();
    const { plane } = this;
    this.made = undefined;
    this.starting = undefined;
    const survives = this.dependencies.survivors().length > 0;
    await this.endings.run(() => (survives ? plane.destroyOverlays() : plane.destroyAll()));
    if (survives) {
      await this.started();
    }
  }

  async stop(): Promise<void> {
    await this.endings.settled();
    await this.starting?.catch(() => undefined);
    await this.made?.stop();
  }

  private isInKernel(networkId: Id): boolean {
    return existsSync(join(this.options.execRoot, 'netns', namespaceName(networkId)));
  }

  private async begin(plane: LinuxNetworkPlane): Promise<void> {
    try {
      const survivors = this.dependencies.survivors();
      plane.recover(survivors);
      for (const view of this.dependencies.ownViews(survivors, (networkId) => this.isInKernel(networkId))) {
        plane.setView(view);
      }
      await plane.start();
      await plane.readopt(survivors, isContainerId);
    } catch (error) {
      if (this.made === plane) {
        // A plane that failed cannot start again. The next caller gets a new one.
        this.made = undefined;
        this.starting = undefined;
      }
      await plane.stop();
      throw error;
    }
  }
}
