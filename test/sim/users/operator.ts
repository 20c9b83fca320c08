// Simulates the operator. It activates drained nodes again. It removes machines that are lost for good, with the
// documented calls, and sets up new ones. A refused call is repeated later.
import type { NodeSpec } from '../../../shared/model/node.ts';
import { localContext } from '../machine/agent_process.ts';
import type { Fleet } from '../fleet.ts';
import type { Host } from '../machine/host.ts';
import { type Scope, within, type World } from '../world.ts';

export interface OperatorDependencies {
  readonly world: World;
  readonly scope: Scope;
  readonly fleet: Fleet;
}

const LOOK_MS = 500;
/** Longer than the limit that the real call has. */
const ANSWER_MS = 12_000;
/** More machines would take longer and show nothing new. */
const MAX_MACHINES = 8;
/**
 * How long no role may have changed. A change that is under way needs the managers that answered a moment ago, ms.
 */
const ROLES_AT_REST_MS = 3_000;
const PATIENCE_MS = 10_000;

export class Operator {
  private readonly dependencies: OperatorDependencies;
  /** The node ids of lost machines that are still in the cluster. */
  private readonly lost = new Set<string>();
  /** How many lost machines have been replaced. */
  replaced = 0;
  /** True when a machine will be lost as soon as the others can do without it. */
  private doomed = false;
  /** Losses that will be tried again. The cluster is not at rest before. */
  private putOff = 0;
  private rolesChangedAt = 0;
  private underWay = 0;

  constructor(dependencies: OperatorDependencies) {
    this.dependencies = dependencies;
  }

  /** What the operator still has to do; undefined when that is nothing. */
  get todo(): string | undefined {
    if (this.underWay > 0) {
      return `${this.underWay} calls under way`;
    }
    if (this.putOff > 0) {
      return 'a machine is about to be lost';
    }
    return this.lost.size === 0 ? undefined : `${[...this.lost].join()} to be removed`;
  }

  /** No role may change while a machine is lost or about to be. */
  private get busy(): boolean {
    return this.doomed || this.lost.size > 0;
  }

  /** Changes a node's spec through the API of the leader. */
  setNode(host: Host | undefined, change: Partial<NodeSpec>): void {
    if (host === undefined || (change.desiredRole !== undefined && this.busy)) {
      return;
    }
    this.update(host.nodeId, change).catch(() => undefined);
  }

  /**
   * Loses a machine for good and sets up another one, at the same address or a new one. Waits as long as that would
   * destroy the majority, because then only `--force-new-cluster` helps.
   */
  replace(host: Host, sameAddress: boolean, giveUpAt = this.dependencies.world.now + PATIENCE_MS): void {
    const { fleet, world, scope } = this.dependencies;
    if (this.lost.size > 0 || !fleet.hosts.includes(host)) {
      return;
    }
    if (!this.survivesWithout(host)) {
      this.doomed = world.now < giveUpAt;
      if (this.doomed) {
        this.putOff += 1;
        world.schedule(scope, LOOK_MS, () => {
          this.putOff -= 1;
          this.replace(host, sameAddress, giveUpAt);
        });
      }
      return;
    }
    this.doomed = false;
    world.log('operator', `${host.name} is lost for good`);
    this.setUpAnew(host, sameAddress);
  }

  /**
   * A node cannot find the cluster if all managers that it knows were demoted or replaced, as in Swarm. This happens to
   * workers, and to managers that have not joined raft yet. Such a node leaves by force and joins again.
   */
  readmitStranded(): void {
    const { fleet } = this.dependencies;
    const standing = new Set(fleet.seeds().map(({ address }) => address));
    const stranded = fleet.hosts.find(
      ({ role, member, knownManagers }) =>
        (role === 'worker' || member === undefined) &&
        knownManagers.every(({ address }) => !standing.has(address)),
    );
    if (stranded !== undefined && !this.busy) {
      this.setUpAnew(stranded, true);
    }
  }

  /** Removes the machine from the cluster and sets up another one. */
  setUpAnew(host: Host, sameAddress: boolean): void {
    const { fleet } = this.dependencies;
    fleet.lose(host);
    this.lost.add(host.nodeId);
    this.remove(host.nodeId, () => {
      fleet.join(fleet.add(host.options.role, fleet.seeds(), sameAddress ? host.place : undefined));
    });
  }

  /** Adds a machine. */
  extend(role: Host['role']): void {
    const { fleet, world } = this.dependencies;
    if (!this.busy && fleet.hosts.length < MAX_MACHINES && fleet.seeds().length > 0) {
      this.rolesChangedAt = world.now;
      fleet.join(fleet.add(role, fleet.seeds()));
    }
  }

  /** Activates all drained nodes. */
  activateAll(): void {
    if (this.underWay > 0) {
      return;
    }
    for (const node of this.dependencies.fleet.leader()?.manager?.parts.store.view.all('node') ?? []) {
      if (node.spec.availability !== 'active') {
        this.update(node.id, { availability: 'active' }).catch(() => undefined);
      }
    }
  }

  private survivesWithout(host: Host): boolean {
    const { fleet, world } = this.dependencies;
    const leader = fleet.leader()?.manager;
    const members = leader?.raft?.status().members;
    if (leader === undefined || members === undefined) {
      return false;
    }
    const nodes = [...leader.parts.store.view.all('node')];
    const atRest =
      members.every(({ learner }) => !learner) &&
      nodes.every((node) => node.spec.desiredRole === node.role) &&
      fleet.hosts.every(({ role, nodeId }) =>
        nodes.some(({ id, role: other }) => id === nodeId && role === other),
      ) &&
      members.length === fleet.seeds().length &&
      world.now - this.rolesChangedAt > ROLES_AT_REST_MS;
    const left = members.filter(({ nodeId }) => nodeId !== host.nodeId).length;
    return atRest && left >= Math.floor(members.length / 2) + 1;
  }

  private remove(nodeId: string, done: () => void): void {
    const { world, scope } = this.dependencies;
    const again = () => world.schedule(scope, LOOK_MS, () => this.remove(nodeId, done));
    within(world, scope, ANSWER_MS, this.tryToRemove(nodeId)).then((removed) => {
      if (removed) {
        world.log('operator', `${nodeId} is removed`);
        this.lost.delete(nodeId);
        this.replaced += 1;
        done();
      } else {
        again();
      }
    }, again);
  }

  /** `node demote`, then `node rm --force`, which is refused until the node has left raft. */
  private async tryToRemove(nodeId: string): Promise<boolean> {
    const { fleet } = this.dependencies;
    const leader = fleet.leader()?.manager;
    if (leader === undefined) {
      return false;
    }
    if (leader.parts.store.view.get('node', nodeId) === undefined) {
      return true;
    }
    await this.update(nodeId, { desiredRole: 'worker' });
    await leader.control.removeNode({ ref: nodeId, force: true }, localContext());
    return true;
  }

  private async update(nodeId: string, change: Partial<NodeSpec>): Promise<void> {
    const { world, scope } = this.dependencies;
    this.underWay += 1;
    try {
      await within(world, scope, ANSWER_MS, this.callUpdate(nodeId, change));
    } finally {
      this.underWay -= 1;
    }
  }

  private async callUpdate(nodeId: string, change: Partial<NodeSpec>): Promise<void> {
    const { fleet, world } = this.dependencies;
    const control = fleet.leader()?.manager?.control;
    const node = await control?.getNode({ ref: nodeId }, localContext());
    if (control === undefined || node === undefined) {
      return;
    }
    const changed = { ...node.spec, ...change };
    if (changed.desiredRole !== node.spec.desiredRole) {
      this.rolesChangedAt = world.now;
    }
    await control.updateNode({ ref: node.id, version: node.meta.version, spec: changed }, localContext());
    world.log('operator', `${nodeId} ${JSON.stringify(change)}`);
  }
}
