// Gives a plain container's address claim the requested addresses, or any free ones. The task needs no scheduler, because
// the claim comes from its node. A user waits for the container, so a claim that cannot be served now is rejected with a
// code, and never waits.
import type { AddressClaim, ClaimRefusalCode } from '../../shared/model/networks/address_claim.ts';
import { type IpAddress, parseIp } from '../../shared/model/networks/cidr.ts';
import type { Network } from '../../shared/model/networks/network.ts';
import type { AddressClaimTask, Task } from '../../shared/model/task.ts';
import type { ReadView } from '../store/api.ts';
import { noRoom, resolveTarget } from './network_target.ts';
import type { UsedAddresses } from './used_addresses.ts';
import type { TaskOutcome } from './waiting.ts';

export function allocateClaim(
  task: AddressClaimTask,
  view: ReadView,
  used: UsedAddresses,
  now: number,
): TaskOutcome {
  const { claim } = task;
  const [config] = task.spec.networks;
  const target = config?.target ?? '';
  const network = view.get('network', target);
  if (network === undefined) {
    return rejected(task, 'network-not-found', `network ${claim.target} not found`, now);
  }
  const resolved = resolveTarget(target, view);
  if (resolved.kind === 'wait') {
    return { kind: 'wait', wait: resolved.wait };
  }
  const local = resolved.kind === 'node-local' ? resolved.spec : undefined;
  if (resolved.kind !== 'overlay' && local === undefined) {
    return rejected(task, 'not-attachable', `network ${claim.target} not manually attachable`, now);
  }
  const given = local === undefined ? addressesFor(task, claim, network, view, used) : { addresses: [] };
  if ('code' in given) {
    return rejected(task, given.code, given.message, now);
  }
  const status = { ...task.status, state: 'assigned' as const, timestamp: now, message: 'addresses given' };
  const networks = [
    {
      networkId: network.id,
      addresses: given.addresses,
      aliases: config?.aliases ?? [],
      ...(local !== undefined && { local }),
    },
  ];
  return { kind: 'done', task: { ...task, status: { ...status, error: '' }, networks } };
}

type Given =
  { readonly addresses: readonly string[] } | { readonly code: ClaimRefusalCode; readonly message: string };

function addressesFor(
  task: Task,
  claim: AddressClaim,
  network: Network,
  view: ReadView,
  used: UsedAddresses,
): Given {
  const wished: string[] = [];
  for (const text of claim.addresses) {
    const address = parseIp(text);
    const outcome = address === undefined ? 'outside' : used.takeThis(network.id, address, task.id);
    if (outcome === 'taken' || outcome === 'outside') {
      used.releaseAll(network.id, wished, task.id);
      return refusalOf(outcome, address, text, network);
    }
    wished.push(outcome);
  }
  const addresses = used.takeAddresses(network.id, task.id, wished);
  return addresses === undefined
    ? { code: 'no-free-address', message: noRoom(network.id, view, used).reason }
    : { addresses };
}

function refusalOf(
  outcome: 'taken' | 'outside',
  address: IpAddress | undefined,
  text: string,
  network: Network,
): Given {
  if (outcome === 'taken') {
    return {
      code: 'address-taken',
      message: `Address already in use: ${text} on network ${network.spec.name}`,
    };
  }
  const subnets = network.subnets
    .map(({ subnet }) => subnet)
    .filter((subnet) => address === undefined || subnet.includes(':') === (address.family === 6));
  const room =
    subnets.length === 0 ? 'it has no subnet of this family' : `choose one in ${subnets.join(' or ')}`;
  return {
    code: 'address-outside',
    message: `${text} is not in a subnet of network ${network.spec.name}: ${room}`,
  };
}

/** The dispatcher finds the code in the status message. The reaper deletes the task. */
function rejected(task: Task, code: ClaimRefusalCode, error: string, now: number): TaskOutcome {
  const status = { ...task.status, state: 'rejected' as const, timestamp: now, message: code, error };
  return { kind: 'done', task: { ...task, desiredState: 'remove', status } };
}
