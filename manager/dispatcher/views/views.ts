// Keeps the newest view of every network. It follows the commits and marks the networks and tasks that a change may concern.
// A marked view is built once in a pass, and gets a new version only if its content differs.
import type { Sliced } from '../../../shared/async/slices.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { isEncrypted, type Network } from '../../../shared/model/networks/network.ts';
import { isUp, type Node } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { reviseView, type ViewRevision } from '../../../shared/model/networks/view_revision.ts';
import type { HeldView } from '../../../shared/protocol/dispatcher.ts';
import { networkViewDigest } from '../../../shared/wire/calls/view.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import { avoiding } from '../liveness/avoided_hosts.ts';
import { buildView, recipientsOf } from './endpoint_view.ts';
import { NetworkMembers } from './network_members.ts';
import { endpointState, isPlaced, meshPorts } from './task_endpoint.ts';

interface Entry {
  readonly view: NetworkView | undefined;
  readonly recipients: ReadonlySet<Id>;
  /** Version of the last view, also after the view is gone. Versions never decrease. */
  readonly version: number;
  /** The version of the store from which the view was built. */
  readonly builtAt: number;
  /** Revisions that lead to this view, by the version that they start from. */
  readonly revisions: Map<number, ViewRevision>;
}

const NOTHING: Entry = {
  view: undefined,
  recipients: new Set(),
  version: 0,
  builtAt: -1,
  revisions: new Map(),
};

export class Views {
  private readonly store: { readonly view: ReadView };
  private readonly entryNodesOn: (networkId: Id) => Iterable<Id>;
  private readonly entries = new Map<Id, Entry>();
  private readonly members = new Map<Id, NetworkMembers>();
  private readonly dirty = new Set<Id>();
  /** The first view of each network that an earlier leader left, once it is built. Most nodes come back with its content. */
  private readonly inherited = new Map<Id, NetworkView | undefined>();
  /** Nodes whose hosts do not answer probes. */
  private readonly avoided = new Set<Id>();

  /**
   * Marks every network, so the first pass builds all views.
   * @param entryNodesOn the nodes that need a view for their proxies
   */
  constructor(store: { readonly view: ReadView }, entryNodesOn: (networkId: Id) => Iterable<Id> = () => []) {
    this.entryNodesOn = entryNodesOn;
    this.store = store;
    this.markAll();
    for (const networkId of this.dirty) {
      this.inherited.set(networkId, undefined);
    }
  }

  get isDirty(): boolean {
    return this.dirty.size > 0;
  }

  /** The networks whose views must be built. */
  get marked(): readonly Id[] {
    return [...this.dirty];
  }

  /** True when the network's view has every change up to this version of the store. */
  covers(networkId: Id, storeVersion: number): boolean {
    return !this.dirty.has(networkId) || (this.entries.get(networkId) ?? NOTHING).builtAt >= storeVersion;
  }

  /** True when the task's node lacks the view of one of its networks until the next build. */
  isAwaitedBy(task: Task): boolean {
    return (
      isPlaced(task) &&
      task.networks.some(
        ({ networkId }) => this.dirty.has(networkId) && !this.recipients(networkId).has(task.nodeId),
      )
    );
  }

  mark(networkId: Id): void {
    this.dirty.add(networkId);
  }

  markAll(): void {
    this.members.clear();
    for (const { id } of this.store.view.all('network')) {
      this.dirty.add(id);
    }
    for (const id of this.entries.keys()) {
      this.dirty.add(id);
    }
  }

  avoid(nodeId: Id, isAvoided: boolean): void {
    if (isAvoided === this.avoided.has(nodeId)) {
      return;
    }
    if (isAvoided) {
      this.avoided.add(nodeId);
    } else {
      this.avoided.delete(nodeId);
    }
    for (const networkId of this.networksOf(nodeId)) {
      this.dirty.add(networkId);
    }
  }

  /** The newest view for the node; undefined when the node is not on the network, or there is no view. */
  viewFor(nodeId: Id, networkId: Id): NetworkView | undefined {
    const entry = this.entries.get(networkId);
    return entry?.recipients.has(nodeId) ? entry.view : undefined;
  }

  /** The difference between this earlier view and the newest. Computed once for all nodes that have the earlier one. */
  revisionOf(known: NetworkView): ViewRevision | undefined {
    const { view, revisions } = this.entries.get(known.networkId) ?? NOTHING;
    if (view === undefined) {
      return undefined;
    }
    const revision = revisions.get(known.version) ?? reviseView(known, view);
    revisions.set(known.version, revision);
    return revision;
  }

  /** The inherited or the newest view, if it has the content of the node's. */
  recognise({ networkId, digest }: HeldView): NetworkView | undefined {
    for (const view of [this.inherited.get(networkId), this.entries.get(networkId)?.view]) {
      if (view !== undefined && networkViewDigest(view) === digest) {
        return view;
      }
    }
    return undefined;
  }

  forgetInherited(): void {
    this.inherited.clear();
  }

  versionOf(networkId: Id): number | undefined {
    return this.entries.get(networkId)?.view?.version;
  }

  recipients(networkId: Id): ReadonlySet<Id> {
    return this.entries.get(networkId)?.recipients ?? NOTHING.recipients;
  }

  /** Networks that the node takes part in. */
  networksOf(nodeId: Id): readonly Id[] {
    return [...this.entries].filter(([, entry]) => entry.recipients.has(nodeId)).map(([id]) => id);
  }

  /** Marks the networks that a committed change may concern. */
  follow(change: StoreChange): void {
    switch (change.table) {
      case 'network':
        this.dirty.add(change.object.id);
        return;
      case 'task':
        this.followTask(
          change.action === 'remove' ? undefined : change.object,
          change.action === 'create'
            ? undefined
            : change.action === 'update'
              ? change.previous
              : change.object,
        );
        return;
      case 'service':
        this.followService(change.object, change.action === 'update' ? change.previous : undefined);
        return;
      case 'node':
        this.followNode(change.object, change.action === 'update' ? change.previous : undefined);
        return;
      case 'cluster':
        this.followCluster(change.object, change.action === 'update' ? change.previous : undefined);
        return;
      default:
        return;
    }
  }

  /** Reads the marked tasks of a network, so that `rebuild` is short. Commits may come in between. */
  *readAhead(networkId: Id): Sliced<void> {
    const network = this.overlay(networkId);
    if (network !== undefined) {
      yield* this.membersOf(network).readAhead(this.store.view);
    }
  }

  /**
   * Builds a marked view.
   * @param storeVersion version of the newest commit. A changed view gets this version or a greater one.
   * @returns the nodes that need the new view, or must drop the view
   */
  rebuild(networkId: Id, storeVersion: number): ReadonlySet<Id> {
    const before = this.entries.get(networkId) ?? NOTHING;
    const after = this.next(networkId, before, storeVersion);
    this.dirty.delete(networkId);
    if (this.inherited.has(networkId)) {
      this.inherited.set(networkId, this.inherited.get(networkId) ?? after.view);
    }
    if (after.view === undefined && this.store.view.get('network', networkId) === undefined) {
      this.entries.delete(networkId);
    } else {
      this.entries.set(networkId, { ...after, builtAt: storeVersion });
    }
    return before.view === after.view
      ? before.recipients.symmetricDifference(after.recipients)
      : new Set([...before.recipients, ...after.recipients]);
  }

  private next(networkId: Id, before: Entry, storeVersion: number): Omit<Entry, 'builtAt'> {
    const { view } = this.store;
    const network = this.overlay(networkId);
    if (network === undefined) {
      this.members.delete(networkId);
      return { ...NOTHING, version: before.version };
    }
    const members = this.membersOf(network).refresh(view);
    const recipients = new Set([...recipientsOf(view, network, members), ...this.entryNodesOn(networkId)]);
    const built = buildView(view, network, members, recipients);
    const content = built && { ...built, services: built.services.map((one) => avoiding(one, this.avoided)) };
    if (content === undefined) {
      return { view: undefined, recipients, version: before.version, revisions: new Map() };
    }
    if (before.view !== undefined && same({ ...content, version: before.view.version }, before.view)) {
      return { ...before, recipients };
    }
    const version = Math.max(before.version + 1, storeVersion);
    return { view: { ...content, version }, recipients, version, revisions: new Map() };
  }

  private overlay(networkId: Id): Network | undefined {
    const network = this.store.view.get('network', networkId);
    return network?.vni === undefined ? undefined : network;
  }

  private membersOf(network: Network): NetworkMembers {
    const members = this.members.get(network.id) ?? new NetworkMembers(network);
    this.members.set(network.id, members);
    return members;
  }

  private markTask({ id, networks }: Task): void {
    for (const { networkId } of networks) {
      this.dirty.add(networkId);
      this.members.get(networkId)?.mark(id);
    }
  }

  /** Marks the task's networks when its endpoint appears, changes or disappears. */
  private followTask(after: Task | undefined, before: Task | undefined): void {
    const stateAfter = after && endpointState(after);
    const stateBefore = before && endpointState(before);
    const isSame =
      stateAfter === stateBefore &&
      (stateAfter === undefined ||
        (after?.nodeId === before?.nodeId &&
          same(after?.networks, before?.networks) &&
          same(after?.endpoint, before?.endpoint)));
    for (const task of isSame ? [] : [after, before]) {
      if (task !== undefined) {
        this.markTask(task);
      }
    }
  }

  private followService(service: Service, previous: Service | undefined): void {
    if (previous?.spec === service.spec && previous.endpoint === service.endpoint) {
      return;
    }
    // Without `previous` the service is new or removed.
    if (!same(meshPorts(previous?.endpoint), meshPorts(service.endpoint))) {
      for (const [networkId, members] of this.members) {
        if (members.isIngress) {
          this.dirty.add(networkId);
          members.markService(service.id);
        }
      }
    }
    for (const version of previous === undefined ? [service] : [service, previous]) {
      for (const { target } of version.spec.task.networks) {
        this.dirty.add(target);
      }
      for (const { networkId } of version.endpoint?.virtualIps ?? []) {
        this.dirty.add(networkId);
      }
    }
  }

  private followCluster(cluster: Cluster, previous: Cluster | undefined): void {
    if (previous?.networkKeys === cluster.networkKeys) {
      return;
    }
    for (const { id, spec } of this.store.view.all('network')) {
      if (isEncrypted(spec.driverOptions)) {
        this.dirty.add(id);
      }
    }
  }

  private followNode(node: Node, previous: Node | undefined): void {
    const unchanged =
      previous !== undefined &&
      previous.overlayIndex === node.overlayIndex &&
      previous.vtepAddress === node.vtepAddress &&
      previous.encryption?.incarnation === node.encryption?.incarnation &&
      isUp(previous) === isUp(node);
    if (unchanged) {
      return;
    }
    for (const task of this.store.view.tasksByNode(node.id)) {
      this.markTask(task);
    }
    for (const [networkId, entry] of this.entries) {
      if (entry.view?.ingress || entry.recipients.has(node.id)) {
        this.dirty.add(networkId);
      }
    }
  }
}
