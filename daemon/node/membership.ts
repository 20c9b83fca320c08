// This node as a member of a cluster: its identity, the managers that it knows, its agent and its certificate keeper.
// `swarm_node.ts` decides when a membership begins and ends, and whether a manager runs.
import { networkInterfaces } from 'node:os';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { CurrentIdentity, type Identity } from '../../shared/identity/identity.ts';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import type { NodeRole } from '../../shared/model/node.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';
import type { DataHome } from '../../shared/protocol/data.ts';
import type { AgentConnection } from '../../worker/agent/agent.ts';
import type { NetworkReport } from '../../worker/network/api.ts';
import { AddressWatch } from './address_watch.ts';
import { routeTo, withOwnManager } from './entry.ts';
import { CertificateKeeper, type Renewals } from './certificate_keeper.ts';
import type { IdentityStore } from './identity_store.ts';
import { addressesOf, type NodeState, type StateFile } from './state_file.ts';

/** What the agent reports about its session with the managers. */
export interface SessionNews {
  readonly desiredRole: NodeRole;
  readonly managers: readonly ManagerPeer[];
  readonly rootCertPem: string;
}

export interface AgentHandle extends Startable {
  onSession(listener: (news: SessionNews) => void): () => void;
  connection(): AgentConnection;
  /** Opens a new session with these addresses. The tasks run on. */
  move(state: NodeState): void;
  /** Compares this node's networks with their plans, repairs them and reports what differed. */
  checkNetworks(): Promise<readonly NetworkReport[]>;
  /** Asks the leader. None without a session. */
  homesOf(names: readonly string[], signal: AbortSignal): Promise<readonly DataHome[]>;
  /** Whether a service of the cluster mounts the volume. Undefined if no leader can tell. */
  isMounted(name: string, signal: AbortSignal): Promise<boolean | undefined>;
  /**
   * For a machine that stops: tells the managers that this node is down, then ends its tasks. Call it before `stop`.
   */
  shutDown(): Promise<void>;
  /** For a node that will leave: the managers move its tasks to other nodes, as far as they can. */
  handOver(): Promise<void>;
  /** Instead of `stop`: ends every task, takes the networks down and forgets both. */
  leave(): Promise<void>;
}

export interface MembershipDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly renewals: Renewals;
  readonly createAgent: (identity: CurrentIdentity, state: NodeState) => AgentHandle;
  readonly identities: Pick<IdentityStore, 'save' | 'valid'>;
  readonly file: Pick<StateFile, 'save'>;
  /** Called when this node must take up its role. @see CertificateKeeperDependencies */
  readonly onRole: (role: NodeRole) => Promise<void>;
  /** Called when the machine has other addresses. */
  readonly onMove: (state: NodeState) => Promise<void>;
}

/** How long init and join wait for the node's first session with the leader. */
const FIRST_SESSION_MS = 5_000;
/** The agent may first wait for a dead address, and then pause. */
const REDIRECT_MS = 20_000;

export class Membership implements Startable {
  readonly identity: CurrentIdentity;
  private readonly dependencies: MembershipDependencies;
  private readonly agent: AgentHandle;
  private readonly keeper: CertificateKeeper;
  private readonly addresses: AddressWatch;
  private current: NodeState;
  private known: Promise<void> = Promise.resolve();

  constructor(
    dependencies: MembershipDependencies,
    options: { readonly identity: Identity; readonly state: NodeState },
  ) {
    const { clock, log, renewals, createAgent, identities, onRole, onMove } = dependencies;
    this.dependencies = dependencies;
    this.identity = new CurrentIdentity(options.identity);
    this.current = withOwnManager(options.state, this.nodeId);
    this.addresses = new AddressWatch({
      clock,
      log,
      onMove,
      machine: networkInterfaces,
      state: () => this.current,
    });
    this.agent = createAgent(this.identity, this.current);
    this.keeper = new CertificateKeeper(
      {
        clock,
        log,
        renewals: {
          renew: async (held, managers) => renewals.renew(await identities.valid(held), managers),
          renewAt: (identity) => renewals.renewAt(identity),
        },
        identity: this.identity,
        save: (renewed) => identities.save(renewed),
        managers: () => addressesOf(this.current).map((address) => routeTo(address, this.current, this.role)),
        onRole,
      },
      { listed: this.lists(options.state.managers) },
    );
  }

  get state(): NodeState {
    return this.current;
  }

  /** Who this node is, and whether the leader hears it. */
  get standing(): { readonly identity: Identity; readonly connection: AgentConnection } {
    return { identity: this.identity.get(), connection: this.agent.connection() };
  }

  /** Whether a manager has told this node that it was removed. */
  get isRemoved(): boolean {
    const connection = this.agent.connection();
    return connection.state === 'disconnected' && connection.isRemoved === true;
  }

  get role(): NodeRole {
    return this.identity.get().role;
  }

  get nodeId(): string {
    return this.identity.get().nodeId;
  }

  async start(): Promise<void> {
    this.known = new Promise((resolve) => {
      this.agent.onSession((news) => {
        resolve();
        this.follow(news);
      });
    });
    await this.agent.start();
    this.keeper.start();
    this.addresses.start();
  }

  /** From now on the node renews no certificate and changes no role or address. */
  holdRole(): void {
    this.addresses.stop();
    this.keeper.stop();
  }

  async stop(): Promise<void> {
    this.holdRole();
    await this.agent.stop();
  }

  /** For a machine that stops: ends the tasks. The node stays in its cluster. Call it before `stop`. */
  async shutDown(): Promise<void> {
    this.holdRole();
    await this.agent.shutDown();
  }

  /** For a node that will leave: the managers move its tasks to other nodes. */
  handOver(): Promise<void> {
    return this.agent.handOver();
  }

  /** Instead of `stop`: tells the managers that this node leaves for good, and ends its tasks. */
  async leave(): Promise<void> {
    this.holdRole();
    await this.agent.leave();
  }

  checkNetworks(): Promise<readonly NetworkReport[]> {
    return this.agent.checkNetworks();
  }

  homesOf(names: readonly string[], signal: AbortSignal): Promise<readonly DataHome[]> {
    return this.agent.homesOf(names, signal);
  }

  isMounted(name: string, signal: AbortSignal): Promise<boolean | undefined> {
    return this.agent.isMounted(name, signal);
  }

  /**
   * Waits until the managers know this node, so that the next command shows it as ready, as with Docker. The wait has
   * a limit, because the leader may be slow.
   */
  async untilKnown(): Promise<void> {
    await endsWithin(this.dependencies.clock, FIRST_SESSION_MS, this.known);
  }

  /** @throws when the file cannot be written */
  async move(state: NodeState): Promise<void> {
    const moved = withOwnManager(state, this.nodeId);
    this.agent.move(moved);
    await this.setState(moved);
  }

  /**
   * A worker that has lost its managers looks for them at new addresses. Certificates keep it from any other cluster.
   * @returns whether it found its leader
   */
  async redirect(remotes: readonly string[]): Promise<boolean> {
    const fresh = remotes.filter((address) => !addressesOf(this.current).includes(address));
    if (this.role !== 'worker' || this.agent.connection().state === 'connected' || fresh.length === 0) {
      return false;
    }
    let unsubscribe = (): void => undefined;
    const session = new Promise<void>((resolve) => {
      unsubscribe = this.agent.onSession(() => resolve());
    });
    this.agent.move({ ...this.current, managers: fresh.map((address) => ({ nodeId: '', address })) });
    const isFound = await endsWithin(this.dependencies.clock, REDIRECT_MS, session);
    unsubscribe();
    if (!isFound) {
      this.agent.move(this.current);
    }
    return isFound;
  }

  private async setState(state: NodeState): Promise<void> {
    this.current = state;
    await this.dependencies.file.save(state);
  }

  private lists(managers: readonly ManagerPeer[]): boolean {
    return managers.some(({ nodeId }) => nodeId === this.nodeId);
  }

  private follow({ managers, desiredRole, rootCertPem }: SessionNews): void {
    if (managers.length > 0 && JSON.stringify(managers) !== JSON.stringify(this.current.managers)) {
      this.setState({ ...this.current, managers }).catch((error: unknown) => {
        this.dependencies.log.warn({ error: errorMessage(error) }, 'cannot save the list of managers');
      });
    }
    this.keeper.noteDesiredRole(desiredRole, managers.length === 0 ? undefined : this.lists(managers));
    this.keeper.noteDesiredRoots(rootCertPem);
  }
}
