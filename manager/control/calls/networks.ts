// The calls on networks. They refuse specs that can never work. The allocator chooses subnets and VXLAN identifiers.
import { patternTest } from '../../../shared/pattern_match.ts';
import { newId } from '../../../shared/ids.ts';
import {
  type Cidr,
  cidrHasIp,
  cidrsOverlap,
  formatCidr,
  formatIp,
  parseCidr,
} from '../../../shared/model/networks/cidr.ts';
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Network, NetworkSpec } from '../../../shared/model/networks/network.ts';
import { addressesOf } from '../../../shared/model/node.ts';
import { type Task, taskStateRank } from '../../../shared/model/task.ts';
import type { ListRequest, Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { CallRunner } from '../call_runner.ts';
import { reliesOnIngress } from '../checks/domains.ts';
import { inUse, invalid, nameTaken, notPermitted } from '../errors.ts';
import { compileFilters, type FilterRules, labelRule } from '../filters.ts';
import { resolve } from '../reference.ts';
import { validateNetworkSpec } from '../checks/network_spec.ts';

/** Docker matches network ids by part, and names by a regular expression. */
const rules = (
  view: ReadView,
  nameTests: ReadonlyMap<string, (name: string) => boolean>,
): FilterRules<Network> => ({
  id: { test: (network, value) => network.id.includes(value) },
  name: { test: (network, value) => nameTests.get(value)?.(network.spec.name) === true },
  label: labelRule((network) => network.spec.labels),
  driver: { test: (network, value) => network.spec.driver === value },
  scope: { test: (_network, value) => value === 'swarm', values: ['swarm', 'global', 'local'] },
  // The predefined networks belong to each node and are not in the store.
  type: { test: (_network, value) => value === 'custom', values: ['custom', 'builtin'] },
  dangling: {
    test: (network, value) => isDangling(view, network) === (value === 'true' || value === '1'),
    values: ['true', 'false', '1', '0'],
  },
});

/** True when no service or task uses the network. The ingress network is never dangling. */
function isDangling(view: ReadView, network: Network): boolean {
  const used = view.servicesByNetwork(network.id).length > 0 || view.tasksByNetwork(network.id).length > 0;
  return !used && !network.spec.ingress;
}

export class NetworkCalls {
  private readonly calls: CallRunner;

  constructor(calls: CallRunner) {
    this.calls = calls;
  }

  list(request: ListRequest, context: CallContext): Promise<readonly Network[]> {
    const nameTests = new Map(request.filters['name']?.map((value) => [value, patternTest(value)]));
    return this.calls.read(context, (view) =>
      [...view.all('network')].filter(compileFilters(request.filters, rules(view, nameTests))),
    );
  }

  get(request: Reference, context: CallContext): Promise<Network> {
    return this.calls.read(context, (view) => resolve(view, 'network', request.ref));
  }

  async create(request: { readonly spec: NetworkSpec }, context: CallContext): Promise<Network> {
    validateNetworkSpec(request.spec);
    const id = newId(this.calls.random);
    return this.calls.writeObject(context, 'network', (tx) => {
      createNetwork(tx, request.spec, id);
      return id;
    });
  }

  async remove(request: Reference, context: CallContext): Promise<void> {
    await this.calls.write(context, (tx) => removeNetwork(tx, request.ref));
  }
}

/** @param spec a valid one */
export function createNetwork(tx: WriteTransaction, spec: NetworkSpec, id: Id): void {
  checkNewNetwork(tx, spec);
  tx.create('network', { id, meta: { version: 0, createdAt: 0, updatedAt: 0 }, spec, subnets: [] });
}

export function removeNetwork(tx: WriteTransaction, ref: string): void {
  const network = resolve(tx, 'network', ref);
  checkUnused(tx, network);
  tx.remove('network', network.id);
}

export function checkNewNetwork(view: ReadView, spec: NetworkSpec): void {
  checkNetworkRelease(view, spec);
  checkBesideOthers(view, spec);
  checkBesideNodes(view, spec);
}

export function checkNetworkRelease(view: ReadView, { driver }: NetworkSpec): void {
  const part = `a network of the swarm with driver ${driver}`;
  const problem = driver === 'overlay' ? undefined : upgradeProblem(view.all('node'), 'local-networks', part);
  if (problem !== undefined) {
    throw invalid(problem);
  }
}

function checkBesideOthers(view: ReadView, spec: NetworkSpec): void {
  const [namesake] = view.byFoldedName('network', spec.name);
  if (namesake !== undefined) {
    throw nameTaken(`network with name ${namesake.spec.name} already exists`);
  }
  const subnets = subnetsOfSpec(spec);
  if (!spec.ingress && subnets.length === 0) {
    return;
  }
  for (const other of view.all('network')) {
    if (spec.ingress && other.spec.ingress) {
      throw nameTaken(`ingress network (${other.spec.name}) is already present`);
    }
    const taken = [...subnetsOfSpec(other.spec), ...prefixes(other.subnets.map(({ subnet }) => subnet))];
    if (taken.some((one) => subnets.some((two) => cidrsOverlap(one, two)))) {
      throw notPermitted(
        `Pool overlaps with other one on this address space: network ${other.spec.name} holds it`,
      );
    }
  }
}

/** A user may choose a subnet around the nodes, but not one with a node's address: tasks could not reach that node. */
function checkBesideNodes(view: ReadView, spec: NetworkSpec): void {
  // macvlan and ipvlan are made for the nodes' own subnet.
  const subnets = ['overlay', 'bridge'].includes(spec.driver) ? subnetsOfSpec(spec) : [];
  for (const node of subnets.length === 0 ? [] : view.all('node')) {
    for (const address of addressesOf(node)) {
      const subnet = subnets.find((one) => cidrHasIp(one, address));
      if (subnet !== undefined) {
        throw notPermitted(
          `subnet ${formatCidr(subnet)} contains ${formatIp(address)}, the address of node ${node.description?.hostname ?? node.id}, so tasks on it could not reach the node: choose another subnet`,
        );
      }
    }
  }
}

function subnetsOfSpec(spec: NetworkSpec): readonly Cidr[] {
  return prefixes(spec.ipam.configs.map((config) => config.subnet ?? ''));
}

function prefixes(texts: readonly string[]): readonly Cidr[] {
  return texts.map((text) => parseCidr(text)).filter((cidr) => cidr !== undefined);
}

function checkUnused(view: ReadView, network: Network): void {
  const { name } = network.spec;
  if (network.spec.ingress) {
    checkIngressUnused(view);
  }
  const [service] = view
    .servicesByNetwork(network.id)
    .filter((one) => attaches(one.spec.task.networks, network.id));
  if (service !== undefined) {
    throw inUse(`network ${name} is in use by service ${service.spec.name}`);
  }
  const [task] = view.tasksByNetwork(network.id, goesOn(view));
  if (task !== undefined) {
    throw inUse(`network ${name} is in use by task ${describe(view, task)}`);
  }
}

/**
 * False for a task that is ending, or whose service was just removed. `stack rm` removes the networks right after the
 * services, before the orchestrator has stopped the tasks. Their nodes keep the network until the last task has ended.
 */
function goesOn(view: ReadView): (task: Task) => boolean {
  const running = taskStateRank('running');
  const hasService = new Map<string, boolean>();
  return ({ work, serviceId, desiredState, status }) => {
    if (!hasService.has(serviceId)) {
      hasService.set(serviceId, view.get('service', serviceId) !== undefined);
    }
    return (
      (work === 'address-claim' || hasService.get(serviceId) === true) &&
      taskStateRank(desiredState) <= running &&
      taskStateRank(status.state) <= running
    );
  };
}

/** No command shows the tasks of plain containers, so the text names the container. */
function describe(view: ReadView, { id, name, nodeId, work }: Task): string {
  const host = view.get('node', nodeId)?.description?.hostname ?? nodeId;
  return work === 'container' ? name : `${id}: container ${name} on node ${host}`;
}

function checkIngressUnused(view: ReadView): void {
  for (const service of view.all('service')) {
    if (
      service.spec.endpoint?.ports.some((port) => port.mode === 'ingress') ||
      reliesOnIngress(view, service.spec)
    ) {
      throw inUse(`ingress network cannot be removed because service ${service.spec.name} depends on it`);
    }
  }
}

/** A service that has just left the network may still hold an address there. It does not count as a user. */
function attaches(attachments: readonly { readonly target: string }[], networkId: Id): boolean {
  return attachments.some((attachment) => attachment.target === networkId);
}
