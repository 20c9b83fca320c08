// Tasks' sandboxes. Each has a namespace with interfaces, host-mode ports and a name server. Making one takes a few
// synchronous netlink batches. Knows nothing of views beyond what a network tells.
import { join } from 'node:path';
import type { Clock } from '../../../shared/clock.ts';
import type { Logger } from '../../../shared/log.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { createNamespace, isNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { writeSysctls } from '../../kernel/sysctl.ts';
import type { AttachRequest, NamespaceMaker, Sandbox } from '../api.ts';
import { ENTRY_ID } from '../desired/addressing.ts';
import { LOCAL_NETWORK_ID } from '../desired/local_network.ts';
import { linkedViews } from '../dns/linked_views.ts';
import { listeningPort } from '../dns/port_translation.ts';
import { Resolver } from '../dns/resolver.ts';
import type { Upstream } from '../dns/upstream.ts';
import { hostPortDirect } from '../errors.ts';
import { HostPorts, type HostPortsDependencies } from '../host/host_ports.ts';
import type { HostResolvConf } from '../host/host_resolv_conf.ts';
import type { HostSide } from '../host/host_side.ts';
import { Forwarding } from './forwarding.ts';
import { type SandboxInterface, cidrsOf, sandboxSysctls, withAdded, withDefaults } from './interfaces.ts';
import { portsToPublish } from './published_ports.ts';
import { namesNeighbour, RESOLVER_ADDRESS, resolvConf } from './resolv_conf.ts';
import { type SandboxRecord, SandboxRecords } from './sandbox_records.ts';
import { TaskInterfaces, type TaskInterfacesDependencies } from './task_interfaces.ts';
import { allDelivered, undelivered } from './undelivered.ts';

interface Held {
  readonly request: AttachRequest;
  readonly record: SandboxRecord;
  readonly sandbox: Sandbox;
  readonly resolver: Resolver;
}

export interface SandboxKeeperDependencies extends TaskInterfacesDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly host: HostSide;
  readonly hostResolvConf: HostResolvConf;
  readonly upstream: Upstream;
  /** Makes the namespaces of sandboxes if containers have a user namespace. */
  readonly remap?: NamespaceMaker | undefined;
  readonly meshPorts: HostPortsDependencies['meshPorts'];
}

export interface SandboxKeeperOptions {
  readonly directory: string;
  readonly recordDirectory: string;
}

export class SandboxKeeper {
  private readonly dependencies: SandboxKeeperDependencies;
  private readonly options: SandboxKeeperOptions;
  private readonly held = new Map<Id, Held>();
  /** Attachments under way, so that a second call for the same task joins the first. */
  private readonly attaching = new Map<Id, Promise<Sandbox>>();
  private readonly hostPorts: HostPorts;
  private readonly interfaces: TaskInterfaces;
  private readonly records: SandboxRecords;
  /** Found on disk after a restart, and not taken over yet. */
  private readonly recovered = new Map<Id, SandboxRecord>();

  constructor(dependencies: SandboxKeeperDependencies, options: SandboxKeeperOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.records = new SandboxRecords(dependencies, options.recordDirectory);
    this.hostPorts = new HostPorts(dependencies);
    this.interfaces = new TaskInterfaces(dependencies, { pathOf: (taskId) => this.pathOf(taskId) });
  }

  /**
   * The networks of the request must be set up.
   * @param isolated the sandbox gets only a loopback
   */
  attach(request: AttachRequest, isolated = false): Promise<Sandbox> {
    const held = this.held.get(request.taskId);
    if (held !== undefined) {
      return Promise.resolve(held.sandbox);
    }
    const underway = this.attaching.get(request.taskId);
    if (underway !== undefined) {
      return underway;
    }
    const made =
      this.dependencies.remap
        ?.createNetwork()
        .then((one) => this.make(request, isolated, one.fd).finally(() => one.close())) ??
      this.make(request, isolated);
    const attempt = made.finally(() => this.attaching.delete(request.taskId));
    this.attaching.set(request.taskId, attempt);
    return attempt;
  }

  share(taskId: Id): void {
    const held = this.held.get(taskId);
    if (held !== undefined) {
      this.held.set(taskId, { ...held, request: { ...held.request, isShared: true } });
    }
  }

  /** Settles when the kernel lets no new connection through to the task. */
  async shut(taskId: Id): Promise<void> {
    const networkIds = networkIdsOf(this.held.get(taskId)?.record);
    await Promise.all(networkIds.map((networkId) => this.dependencies.network(networkId)?.shutTask(taskId)));
  }

  /** The task's processes have ended: waits until clients have received what they wrote. */
  async farewell(taskId: Id, limitMs: number): Promise<void> {
    const held = this.held.get(taskId);
    held?.resolver.close();
    const { clock, log } = this.dependencies;
    if (held !== undefined && !(await allDelivered(clock, held.sandbox.netnsPath, limitMs))) {
      log.info({ taskId, limitMs }, 'clients have not received everything that the task sent them');
    }
  }

  /** Returns the networks that the task was on. Its host-mode ports lead nowhere any more. Idempotent. */
  async detach(taskId: Id): Promise<readonly Id[]> {
    await this.attaching.get(taskId)?.catch(() => undefined);
    const held = this.held.get(taskId);
    const networkIds = networkIdsOf(held?.record);
    this.held.delete(taskId);
    held?.resolver.close();
    const lingers =
      held !== undefined && (held.request.isShared === true || undelivered(held.sandbox.netnsPath) > 0);
    this.interfaces.remove(taskId, networkIds, lingers);
    this.discard(taskId);
    if ((held?.sandbox.ports.length ?? 0) > 0) {
      await this.ready(networkIds);
    }
    return networkIds;
  }

  /**
   * Adds an interface to a sandbox, and the network's names to its name server. The network must be set up.
   * @param attachment the only network of the request
   */
  async connect(request: AttachRequest): Promise<Sandbox> {
    const { taskId } = request;
    const held = this.require(taskId);
    const { interfaces, ports } = held.record;
    const added = this.interfaces.chooseOneMore(
      { ...held.request, networks: request.networks },
      interfaces,
      () => this.addresses(),
    );
    if (ports.length > 0 && added.some(({ isDefault, direct }) => isDefault && direct !== undefined)) {
      throw hostPortDirect(taskId);
    }
    const all = withAdded(interfaces, added);
    const record = { ports: ports.length > 0 ? ports : this.claimPorts(held.request, all), interfaces: all };
    const hadIpv6 = interfaces.some(({ six }) => six !== undefined);
    if (!hadIpv6 && added.some(({ six }) => six !== undefined)) {
      writeSysctls(
        this.pathOf(taskId),
        sandboxSysctls(held.request.sysctls, true, this.dependencies.host.kernelHasIpv6),
      );
    }
    this.records.write(taskId, record);
    try {
      for (const item of added) {
        this.interfaces.add(taskId, item, record);
      }
      return await this.replace(
        { ...held, request: { ...held.request, links: request.links ?? [] } },
        record,
      );
    } catch (error) {
      this.interfaces.remove(taskId, networkIdsOf({ ports, interfaces: added }), true);
      this.interfaces.configure(taskId, interfaces);
      if (ports.length === 0) {
        this.hostPorts.release(taskId);
      }
      await this.replace(held, held.record);
      throw error;
    }
  }

  /** Removes an interface of a sandbox. Another one takes over its default route and the ports of the host. */
  async disconnect(taskId: Id, networkId: Id): Promise<void> {
    const held = this.require(taskId);
    const interfaces = withDefaults(held.record.interfaces.filter((item) => item.networkId !== networkId));
    this.interfaces.remove(taskId, [networkId], true);
    this.interfaces.configure(taskId, interfaces);
    await this.replace(held, { ports: held.record.ports, interfaces });
  }

  /** The sandbox has other interfaces from now on. */
  private async replace(held: Held, record: SandboxRecord): Promise<Sandbox> {
    const { taskId } = held.request;
    this.records.write(taskId, record);
    const sandbox = this.describe(held.request, record, held.resolver);
    this.held.set(taskId, { ...held, record, sandbox });
    this.interfaces.update(taskId, record);
    held.resolver.viewsChanged();
    // The proxy's links do not depend on each other, and it may have hundreds.
    await this.ready(taskId === ENTRY_ID ? [] : networkIdsOf(record));
    return sandbox;
  }

  private require(taskId: Id): Held {
    const held = this.held.get(taskId);
    if (held === undefined) {
      throw new SkeinError('conflict', 'no-sandbox', `${taskId} has no network namespace: does it run?`);
    }
    return held;
  }

  /**
   * Finds the sandboxes that outlived the last daemon, so that the networks' desired state includes them. Their name
   * servers wait for `readopt`, which has the request of each.
   * @param wanted the networks that sandboxes should be on, as far as they are known
   */
  recover(wanted: ReadonlyMap<Id, readonly Id[]>): void {
    for (const [taskId, found] of this.records.all()) {
      if (!isNamespace(this.pathOf(taskId))) {
        this.discard(taskId);
        continue;
      }
      const record = this.interfaces.keepOnly(taskId, found, wanted.get(taskId) ?? networkIdsOf(found));
      if (record !== found) {
        this.records.write(taskId, record);
      }
      this.recovered.set(taskId, record);
      this.hostPorts.adopt(taskId, record.ports);
      this.interfaces.adopt(taskId, record);
    }
  }

  /** Opens the name servers of recovered sandboxes that live on. Removes the others that the caller is responsible for. */
  readopt(requests: readonly AttachRequest[], concerns: (taskId: Id) => boolean): void {
    for (const request of requests) {
      const record = this.recovered.get(request.taskId);
      if (record === undefined) {
        this.dependencies.log.warn(
          { taskId: request.taskId },
          'the task has no network namespace to take over',
        );
      } else if (!this.held.has(request.taskId)) {
        this.recovered.delete(request.taskId);
        this.hold(request, record);
      }
    }
    for (const [taskId, record] of [...this.recovered].filter(([id]) => concerns(id))) {
      this.recovered.delete(taskId);
      // Other tasks may still run in its namespace.
      this.interfaces.remove(taskId, networkIdsOf(record), true);
      this.discard(taskId);
    }
  }

  /** Undefined if there is no such sandbox. */
  networksOf(taskId: Id): readonly Id[] | undefined {
    const record = this.held.get(taskId)?.record ?? this.recovered.get(taskId);
    return record && networkIdsOf(record);
  }

  addressesOn(networkId: Id): ReadonlyMap<Id, readonly string[]> {
    const held = Array.from(this.held, ([taskId, { record }]) => [taskId, record] as const);
    return new Map(
      [...held, ...this.recovered].flatMap(([taskId, { interfaces }]) =>
        interfaces.filter((one) => one.networkId === networkId).map((one) => [taskId, cidrsOf(one)] as const),
      ),
    );
  }

  /** A view is new: name servers may have waited for it. */
  viewsChanged(): void {
    for (const { resolver } of this.held.values()) {
      resolver.viewsChanged();
    }
  }

  /** Ends the name servers and leaves the namespaces. */
  close(): void {
    for (const { resolver } of this.held.values()) {
      resolver.close();
    }
    this.held.clear();
  }

  destroyAll(): void {
    const taskIds = [...this.held.keys(), ...this.recovered.keys()];
    this.close();
    for (const taskId of taskIds) {
      this.discard(taskId);
    }
  }

  private async make(request: AttachRequest, isolated: boolean, namespace?: number): Promise<Sandbox> {
    const { taskId } = request;
    const path = this.pathOf(taskId);
    const interfaces = isolated ? [] : this.interfaces.choose(request, () => this.addresses());
    const way = interfaces.find(({ isDefault }) => isDefault);
    const record: SandboxRecord = { ports: this.claimPorts(request, interfaces), interfaces };
    try {
      removeNamespace(path);
      createNamespace(path, namespace);
      this.records.write(taskId, record);
      const hasIpv6 = interfaces.some(({ six }) => six !== undefined);
      writeSysctls(path, sandboxSysctls(request.sysctls, hasIpv6, this.dependencies.host.kernelHasIpv6));
      // Each interface also sets up the loopback.
      if (interfaces.length === 0) {
        this.interfaces.configure(taskId, []);
      }
      for (const item of interfaces) {
        this.interfaces.add(taskId, item, record);
      }
      const held = this.hold(request, record);
      if (way !== undefined && record.ports.length > 0) {
        await this.ready([way.networkId]);
      }
      return held.sandbox;
    } catch (error) {
      this.held.get(taskId)?.resolver.close();
      this.held.delete(taskId);
      this.interfaces.remove(taskId, networkIdsOf(record));
      this.discard(taskId);
      throw error;
    }
  }

  private claimPorts(
    request: AttachRequest,
    interfaces: readonly SandboxInterface[],
  ): SandboxRecord['ports'] {
    const way = interfaces.find(({ isDefault }) => isDefault);
    const view = way && this.dependencies.network(way.networkId)?.view;
    return this.hostPorts.claim(request.taskId, portsToPublish(request, way, view));
  }

  private hold(request: AttachRequest, record: SandboxRecord): Held {
    const resolver = this.openResolver(request, record);
    const held: Held = { request, record, resolver, sandbox: this.describe(request, record, resolver) };
    this.held.set(request.taskId, held);
    return held;
  }

  private describe(
    { taskId, dns, hostname, taskName }: AttachRequest,
    { ports, interfaces }: SandboxRecord,
    resolver: Resolver,
  ): Sandbox {
    const names = [hostname, taskName].filter((name) => name !== '').join(' ');
    const way = interfaces.find(({ isDefault }) => isDefault);
    const hostGateway =
      way === undefined || way.direct !== undefined
        ? interfaces[0]?.gateway
        : this.dependencies.host.transferOf(way.networkId).host;
    return {
      netnsPath: this.pathOf(taskId),
      resolvConf: resolvConf(dns, this.dependencies.hostResolvConf.read()),
      hostsLines: interfaces.flatMap(addressesOf).map((address) => `${address}\t${names}`),
      ports,
      bridgeAddresses: interfaces.filter(({ networkId }) => networkId === LOCAL_NETWORK_ID).flatMap(cidrsOf),
      keep: () => resolver.descriptors,
      ...(hostGateway !== undefined && { hostGateway }),
    };
  }

  private openResolver(
    { taskId, dns, kept, links, stack, checks = [] }: AttachRequest,
    record: SandboxRecord,
  ): Resolver {
    const path = this.pathOf(taskId);
    const { clock, log } = this.dependencies;
    // Networks come and go while the task runs.
    const present = (): SandboxRecord => this.held.get(taskId)?.record ?? record;
    const forwarding = new Forwarding(this.dependencies, {
      namespace: path,
      dns,
      hasWayOut: () => present().interfaces.some(({ isDefault }) => isDefault),
      isInside: () => this.held.get(taskId)?.request.isShared === true || namesNeighbour(dns, views()),
    });
    const linked = linkedViews(() => this.held.get(taskId)?.request.links ?? links);
    const views = (): NetworkView[] => this.viewsOf(networkIdsOf(present())).map(linked);
    const resolver = new Resolver(
      {
        clock,
        log,
        upstream: forwarding,
        views,
        isComplete: () => views().length === present().interfaces.length,
      },
      {
        namespace: path,
        address: RESOLVER_ADDRESS,
        servers: () => forwarding.servers(),
        asker: { taskId, checks, stack },
        kept,
        port: () => listeningPort(log, path, RESOLVER_ADDRESS),
      },
    );
    resolver.open();
    return resolver;
  }

  private viewsOf(networkIds: readonly Id[]): NetworkView[] {
    return networkIds.flatMap((networkId) => this.dependencies.network(networkId)?.view ?? []);
  }

  /** Addresses of all sandboxes, also of those that are not taken over yet. */
  private addresses(): readonly string[] {
    return [
      ...Array.from(this.held.values()).flatMap(({ record }) => record.interfaces.flatMap(addressesOf)),
      ...Array.from(this.recovered.values()).flatMap(({ interfaces }) =>
        interfaces.map(({ address }) => address),
      ),
    ];
  }

  private async ready(networkIds: readonly Id[]): Promise<void> {
    await Promise.all(networkIds.map((networkId) => this.dependencies.network(networkId)?.ready()));
  }

  private discard(taskId: Id): void {
    this.hostPorts.release(taskId);
    removeNamespace(this.pathOf(taskId));
    this.records.remove(taskId);
  }

  private pathOf(taskId: Id): string {
    return join(this.options.directory, taskId);
  }
}

function networkIdsOf(record: SandboxRecord | undefined): readonly Id[] {
  return record?.interfaces.map(({ networkId }) => networkId) ?? [];
}

/** Of both families. */
function addressesOf({ address, six }: SandboxInterface): readonly string[] {
  return six === undefined ? [address] : [address, six.address];
}
