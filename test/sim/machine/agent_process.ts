// Simulates the agent process of one machine. It runs the real agent over simulated calls. Its certificate is only
// a role, which follows the managers' wishes. Views of networks are applied after a short delay, and `executor.ts`
// simulates the containers.
import { CertificateKeeper } from '../../../daemon/node/certificate_keeper.ts';
import type { Clock } from '../../../shared/clock.ts';
import { CurrentIdentity, type Identity } from '../../../shared/identity/identity.ts';
import type { Logger } from '../../../shared/log.ts';
import type { NodeRole } from '../../../shared/model/node.ts';
import type { DispatcherService, ManagerPeer } from '../../../shared/protocol/dispatcher.ts';
import type { Peer } from '../../../shared/protocol/peer.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { Random } from '../../../shared/random.ts';
import { dispatcherMethods } from '../../../shared/wire/methods/dispatcher.ts';
import { electionMethods } from '../../../shared/wire/methods/elections.ts';
import { figureReportMethods } from '../../../shared/wire/methods/figures.ts';
import { ElectionListener } from '../../../worker/agent/election_listener.ts';
import { FigureReporter } from '../../../worker/agent/figure_reporter.ts';
import { Agent } from '../../../worker/agent/agent.ts';
import type { AssignmentSet } from '../../../worker/agent/assignment_set.ts';
import { NodeClaims } from '../../../worker/address_claim/node_claims.ts';
import type { ClaimStorage } from '../../../worker/address_claim/claim_file.ts';
import { nodeFigures, taskFigures } from '../../support/figures.ts';
import { node } from '../../support/objects.ts';
import { Executor, type Machine } from './executor.ts';
import { hostOf, placeOfAddress, renewalMethods } from './manager_process.ts';
import type { Place } from '../network/network.ts';
import { ContainerUsers, type PlainContainers } from './plain_containers.ts';
import type { Caller, Rpc } from '../network/rpc.ts';
import type { Scope, World } from '../world.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import { MIRROR_PLUGIN } from '../../../shared/model/volumes/mirror.ts';

export interface AgentDependencies {
  readonly scope: Scope;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly rpc: Rpc;
  readonly containers: Machine;
  /** The address claims of plain containers. They outlive the process. */
  readonly claims: ClaimStorage;
  readonly world: World;
  readonly plainContainers: PlainContainers;
  /** The plain containers of all existing machines. */
  readonly everywhere: () => readonly PlainContainers[];
  /** The managers in the node's state file, which outlives the process. */
  readonly managers: { list: readonly ManagerPeer[] };
  /** The role in the node's certificate. */
  readonly role: () => NodeRole;
  /** Called when the node has stored a new certificate. */
  readonly certify: (role: NodeRole) => void;
  /** Called when the node starts in its role, or starts in it again. */
  readonly takeUp: (role: NodeRole) => void;
}

export interface AgentOptions {
  readonly place: Place;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly hostname: string;
}

/** Longer than any history, so certificates are renewed only for a new role. */
const YEAR_MS = 365 * 24 * 3_600_000;

export class AgentProcess {
  readonly scope: Scope;
  readonly executor: Executor;
  private readonly dependencies: AgentDependencies;
  private readonly options: AgentOptions;
  readonly claims: NodeClaims;
  /** What the node's networks were told last, by network. */
  readonly views = new Map<string, NetworkView>();
  private readonly users: ContainerUsers;
  private readonly agent: Agent;
  private readonly keeper: CertificateKeeper;

  constructor(dependencies: AgentDependencies, options: AgentOptions) {
    this.dependencies = dependencies;
    this.options = options;
    const { clock, random, scope } = dependencies;
    this.scope = scope;
    this.executor = new Executor({ clock, random, log: dependencies.log }, dependencies.containers);
    this.claims = new NodeClaims({
      clock,
      random,
      log: dependencies.log,
      file: dependencies.claims,
    });
    this.users = new ContainerUsers({
      scope,
      world: dependencies.world,
      random: dependencies.world.random(`${scope.name} users`),
      claims: this.claims,
      machine: dependencies.plainContainers,
      everywhere: dependencies.everywhere,
    });
    this.agent = this.makeAgent();
    this.keeper = this.makeKeeper();
    this.agent.onSession(({ managers, desiredRole }) => {
      if (managers.length > 0) {
        dependencies.managers.list = managers;
      }
      const listed = managers.some(({ nodeId }) => nodeId === options.nodeId);
      this.keeper.noteDesiredRole(desiredRole, managers.length === 0 ? undefined : listed);
    });
  }

  start(): void {
    void this.claims.start().then(() => this.agent.start());
    this.users.start();
    this.keeper.start();
  }

  get isConnected(): boolean {
    return this.agent.connection().state === 'connected';
  }

  /** The assignments that the agent holds now. */
  get assignments(): AssignmentSet | undefined {
    return Reflect.get(this.agent, 'assignments') as AssignmentSet | undefined;
  }

  private makeAgent(): Agent {
    const { clock, random, log, rpc, managers, world } = this.dependencies;
    const { place, nodeId, hostname } = this.options;
    const caller = this.caller();
    const dial = (address: string) => rpc.client(electionMethods, caller, placeOfAddress(address));
    return new Agent(
      {
        clock,
        random,
        log,
        ...(world.hasProbes && { elections: new ElectionListener({ clock, random, log, dial }) }),
        dialer: {
          dispatcher: (address): DispatcherService =>
            rpc.client(dispatcherMethods, caller, placeOfAddress(address)),
          logs: () => ({
            subscribe: () => nothing(),
            listen: () => nothing(),
            publish: async () => undefined,
          }),
        },
        tasks: this.executor,
        network: this.network(),
        logs: { serve: () => new Promise(() => undefined) },
        channels: { join: () => undefined, stop: () => undefined },
        figures: { serve: (address, signal) => this.reportFigures(address, signal) },
        volumes: this.executor.volumes,
        marks: this.executor.volumes.marks,
        claims: this.claims,
      },
      {
        nodeId,
        managers: managers.list,
        description: describe(hostname, world),
        address: hostOf(place),
        vtepAddress: hostOf(place),
      },
    );
  }

  private async reportFigures(leader: string, signal: AbortSignal): Promise<void> {
    const { clock, log, rpc, world, containers } = this.dependencies;
    const use = world.nanoCpusOfTask;
    if (use !== undefined) {
      await new FigureReporter({
        clock,
        log,
        dial: (address) => rpc.client(figureReportMethods, this.caller(), placeOfAddress(address)),
        measure: async () =>
          nodeFigures(
            this.options.nodeId,
            containers.running().map(({ id }) => taskFigures({ taskId: id, nanoCpus: use() })),
          ),
      }).serve(leader, signal);
    }
  }

  private network() {
    const { clock, random } = this.dependencies;
    const listeners = new Set<(networkId: string, version: number) => void>();
    return {
      setIdentity: () => undefined,
      removeView: (networkId: string) => void this.views.delete(networkId),
      retainViews: async () => undefined,
      setView: (view: NetworkView) => {
        this.views.set(view.networkId, view);
        clock.after(1 + random.next() * 30, () => {
          for (const listener of listeners) {
            listener(view.networkId, view.version);
          }
        });
      },
      onEncryption: () => () => undefined,
      onApplied: (listener: (networkId: string, version: number) => void) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    };
  }

  private caller(): Caller {
    const { scope, role } = this.dependencies;
    const { place, nodeId, clusterId } = this.options;
    const peer: Peer = { kind: 'node', nodeId, role: role(), clusterId, address: hostOf(place) };
    return { scope, place, peer };
  }

  /** The daemon's real keeper, with certificates that are only a role. */
  private makeKeeper(): CertificateKeeper {
    const { rpc, clock, log, role, managers, certify, takeUp } = this.dependencies;
    const { nodeId, clusterId } = this.options;
    const identity = (held: NodeRole): Identity => {
      return { nodeId, clusterId, role: held, certificateChainPem: '', keyPem: '', rootPem: '' };
    };
    return new CertificateKeeper(
      {
        clock,
        log,
        identity: new CurrentIdentity(identity(role())),
        renewals: {
          renew: async (_before, addresses) => {
            let failure: unknown = new Error('no manager is known');
            for (const address of addresses) {
              try {
                const remote = rpc.client(renewalMethods, this.caller(), placeOfAddress(address));
                return identity(await remote.renew({ nodeId }, localContext()));
              } catch (error) {
                failure = error;
              }
            }
            throw failure;
          },
          renewAt: () => clock.now() + YEAR_MS,
        },
        save: async (renewed) => certify(renewed.role),
        managers: () => managers.list.map(({ address }) => address),
        onRole: async (renewed) => takeUp(renewed),
      },
      { listed: managers.list.some((manager) => manager.nodeId === nodeId) },
    );
  }
}

async function* nothing(): AsyncGenerator<never, void, undefined> {}

export function localContext(signal = new AbortController().signal) {
  return { peer: { kind: 'local' } as const, signal };
}

function raise(text: string): never {
  throw new Error(text);
}

function describe(hostname: string, { hasFeatures, mirrorSteps }: World) {
  const plain = node({ id: hostname }).description ?? raise('no description');
  const { type, kernel, programs } = MIRROR_PLUGIN;
  const drbd = mirrorSteps ? [kernel, programs].map((name) => ({ type, name })) : [];
  return { ...plain, engine: { ...plain.engine, plugins: hasFeatures ? [...FEATURE_PLUGINS, ...drbd] : [] } };
}
