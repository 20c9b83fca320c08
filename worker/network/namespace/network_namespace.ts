// One routed network on this node. Keeps its namespace in the desired state: links, routes and neighbours by netlink,
// then the nft table, and what follows from it. Changes that come during a run share the next one. A node may have
// hundreds of networks, so each works in its own turn of the event loop.
import { Semaphore } from '../../../shared/async/semaphore.ts';
import { type Sliced, inSlices, ownTurn } from '../../../shared/async/slices.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { isEncrypted } from '../../../shared/model/networks/network.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import {
  forgetConnections,
  forgetConnectionsWhere,
  forgetUnanswered,
} from '../../kernel/netlink/conntrack.ts';
import { createNamespace, isNamespace, removeNamespace } from '../../kernel/namespace.ts';
import type { OverlayIdentity } from '../api.ts';
import type { Balancer } from '../balance/balancer.ts';
import { Coalescer } from '../coalescer.ts';
import { UPLINK, taskLinkName } from '../desired/addressing.ts';
import { type Change, type LinkObject, describeObject } from '../desired/kernel_state.ts';
import { taskObjects } from '../desired/network_state.ts';
import { type DesiredStep, NetworkStateCache } from '../desired/state_cache.ts';
import type { Encryption } from '../encryption/encryption.ts';
import type { HostSide } from '../host/host_side.ts';
import { networkTable } from '../table/nft_network.ts';
import { StaleNetworkFlows } from '../table/stale_flows.ts';
import { TableKeeper } from '../table/table_keeper.ts';
import { AppliedState } from './applied_state.ts';
import { CarriedView } from './carried_view.ts';
import { Crowding } from './crowding.ts';
import { GoneEndpoints } from './gone_endpoints.ts';
import { HostPublication } from './host_publication.ts';
import { LateCallers } from './late_callers.ts';
import { LingeringLinks } from './lingering_links.ts';
import { makeLink, resizeLink } from './link_maker.ts';
import type { NamespaceKernel } from './namespace_kernel.ts';
import { repairSettings } from './namespace_settings.ts';
import { namespaceSysctls } from './namespace_sysctls.ts';
import { RefusedLinks } from './refused_links.ts';
import type { TaskNetwork, TaskPort } from './task_network.ts';

/** Wait after a failed run. */
const RETRY_MS = 1000;
/** A new task's own limits reach the table with the next view, which usually comes sooner, or after this. */
const LIMITS_MS = 250;
/** A comparison waits for no more runs than this, because each run looks for drift itself. */
const CHANGES_MAX = 50;

export interface NetworkNamespaceDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly host: HostSide;
  readonly encryption: Pick<Encryption, 'require' | 'unavailable'>;
  readonly balancer: Balancer;
  readonly paths: { readonly mtu: number };
  /** Called when the kernel matches a version of the view. */
  readonly onApplied: (networkId: string, version: number) => void;
}

export interface NetworkNamespaceOptions {
  readonly networkId: string;
  readonly path: string;
  readonly recordPath: string;
  /** Settles when an earlier namespace of the same network is gone. */
  readonly previous: Promise<void>;
}

export class NetworkNamespace implements TaskNetwork {
  readonly networkId: string;
  private readonly dependencies: NetworkNamespaceDependencies;
  private readonly options: NetworkNamespaceOptions;
  private readonly keeper: TableKeeper;
  private readonly runner: Coalescer;
  /** A run and a comparison exclude each other. */
  private readonly kernelTurn = new Semaphore(1);
  private readonly ports = new Map<string, TaskPort>();
  readonly carried: CarriedView;
  readonly refused: RefusedLinks;
  private readonly applied: AppliedState;
  private readonly cache = new NetworkStateCache();
  private readonly publication: HostPublication;
  private readonly staleFlows: StaleNetworkFlows;
  private readonly gone: GoneEndpoints;
  private readonly late: LateCallers;
  private readonly lingering: LingeringLinks;
  private readonly crowding: Crowding;
  private retry: Timer | undefined;
  private limits: Timer | undefined;
  /** The kernel must not follow the present view. */
  private isShownOnly = false;
  private closed = false;

  constructor(dependencies: NetworkNamespaceDependencies, options: NetworkNamespaceOptions) {
    const { clock, log, host } = dependencies;
    this.dependencies = dependencies;
    this.options = options;
    this.networkId = options.networkId;
    this.carried = new CarriedView(host);
    this.refused = new RefusedLinks(log);
    this.applied = new AppliedState({
      refused: this.refused,
      makeLink: (kernel, link, action) => this.makeLink(kernel, link, action),
    });
    this.lingering = new LingeringLinks({ clock, log, remove: (link) => this.applied.removeLeaving(link) });
    this.publication = new HostPublication(host);
    this.staleFlows = new StaleNetworkFlows(options.path);
    this.gone = new GoneEndpoints({
      forget: async (gone) => {
        const count = await forgetConnections(options.path, gone);
        log.debug({ networkId: options.networkId, gone, count }, 'endpoints are gone');
      },
      forgetWhere: (isUnwanted) => forgetConnectionsWhere(options.path, isUnwanted),
      onFailure: (error) => this.tryAgain(error),
    });
    this.late = new LateCallers({
      clock,
      log,
      forget: (addresses) => forgetUnanswered(options.path, addresses),
    });
    this.keeper = new TableKeeper(
      { clock, log },
      { namespace: options.path, exclusive: true, recordPath: options.recordPath },
    );
    this.runner = new Coalescer(() => this.kernelTurn.run(() => this.reconcile()));
    this.crowding = new Crowding(
      { clock, log, onChange: () => this.update() },
      { path: options.path, share: host.connectionsPerTask },
    );
  }

  /** Path of the namespace. */
  get path(): string {
    return this.options.path;
  }

  get view(): NetworkView | undefined {
    return this.carried.view;
  }

  get mtu(): number {
    return this.carried.mtu;
  }

  get taskCount(): number {
    return this.ports.size;
  }

  hasTask(taskId: string): boolean {
    return this.ports.has(taskId);
  }

  setView(view: NetworkView): void {
    this.isShownOnly = false;
    this.carried.setView(view);
    this.update();
  }

  /** Names resolve by this view. The kernel stays as it is until the next `setView`. */
  showView(view: NetworkView): void {
    this.isShownOnly = true;
    this.carried.setView(view);
  }

  setIdentity(identity: OverlayIdentity): void {
    this.carried.setIdentity(identity);
    this.update();
  }

  /** What keeps this network from working here, one line each. It is found out now, and skein cannot repair it. */
  problems(around: readonly string[]): string[] {
    return [...this.carried.problems(around), ...this.refused.problems()];
  }

  /** Settles when what was set before this call is in the kernel; rejects when the kernel refused it. */
  ready(): Promise<void> {
    return this.runner.request();
  }

  /** True if everything is known that the desired state needs, and the kernel can carry it out. */
  get canApply(): boolean {
    const isHindered = this.isEncrypted && this.dependencies.encryption.unavailable !== undefined;
    return this.carried.isComplete && !isHindered && !this.isShownOnly;
  }

  private get isEncrypted(): boolean {
    return isEncrypted(this.view?.driverOptions ?? {});
  }

  get isApplied(): boolean {
    return this.applied.isKnown && this.runner.hasSucceeded;
  }

  adoptTask(port: TaskPort): void {
    this.ports.set(port.attachment.taskId, port);
  }

  /** Makes the veth pair and the network's side of it by a few netlink batches. */
  attachTask(port: TaskPort): void {
    const { taskId } = port.attachment;
    this.ports.set(taskId, port);
    try {
      this.applied.addTask(taskObjects(port.attachment, this.mtu));
    } catch (error) {
      this.ports.delete(taskId);
      throw error;
    }
    this.limits ??= this.dependencies.clock.after(LIMITS_MS, () => this.update());
  }

  async shutTask(taskId: string): Promise<void> {
    const port = this.ports.get(taskId);
    if (port !== undefined) {
      this.ports.set(taskId, { ...port, attachment: { ...port.attachment, isShut: true } });
      await this.ready();
    }
  }

  detachTask(taskId: string, lingers = false): void {
    const port = this.ports.get(taskId);
    if (port === undefined) {
      return;
    }
    const link = taskLinkName(taskId);
    this.ports.delete(taskId);
    this.refused.forget(link);
    if (this.applied.isKnown) {
      this.applied.removeTask(link, taskObjects(port.attachment, this.mtu), lingers);
      this.lingering.expectEnd(link);
    }
    if (this.applied.isOpen) {
      this.update();
    }
  }

  /** Compares the kernel with the desired state when no change is on its way. Returns what differed, one line each. */
  async check(): Promise<string[]> {
    const isAtRest = await this.runner.idle(CHANGES_MAX);
    if (!isAtRest || !this.canApply || this.closed) {
      return [];
    }
    const { changes, differences } = await this.kernelTurn.run(() => this.compare());
    if (isNamespace(this.options.path) && !(await this.keeper.verify())) {
      differences.push('change table inet skein');
    }
    await this.runner.request();
    // A change that the kernel refused is a problem, not a repaired difference.
    const repaired = changes.filter(({ object }) => !this.refused.concerns(object));
    return [...repaired.map(({ action, object }) => `${action} ${describeObject(object)}`), ...differences];
  }

  private async compare(): Promise<{ readonly changes: readonly Change[]; readonly differences: string[] }> {
    const { clock, balancer } = this.dependencies;
    const { path } = this.options;
    await ownTurn(clock);
    const { view } = this;
    // A change that is on its way is no drift.
    if (view === undefined || !this.applied.isOpen || !this.runner.isIdle || this.closed) {
      return { changes: [], differences: [] };
    }
    if (!isNamespace(path)) {
      return { changes: [], differences: ['put namespace'] };
    }
    const { step, changes } = await inSlices(clock, this.applied.compare(this.nextStep(view)));
    const differences = [
      ...balancer.differences(path, step.desired.balance),
      ...repairSettings(path, this.sysctls(), this.isEncrypted),
    ];
    return { changes, differences };
  }

  /** Stops following the desired state, and leaves the kernel as it is. */
  async close(): Promise<void> {
    await this.end();
    await this.keeper.close();
    this.applied.close();
  }

  /** Removes the namespace and everything in it. */
  async destroy(): Promise<void> {
    await this.end();
    await this.dependencies.host.withdraw(this.networkId);
    await ownTurn(this.dependencies.clock);
    this.leaveNamespace();
    removeNamespace(this.options.path);
    this.dependencies.host.releaseTransfer(this.networkId);
  }

  private async end(): Promise<void> {
    this.closed = true;
    this.lingering.stop();
    this.retry?.cancel();
    this.limits?.cancel();
    await this.runner.idle();
    await this.kernelTurn.run(() => Promise.resolve());
    this.crowding.stop();
    await Promise.all([this.gone.stop(), this.late.stop()]);
  }

  /** The namespace is about to end, or has lost its name: forgets everything that was applied there. */
  private leaveNamespace(): void {
    this.applied.removeLinks();
    this.keeper.forget();
    this.dependencies.balancer.forget(this.options.path);
  }

  update(): void {
    // Every run puts the limits of all tasks into the table.
    this.limits?.cancel();
    this.limits = undefined;
    if (!this.closed && this.canApply) {
      this.runner.request().catch((error: unknown) => this.failed(error));
    }
  }

  private failed(error: unknown): void {
    this.applied.forget();
    this.tryAgain(error);
  }

  private tryAgain(error: unknown): void {
    this.dependencies.log.error(
      { networkId: this.networkId, reason: errorMessage(error) },
      'the network could not be set up; trying again',
    );
    this.retry?.cancel();
    this.retry = this.dependencies.clock.after(RETRY_MS, () => this.update());
  }

  private async reconcile(): Promise<void> {
    await this.options.previous;
    await ownTurn(this.dependencies.clock);
    this.carried.measure(this.dependencies.paths.mtu);
    const { view } = this;
    if (view === undefined || !this.canApply || this.closed) {
      return;
    }
    const { clock, balancer, encryption, onApplied } = this.dependencies;
    if (this.isEncrypted) {
      encryption.require(view);
    }
    await inSlices(clock, this.openNamespace(view));
    const { desired } = await inSlices(clock, this.applied.follow(this.nextStep(view)));
    const { balance } = desired;
    await this.gone.beforeBalancing();
    balancer.reconcile(this.options.path, balance);
    const before = await this.keeper.apply(networkTable(balance, balancer.rules(balance)));
    this.late.follow();
    await this.gone.follow(view, balance);
    await this.staleFlows.forget(balance, this.transferOf(view), before === undefined);
    await this.publication.follow(view, balance);
    onApplied(this.networkId, view.version);
  }

  private *nextStep(view: NetworkView): Sliced<DesiredStep> {
    const { dependencies } = this;
    const step = yield* this.cache.next({
      view,
      identity: this.carried.identity,
      locals: Array.from(this.ports.values(), ({ attachment }) => attachment),
      transfer: this.transferOf(view),
      mtu: this.mtu,
      uplinkMtu: this.carried.uplinkMtu,
      tunnel: this.carried.tunnel,
      connectionsPerTask: this.crowding.isCrowded ? dependencies.host.connectionsPerTask : undefined,
    });
    this.gone.note(step);
    this.late.note(step);
    return step;
  }

  /** An internal network has no uplink. */
  private transferOf({ internal }: NetworkView): ReturnType<HostSide['transferOf']> | undefined {
    return internal ? undefined : this.dependencies.host.transferOf(this.networkId);
  }

  private sysctls(): Readonly<Record<string, string>> {
    return namespaceSysctls(this.carried.isDual, this.dependencies.host.kernelHasIpv6);
  }

  /** Makes the namespace if it is missing. Takes over one that the last daemon left. */
  private *openNamespace(view: NetworkView): Sliced<void> {
    const { path } = this.options;
    const isThere = isNamespace(path);
    if (this.applied.isOpen && isThere) {
      return;
    }
    if (this.applied.isOpen) {
      // Somebody unpinned it.
      this.leaveNamespace();
    }
    this.dependencies.balancer.forget(path);
    if (!isThere) {
      createNamespace(path);
    }
    repairSettings(path, this.sysctls(), this.isEncrypted);
    for (const object of (yield* this.applied.open(path)).values()) {
      const isUplink = object.type === 'address' && object.link === UPLINK && !object.address.includes(':');
      if (isUplink && !view.internal) {
        this.dependencies.host.adoptTransfer(this.networkId, object.address.split('/')[0] ?? '');
      }
    }
    this.crowding.start();
  }

  private makeLink(kernel: NamespaceKernel, link: LinkObject, action: 'put' | 'resize'): void {
    // A new link is the newest task's.
    const port = Array.from(this.ports.values()).findLast(
      ({ attachment }) => taskLinkName(attachment.taskId) === link.name,
    );
    const { networkId, path, isEncrypted, dependencies } = this;
    const make = action === 'put' ? makeLink : resizeLink;
    make({ kernel, host: dependencies.host, networkId, path, port, isEncrypted }, link);
  }
}
