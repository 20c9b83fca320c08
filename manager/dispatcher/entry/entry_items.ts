// Keeps what all entry nodes get: the routed services, their certificates and the ACME account. It follows the commits, and
// builds only the items that a change concerns. It also knows which entry nodes have released a stopping task.
import { readFront } from '../../../shared/api/front_labels.ts';
import type { Sliced } from '../../../shared/async/slices.ts';
import { memo } from '../../../shared/memo.ts';
import { adjust } from '../../../shared/model/counts.ts';
import type { Id, Labels } from '../../../shared/model/meta.ts';
import { domainsOf, hasDomains, namedByDomains } from '../../../shared/model/networks/domains.ts';
import type { EntryItem, RoutedService } from '../../../shared/model/networks/entry.ts';
import { isUp } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Stack } from '../../../shared/model/stack.ts';
import { acmeThumbprint, managersKnowChallenges, servedPem } from '../../certificates/served.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import { loansOf } from '../../store/domain_loans.ts';
import { isEntryNode, redirectersOf, rivalsFor } from '../../store/routes.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { lentService, partingService, routedService } from './routed_service.ts';

const ACCOUNT_ID = 'account';
const FRONT_ID = 'front';
const NO_NODES: ReadonlySet<Id> = new Set();

const frontOf = memo((labels: Labels) => readFront(labels).front);

const hostsOf = memo(
  ({ groups, redirects = [] }: RoutedService) =>
    new Set([...groups.flatMap(({ names }) => names), ...redirects].map(({ host }) => host)),
);

export interface EntryItemsDependencies {
  readonly store: { readonly view: ReadView };
  /** The node must get this item, or drop it. */
  readonly onItem: (nodeId: Id, itemId: string) => void;
  /** `nodesOn` has another answer for this network. */
  readonly onNetwork: (networkId: Id) => void;
}

export class EntryItems {
  private readonly dependencies: EntryItemsDependencies;
  private readonly items = new Map<string, EntryItem>();
  /** Includes entry nodes that are down. Empty before the first domain. */
  private readonly nodeIds = new Set<Id>();
  /** How many services the proxies reach by each network. */
  private readonly networkUses = new Map<Id, number>();
  /** For each stopping task: the entry nodes that have released it. */
  private readonly releases = new Map<Id, Set<Id>>();
  /** Of the open challenges, by host. */
  private readonly tokens = new Map<string, string>();
  /** The items by which each service lends its replicas. */
  private readonly lent = new Map<Id, readonly RoutedService[]>();
  /** Services without domains whose tasks may still have requests. */
  private readonly parting = new Set<Id>();
  private readonly avoided = new Set<Id>();
  private readonly stale = { services: new Set<Id>(), hosts: new Set<string>(), nodes: new Set<Id>() };

  constructor(dependencies: EntryItemsDependencies) {
    this.dependencies = dependencies;
    this.markAll();
  }

  private get view(): ReadView {
    return this.dependencies.store.view;
  }

  get isStale(): boolean {
    return this.stale.services.size + this.stale.nodes.size > 0;
  }

  itemFor(nodeId: Id, itemId: string): EntryItem | undefined {
    return this.nodeIds.has(nodeId) ? this.items.get(itemId) : undefined;
  }

  itemIdsFor(nodeId: Id): Iterable<string> {
    return this.nodeIds.has(nodeId) ? this.items.keys() : [];
  }

  /** The nodes that take part in the network for their proxies. */
  nodesOn(networkId: Id): ReadonlySet<Id> {
    return this.networkUses.has(networkId) ? this.nodeIds : NO_NODES;
  }

  release(nodeId: Id, taskIds: readonly Id[]): void {
    for (const taskId of taskIds) {
      this.releases.get(taskId)?.add(nodeId);
    }
    this.markParting();
  }

  /** True when no proxy uses the stopping task. A node without a session counts, because its proxy serves on. */
  isReleased(taskId: Id): boolean {
    return this.releases.has(taskId)
      ? this.haveAllReleased(taskId)
      : !this.stale.services.has(this.view.get('task', taskId)?.serviceId ?? '');
  }

  private haveAllReleased(taskId: Id): boolean {
    const released = this.releases.get(taskId);
    for (const nodeId of this.nodeIds) {
      if (!released?.has(nodeId) && !this.avoided.has(nodeId) && isUp(this.view.get('node', nodeId))) {
        return false;
      }
    }
    return true;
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
    this.markServicesOn(nodeId);
    this.markParting();
  }

  markAll(): void {
    for (const service of this.view.servicesWithDomains()) {
      this.markDomains(service);
    }
    for (const stack of this.view.all('stack')) {
      this.markGivers(stack);
    }
    for (const item of this.items.values()) {
      if (item.kind === 'service' && !item.isLent) {
        this.stale.services.add(item.id);
      } else if (item.kind === 'certificate') {
        this.stale.hosts.add(item.host);
      }
    }
    this.markNodes();
  }

  follow(change: StoreChange): void {
    if (change.table === 'service') {
      this.markDomains(change.object);
      this.markService(change.object.id);
      if (change.action === 'update') {
        this.markDomains(change.previous);
      }
    } else if (this.items.size > 0) {
      this.followOthers(change);
    }
  }

  /** Builds the marked items. Commits may come in between. */
  *rebuild(): Sliced<void> {
    const wasEmpty = this.items.size === 0;
    yield* emptied(this.stale.services, (serviceId) => this.buildService(serviceId));
    yield* emptied(this.stale.hosts, (host) => this.buildCertificate(host));
    const isUsed = this.items.size > Number(this.items.has(ACCOUNT_ID)) + Number(this.items.has(FRONT_ID));
    this.buildFront(isUsed);
    this.put(ACCOUNT_ID, isUsed ? this.account() : undefined);
    if (!isUsed) {
      this.nodeIds.clear();
      this.stale.nodes.clear();
    } else if (wasEmpty) {
      this.markNodes();
    }
    yield* emptied(this.stale.nodes, (nodeId) => this.judgeNode(nodeId));
  }

  private followOthers(change: StoreChange): void {
    switch (change.table) {
      case 'task':
        this.markService(change.object.serviceId);
        return;
      case 'node':
        this.stale.nodes.add(change.object.id);
        this.markServicesOn(change.object.id);
        this.markParting();
        return;
      case 'cluster':
        this.markNodes();
        this.markParting();
        return;
      case 'stack':
        this.markGivers(change.object);
        for (const giverId of this.lent.keys()) {
          this.stale.services.add(giverId);
        }
        return;
      case 'secret':
      case 'config':
        for (const { id } of this.view.servicesByRuleData(change.table, change.object.spec.name)) {
          this.stale.services.add(id);
        }
        return;
      case 'certificate':
        this.stale.hosts.add(change.object.id);
        return;
      default:
        return;
    }
  }

  private markDomains({ id, spec }: Service): void {
    for (const domain of domainsOf(spec)) {
      this.stale.services.add(id);
      for (const rival of rivalsFor(this.view, domain, id)) {
        this.stale.services.add(rival.id);
      }
    }
    for (const host of namedByDomains(spec).hosts) {
      this.stale.hosts.add(host);
      for (const rival of redirectersOf(this.view, host)) {
        this.stale.services.add(rival.id);
      }
    }
  }

  private markGivers({ plan }: Stack): void {
    for (const { id } of plan?.handovers ?? []) {
      this.stale.services.add(id);
    }
  }

  private markParting(): void {
    for (const serviceId of this.parting) {
      this.stale.services.add(serviceId);
    }
  }

  private markService(serviceId: Id): void {
    if (this.items.has(serviceId)) {
      this.stale.services.add(serviceId);
    }
  }

  private markServicesOn(nodeId: Id): void {
    for (const { serviceId } of this.view.tasksByNode(nodeId)) {
      this.markService(serviceId);
    }
  }

  private markNodes(): void {
    for (const { id } of this.view.all('node')) {
      this.stale.nodes.add(id);
    }
  }

  private buildService(serviceId: Id): void {
    const service = this.view.get('service', serviceId);
    const known = this.items.get(serviceId);
    const before = known?.kind === 'service' ? known : undefined;
    const isLending = this.buildLoans(serviceId, service);
    this.parting.delete(serviceId);
    const after =
      service && (isLending || hasDomains(service.spec))
        ? routedService(this.view, service, this.avoided)
        : before && this.partingItem(before);
    this.put(serviceId, after);
    this.countNetworks(after, 1);
    this.countNetworks(before, -1);
    const leaving = new Set(after?.leaving.map(({ taskId }) => taskId));
    for (const { taskId } of before?.leaving ?? []) {
      if (!leaving.has(taskId)) {
        this.releases.delete(taskId);
      }
    }
    for (const taskId of leaving) {
      this.releases.set(taskId, this.releases.get(taskId) ?? new Set());
    }
  }

  /** Undefined once no proxy has a request at the service's tasks. */
  private partingItem(before: RoutedService): RoutedService | undefined {
    const item = partingService(this.view, before);
    if (item.leaving.every(({ taskId }) => this.haveAllReleased(taskId))) {
      return undefined;
    }
    this.parting.add(item.id);
    return item;
  }

  /** @returns whether the service lends anything */
  private buildLoans(serviceId: Id, service: Service | undefined): boolean {
    const before = this.lent.get(serviceId) ?? [];
    const after = service
      ? loansOf(this.view, service).map((loan) => lentService(this.view, service, loan, this.avoided))
      : [];
    for (const item of [...before, ...after]) {
      this.put(
        item.id,
        after.find(({ id }) => id === item.id),
      );
      for (const host of hostsOf(item)) {
        this.stale.hosts.add(host);
      }
    }
    if (after.length === 0) {
      this.lent.delete(serviceId);
    } else {
      this.lent.set(serviceId, after);
    }
    return after.length > 0;
  }

  private countNetworks(service: RoutedService | undefined, step: number): void {
    for (const networkId of service?.networkIds ?? []) {
      const wasUsed = this.networkUses.has(networkId);
      adjust(this.networkUses, networkId, step);
      if (wasUsed !== this.networkUses.has(networkId)) {
        this.dependencies.onNetwork(networkId);
      }
    }
  }

  private buildFront(isUsed: boolean): void {
    const front = frontOf(clusterOf(this.view)?.spec.labels ?? {});
    const isSent = isUsed && front.trusted.length > 0;
    this.put(FRONT_ID, isSent ? { kind: 'front', id: FRONT_ID, front } : undefined);
  }

  private buildCertificate(host: string): void {
    const id = `certificate ${host}`;
    const isServed =
      this.view.servicesByHost(host).length > 0 ||
      [...this.lent.values()].flat().some((item) => hostsOf(item).has(host));
    const pem = isServed ? servedPem(this.view, host) : undefined;
    this.put(id, pem === undefined ? undefined : { kind: 'certificate', id, host, pem });
    const token = pem === undefined ? undefined : this.view.get('certificate', host)?.order?.token;
    if (token === undefined) {
      this.tokens.delete(host);
    } else {
      this.tokens.set(host, token);
    }
  }

  private account(): EntryItem | undefined {
    const thumbprint = acmeThumbprint(this.view);
    if (thumbprint === '') {
      return undefined;
    }
    const tokens = managersKnowChallenges(this.view) && [...this.tokens.values()];
    return { kind: 'account', id: ACCOUNT_ID, thumbprint, ...(tokens && { tokens }) };
  }

  private put(id: string, item: EntryItem | undefined): void {
    if (same(this.items.get(id), item)) {
      return;
    }
    if (item === undefined) {
      this.items.delete(id);
    } else {
      this.items.set(id, item);
    }
    for (const nodeId of this.nodeIds) {
      this.dependencies.onItem(nodeId, id);
    }
  }

  private judgeNode(nodeId: Id): void {
    const node = this.view.get('node', nodeId);
    const isEntry = node !== undefined && isEntryNode(this.view, node);
    if (isEntry === this.nodeIds.has(nodeId)) {
      return;
    }
    if (isEntry) {
      this.nodeIds.add(nodeId);
    } else {
      this.nodeIds.delete(nodeId);
    }
    for (const itemId of this.items.keys()) {
      this.dependencies.onItem(nodeId, itemId);
    }
    for (const networkId of this.networkUses.keys()) {
      this.dependencies.onNetwork(networkId);
    }
  }
}

/** Keys that come meanwhile wait for the next call. */
function* emptied(keys: Set<string>, build: (key: string) => void): Sliced<void> {
  for (const key of [...keys]) {
    keys.delete(key);
    build(key);
    yield;
  }
}
