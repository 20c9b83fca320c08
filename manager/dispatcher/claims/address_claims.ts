// Turns the address claims of plain containers (`docker run` on an attachable network) into tasks, or refuses them. Such a
// task runs nothing and holds addresses, which the allocator gives it. These functions run inside a transaction.
import { isIP } from 'node:net';
import {
  type AddressClaim,
  type ClaimRefusal,
  type ClaimRefusalCode,
  claimProblem,
  isRefusalCode,
  MAX_CLAIM_NAMES_PER_NODE,
  MAX_CLAIMS_PER_NODE,
  namesLength,
  quoted,
} from '../../../shared/model/networks/address_claim.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Network } from '../../../shared/model/networks/network.ts';
import {
  type AddressClaimTask,
  isAddressClaimTask,
  isTerminal,
  type Task,
} from '../../../shared/model/task.ts';
import { MAX_CHANGES_PER_TRANSACTION, type ReadView, type WriteTransaction } from '../../store/api.ts';

/** Says what is wrong with the claim by itself. Its texts come from the node, and may have any length before this check. */
export function checkClaim(claim: AddressClaim): ClaimRefusal | undefined {
  const problem = claimProblem(claim) ?? addressProblem(claim.addresses);
  return problem === undefined ? undefined : refusal(claim, 'bad-attachment', problem);
}

function addressProblem(addresses: readonly string[]): string | undefined {
  const families = addresses.map(isIP);
  const odd = addresses.find((_, position) => families[position] === 0);
  if (odd !== undefined) {
    return `${quoted(odd)} is no IP address`;
  }
  return new Set(families).size < families.length
    ? 'at most one address of each family can be asked for'
    : undefined;
}

/**
 * Deletes tasks that the node does not claim any more, as many as one transaction takes. They need no end state, because
 * the node says that nothing uses them.
 * @returns how many, and whether more are left
 */
export function release(
  tx: WriteTransaction,
  nodeId: Id,
  isOver: (claimId: Id) => boolean,
): { readonly released: number; readonly left: boolean } {
  const over = claimTasksOf(tx, nodeId).filter(({ claim }) => isOver(claim.id));
  const now = over.slice(0, MAX_CHANGES_PER_TRANSACTION);
  for (const { id } of now) {
    tx.remove('task', id);
  }
  return { released: now.length, left: over.length > now.length };
}

/**
 * Makes tasks for the claims that have none. Existing tasks stay as they are.
 * @param claims accepted by `checkClaim`, at most as many as one transaction takes
 */
export function serve(
  tx: WriteTransaction,
  nodeId: Id,
  claims: readonly AddressClaim[],
  newTaskId: () => Id,
): { readonly made: number; readonly refusals: readonly ClaimRefusal[] } {
  const held = [...claimTasksOf(tx, nodeId)];
  const refusals: ClaimRefusal[] = [];
  let made = 0;
  for (const claim of claims) {
    const known = held.find((task) => task.claim.id === claim.id);
    if (known !== undefined) {
      refusals.push(...rejectionOf(known));
      continue;
    }
    const outcome = serveOne(tx, nodeId, claim, held, newTaskId);
    if ('code' in outcome) {
      refusals.push(outcome);
    } else {
      tx.create('task', outcome);
      held.push(outcome);
      made += 1;
    }
  }
  return { made, refusals };
}

function serveOne(
  tx: WriteTransaction,
  nodeId: Id,
  claim: AddressClaim,
  held: readonly AddressClaimTask[],
  newTaskId: () => Id,
): AddressClaimTask | ClaimRefusal {
  const network = networkOf(tx, claim.target);
  if (network === undefined) {
    return refusal(claim, 'network-not-found', `network ${claim.target} not found`);
  }
  if (!network.spec.attachable || network.spec.ingress) {
    return refusal(claim, 'not-attachable', `network ${claim.target} not manually attachable`);
  }
  const isOn = ({ claim: other, spec }: AddressClaimTask) =>
    other.containerId === claim.containerId && spec.networks[0]?.target === network.id;
  if (held.some((task) => isOn(task) && !isTerminal(task.status.state))) {
    const text = `container ${claim.containerName} is on network ${network.spec.name} already`;
    return refusal(claim, 'already-attached', text);
  }
  if (held.length >= MAX_CLAIMS_PER_NODE) {
    const text = `containers of this node are on ${MAX_CLAIMS_PER_NODE} networks together already: stop some`;
    return refusal(claim, 'too-many-attachments', text);
  }
  const names = held.reduce((sum, task) => sum + namesLength(task.claim), namesLength(claim));
  if (names > MAX_CLAIM_NAMES_PER_NODE) {
    const text = `names and aliases of this node's containers have more than ${MAX_CLAIM_NAMES_PER_NODE} characters: use fewer`;
    return refusal(claim, 'too-many-attachments', text);
  }
  return newTask(newTaskId(), nodeId, network.id, claim, tx.now);
}

/** Finds the network by id, by name, or by the beginning of its id, like Docker. */
function networkOf(view: ReadView, target: string): Network | undefined {
  const exact = view.get('network', target) ?? view.byName('network', target)[0];
  if (exact !== undefined) {
    return exact;
  }
  const [first, ...others] = view.byIdPrefix('network', target);
  return others.length === 0 ? first : undefined;
}

function newTask(id: Id, nodeId: Id, networkId: Id, claim: AddressClaim, now: number): AddressClaimTask {
  return {
    id,
    work: 'address-claim',
    meta: { version: 0, createdAt: 0, updatedAt: 0 },
    name: claim.containerName,
    labels: {},
    serviceId: '',
    serviceName: '',
    slot: 0,
    nodeId,
    spec: { networks: [{ target: networkId, aliases: claim.aliases, driverOptions: {} }] },
    specVersion: 0,
    desiredState: 'running',
    status: {
      state: 'new',
      timestamp: now,
      message: 'a container asks for the network',
      error: '',
      ports: [],
    },
    networks: [],
    claim,
  };
}

/** The allocator's refusal of a claim, from the status of its task. The reaper deletes the task soon. */
export function rejectionOf(task: Task): readonly ClaimRefusal[] {
  const { status } = task;
  return task.work === 'address-claim' && status.state === 'rejected' && isRefusalCode(status.message)
    ? [refusal(task.claim, status.message, status.error)]
    : [];
}

function claimTasksOf(view: ReadView, nodeId: Id): readonly AddressClaimTask[] {
  return view.tasksByNode(nodeId).filter(isAddressClaimTask);
}

function refusal(claim: AddressClaim, code: ClaimRefusalCode, message: string): ClaimRefusal {
  return { claimId: claim.id, code, message };
}
