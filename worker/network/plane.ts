// The node's networking as the agent sees it: views in, sandboxes out. Composes the host's side, the networks, the
// tasks' sandboxes with their name servers, encryption, and the comparison against drift.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { begunInFreeTurn, ownTurn } from '../../shared/async/slices.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { DnsConfig } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NodeEncryption } from '../../shared/model/networks/network_keys.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import { systemRandom } from '../../shared/random.ts';
import type { EmitEvent } from '../events/api.ts';
import { type NamespaceRef, homeNamespace } from '../kernel/namespace.ts';
import type {
  AttachRequest,
  HostNetworkView,
  NamespaceMaker,
  NetworkPlane,
  NetworkReport,
  OverlayIdentity,
  Sandbox,
} from './api.ts';
import type { BalancerProgram } from './balance/balancer.ts';
import { chooseBalancer } from './balance/balancer_choice.ts';
import { ChangeSignal } from './change_signal.ts';
import { type ComparedPart, type Finding, HOST_PART, reportOf } from './check_report.ts';
import { LOCAL_NETWORK_ID } from './desired/local_network.ts';
import { Upstream } from './dns/upstream.ts';
import { DriftWatch } from './drift_watch.ts';
import { Encryption } from './encryption/encryption.ts';
import { testNetworks } from './encryption/self_test.ts';
import { openXfrm } from './encryption/xfrm_kernel.ts';
import { FirewallWatch } from './firewall/firewall_watch.ts';
import { HostResolvConf } from './host/host_resolv_conf.ts';
import { HostSide } from './host/host_side.ts';
import { KeptViews } from './leaderless/kept_views.ts';
import { LeaderAbsence } from './leaderless/leader_absence.ts';
import { emitMembership } from './network_events.ts';
import { DirectNetwork } from './namespace/direct_network.ts';
import type { NetworkNamespace } from './namespace/network_namespace.ts';
import { waitForNetworks } from './network_wait.ts';
import { type AppliedListener, NodeNetworks } from './node_networks.ts';
import { EntrySandbox } from './sandbox/entry_sandbox.ts';
import { networkIdsOf, networksByTask, nodeLocal } from './sandbox/node_local.ts';
import { SandboxKeeper } from './sandbox/sandbox_keeper.ts';
import { NarrowPaths } from './tunnel/narrow_paths.ts';
import { Tunnels } from './tunnel/tunnels.ts';

export interface LinuxNetworkPlaneDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Absent: nobody reads events. */
  readonly emit?: EmitEvent;
  /** Makes the namespaces of sandboxes if containers have a user namespace. */
  readonly remap?: NamespaceMaker | undefined;
}

export interface LinuxNetworkPlaneOptions {
  /** Namespaces are pinned in `netns/` below it, small records kept in `network/`. */
  readonly execRoot: string;
  /** Path or descriptor; absent: the namespace that this process was started in. */
  readonly hostNamespace?: NamespaceRef;
  /** `auto`: IPVS if the kernel has it, else nft. */
  readonly balancer?: BalancerProgram | 'auto';
  /** False: behaves as on a kernel without IPv6. */
  readonly ipv6?: boolean;
  /** File that lists the host's name servers. */
  readonly resolvConfPath?: string;
  /** Replaces parts of that file. */
  readonly dns?: DnsConfig;
  /** Of the network `bridge`. */
  readonly mtu?: number | undefined;
}

export class LinuxNetworkPlane implements NetworkPlane {
  /** The program that balances on this node. */
  readonly balancer: BalancerProgram;
  private readonly clock: Clock;
  private readonly emit: EmitEvent;
  private readonly log: Logger;
  private readonly options: LinuxNetworkPlaneOptions;
  /** Wakes at a new view, at a new identity, and when the plane stops. */
  private readonly changes: ChangeSignal;
  private readonly host: HostSide;
  private readonly firewall: FirewallWatch;
  private readonly hostResolvConf: HostResolvConf;
  private readonly encryption: Encryption;
  private readonly networks: NodeNetworks;
  /** Networks whose containers share an interface of the host. */
  private readonly directs = new Map<Id, DirectNetwork>();
  private readonly sandboxes: SandboxKeeper;
  readonly entry: EntrySandbox;
  readonly drift: DriftWatch;
  readonly tunnels: Tunnels;
  readonly absence: LeaderAbsence;
  private readonly kept: KeptViews;
  private identity: OverlayIdentity | undefined;
  private stopped = false;
  private isRecovered = false;

  constructor(
    { clock, log, remap, emit = () => undefined }: LinuxNetworkPlaneDependencies,
    options: LinuxNetworkPlaneOptions,
  ) {
    this.emit = emit;
    const { execRoot, hostNamespace = homeNamespace(), ipv6 } = options;
    const recordDirectory = join(execRoot, 'network');
    this.clock = clock;
    this.log = log;
    this.options = options;
    this.changes = new ChangeSignal({ clock });
    this.drift = new DriftWatch({ clock, log, parts: () => this.parts() });
    const host = new HostSide(
      { clock, log },
      { hostNamespace, recordDirectory, ...(ipv6 !== undefined && { ipv6 }) },
    );
    this.host = host;
    this.hostResolvConf = new HostResolvConf({ clock }, options.resolvConfPath, options.dns);
    this.firewall = new FirewallWatch({
      clock,
      log,
      stamp: () => host.firewallStamp(),
      repair: async () => this.drift.noteRepairs(HOST_PART, await host.checkFirewall()),
      poll: () => host.poll(),
    });
    this.encryption = new Encryption(
      { clock, log, random: systemRandom, open: () => openXfrm(host.namespaceFd) },
      { recordPath: join(recordDirectory, 'encryption.json') },
    );
    const balancer = chooseBalancer(options.balancer ?? 'auto', host.namespaceFd);
    this.balancer = balancer.program;
    const paths = new NarrowPaths(
      { clock, log, onChange: () => this.networks.resize() },
      { recordPath: join(recordDirectory, 'paths.json') },
    );
    this.networks = new NodeNetworks(
      { clock, log, host, encryption: this.encryption, balancer, paths },
      { execRoot, mtu: options.mtu },
    );
    this.tunnels = new Tunnels({
      clock,
      log,
      host,
      paths,
      networks: this.networks,
      identity: () => this.identity,
    });
    this.sandboxes = new SandboxKeeper(
      {
        clock,
        log,
        host,
        remap,
        hostResolvConf: this.hostResolvConf,
        upstream: new Upstream({ clock }, { namespace: host.namespaceFd }),
        network: (networkId) => this.networkOf(networkId),
        networkFor: (networkId, isDirect) =>
          isDirect ? this.useDirect(networkId) : this.networks.use(networkId),
        meshPorts: () => this.networks.meshPorts,
      },
      { directory: join(execRoot, 'netns'), recordDirectory },
    );
    const { sandboxes, networks, encryption } = this;
    this.entry = new EntrySandbox({ sandboxes, networks, encryption, host });
    this.kept = new KeptViews({ clock, log }, { directory: join(recordDirectory, 'views') });
    this.absence = new LeaderAbsence({
      clock,
      log,
      networks,
      kept: this.kept,
      identity: () => this.identity,
      setIdentity: (identity) => this.setIdentity(identity),
      onRecalled: () => sandboxes.viewsChanged(),
    });
  }

  /** Why networks do not work on this node; empty if they do. */
  get hindrance(): string {
    return this.drift.hindrance;
  }

  /** What is broken as of the last comparison and the last tests of the tunnels, one line each. */
  get problems(): readonly string[] {
    const ofTasks = this.networks.all().flatMap(({ refused }) => refused.problems());
    return [...new Set([...this.drift.problems, ...this.host.problems, ...this.tunnels.faults, ...ofTasks])];
  }

  /** Does not fail if the kernel refuses something: that is logged and tried again. Tasks that do not need it can be attached. */
  async start(): Promise<void> {
    this.log.info({ balancer: this.balancer }, 'networking starts');
    this.encryption.start();
    this.recover();
    await this.drift.start();
    this.firewall.start();
  }

  /** Leaves namespaces, links and tables as they are, because containers outlive the daemon. */
  async stop(): Promise<void> {
    this.halt();
    this.kept.stop();
    this.sandboxes.close();
    await Promise.all([this.firewall.stop(), this.absence.stop(), this.networks.close()]);
    this.encryption.close();
    await this.host.close();
  }

  /** Removes everything that is skein's on this node, when it leaves the swarm. Call it instead of `stop`. */
  async destroyAll(): Promise<void> {
    if (!this.stopped) {
      this.recover();
      this.sandboxes.destroyAll();
      await this.destroyNetworks(new Set());
      await this.host.destroy();
      await this.host.close();
      rmSync(join(this.options.execRoot, 'network'), { recursive: true, force: true });
    }
  }

  /** Like `destroyAll`, but leaves the networks of this node and their sandboxes. The next plane takes them over. */
  async destroyOverlays(): Promise<void> {
    if (!this.stopped) {
      this.recover();
      this.sandboxes.close();
      const kept = this.networks.ownIds;
      await this.destroyNetworks(kept);
      await this.host.retain(kept);
      await this.host.close();
    }
  }

  private async destroyNetworks(kept: ReadonlySet<Id>): Promise<void> {
    this.halt();
    this.kept.destroy();
    await Promise.all([this.firewall.stop(), this.absence.stop(), this.networks.destroy(kept)]);
    this.encryption.destroy();
    this.encryption.close();
  }

  private halt(): void {
    this.stopped = true;
    this.drift.stop();
    this.tunnels.stop();
    this.changes.wake();
  }

  setIdentity(identity: OverlayIdentity): void {
    this.identity = identity;
    this.kept.setIdentity(identity);
    this.host.setIdentity(identity);
    this.encryption.setIdentity(identity);
    this.networks.setIdentity(identity);
    this.changes.wake();
  }

  setView(view: HostNetworkView): void {
    this.recover();
    if (view.direct === undefined) {
      if (view.vni !== 0) {
        this.kept.setView(view);
      }
      this.encryption.setView(view);
      this.networks.setView(view);
    } else {
      this.useDirect(view.networkId).view = view;
    }
    this.sandboxes.viewsChanged();
    this.changes.wake();
  }

  removeView(networkId: Id): void {
    this.kept.removeView(networkId);
    this.networks.removeView(networkId);
  }

  /** Removes a network of this node from the kernel, also if an earlier daemon left it. Settles when it is gone. */
  async discard(networkId: Id): Promise<void> {
    this.recover();
    if (!this.directs.delete(networkId)) {
      await this.networks.discard(networkId);
    }
  }

  private networkOf(networkId: Id): DirectNetwork | NetworkNamespace | undefined {
    return this.directs.get(networkId) ?? this.networks.get(networkId);
  }

  private useDirect(networkId: Id): DirectNetwork {
    const network = this.directs.get(networkId) ?? new DirectNetwork({ host: this.host }, { networkId });
    this.directs.set(networkId, network);
    return network;
  }

  /** Views of all networks that the node takes part in. */
  views(): readonly NetworkView[] {
    return this.networks.all().flatMap(({ view }) => view ?? []);
  }

  /** Whether no manager knows the network. */
  isOwn(networkId: Id): boolean {
    return this.directs.has(networkId) || this.networks.isOwn(networkId);
  }

  /** The network's name; undefined if the node takes no part in it. */
  nameOf(networkId: Id): string | undefined {
    return this.networkOf(networkId)?.view?.name;
  }

  onApplied(listener: AppliedListener): () => void {
    return this.networks.onApplied(listener);
  }

  onEncryption(listener: (encryption: NodeEncryption) => void): () => void {
    return this.encryption.onState(listener);
  }

  async attach(wanted: AttachRequest, signal: AbortSignal): Promise<Sandbox> {
    const local = nodeLocal(wanted, () => this.hostResolvConf.read());
    if (local.kind === 'host') {
      return local.sandbox;
    }
    const { request, isolated } = local;
    if (!isolated) {
      await this.waitFor(networkIdsOf(request), signal);
    }
    // Many tasks wait for the same view. The first ones' containers can be made while the others get their networks.
    const sandbox = await begunInFreeTurn(this.clock, async () => {
      signal.throwIfAborted();
      return await this.sandboxes.attach(request, isolated);
    });
    this.emitMembership('connect', request.taskId, isolated ? [] : networkIdsOf(request));
    return sandbox;
  }

  async connect(wanted: AttachRequest, signal: AbortSignal): Promise<Sandbox> {
    const local = nodeLocal(wanted, () => '');
    if (local.kind === 'host' || local.isolated) {
      throw new Error('invariant broken: nobody connects a sandbox to host or none');
    }
    await this.waitFor(networkIdsOf(local.request), signal);
    signal.throwIfAborted();
    const sandbox = await this.sandboxes.connect(local.request);
    this.emitMembership('connect', wanted.taskId, networkIdsOf(local.request));
    return sandbox;
  }

  async disconnect(taskId: Id, networkId: Id): Promise<void> {
    const left = networkId === 'bridge' ? LOCAL_NETWORK_ID : networkId;
    await this.sandboxes.disconnect(taskId, left);
    this.emitMembership('disconnect', taskId, [left]);
    this.networks.endIfUnused(networkId);
  }

  private emitMembership(action: 'connect' | 'disconnect', taskId: Id, networkIds: readonly Id[]): void {
    const networks = {
      get: (networkId: Id) => this.networkOf(networkId),
      isOwn: (networkId: Id) => this.isOwn(networkId),
    };
    emitMembership({ emit: this.emit, networks }, { action, taskId, networkIds });
  }

  private async waitFor(networkIds: readonly Id[], signal: AbortSignal): Promise<void> {
    if (networkIds.includes(LOCAL_NETWORK_ID)) {
      this.networks.useLocal();
    }
    const { clock, encryption, changes } = this;
    await waitForNetworks(
      {
        clock,
        encryption,
        changes,
        network: (networkId) => this.networkOf(networkId),
        isStopped: () => this.stopped,
      },
      networkIds,
      signal,
    );
  }

  addressesOn(networkId: Id): ReadonlyMap<Id, readonly string[]> {
    return this.sandboxes.addressesOn(networkId === 'bridge' ? LOCAL_NETWORK_ID : networkId);
  }

  share(taskId: Id): void {
    this.sandboxes.share(taskId);
  }

  shut(taskId: Id): Promise<void> {
    return this.sandboxes.shut(taskId);
  }

  async farewell(taskId: Id, limitMs: number): Promise<void> {
    await ownTurn(this.clock);
    await this.sandboxes.farewell(taskId, limitMs);
  }

  async detach(taskId: Id): Promise<void> {
    // Hundreds of tasks may end together.
    await ownTurn(this.clock);
    const left = await this.sandboxes.detach(taskId);
    this.emitMembership('disconnect', taskId, left);
    for (const networkId of left) {
      this.networks.endIfUnused(networkId);
    }
  }

  async readopt(
    requests: readonly AttachRequest[],
    concerns: (taskId: Id) => boolean = () => true,
  ): Promise<void> {
    this.recover();
    const locals = requests.map((request) => nodeLocal(request, () => this.hostResolvConf.read()));
    this.sandboxes.readopt(
      locals.flatMap((local) => (local.kind === 'host' ? [] : [local.request])),
      concerns,
    );
    // If it cannot be set up, it logs that and tries again by itself.
    await this.networks
      .get(LOCAL_NETWORK_ID)
      ?.ready()
      .catch(() => undefined);
  }

  async retainViews(networkIds: ReadonlySet<Id>): Promise<void> {
    this.recover();
    this.kept.retain(networkIds);
    const kept = this.networks.retain(networkIds);
    this.encryption.complete();
    await this.host.retain(kept);
  }

  /** Compares the kernel with the desired state of all networks, and repairs what differs. */
  compare(): Promise<readonly Finding[]> {
    return this.drift.compare();
  }

  /** Compares, and tests the ways to other nodes. Reports every network, also those without a difference. */
  async report(): Promise<readonly NetworkReport[]> {
    const findings = await this.compare();
    const { clock, encryption, host } = this;
    const networks = this.networks.all();
    const [peers, silent] = await Promise.all([
      testNetworks({ clock, encryption }, networks),
      this.tunnels.report(),
    ]);
    const ofHost = { networkId: HOST_PART, differences: [], problems: host.problems };
    return reportOf([...findings, ofHost, ...silent], networks, peers, host.networksAround());
  }

  private parts(): readonly (readonly [networkId: Id, part: ComparedPart])[] {
    return [
      [HOST_PART, this.encryption],
      [HOST_PART, this.host],
      ...this.networks.all().map((network) => [network.networkId, network] as const),
    ];
  }

  /**
   * Takes over what the last daemon left, once, before any desired state is computed.
   * @param survivors their sandboxes lose the interfaces on networks that they do not name
   */
  recover(survivors: readonly AttachRequest[] = []): void {
    if (this.isRecovered) {
      return;
    }
    this.isRecovered = true;
    this.sandboxes.recover(networksByTask(survivors));
    this.entry.recover();
    if (this.networks.get(LOCAL_NETWORK_ID) !== undefined) {
      this.networks.useLocal();
    }
  }
}
