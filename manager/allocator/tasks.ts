// Moves a task from `new` to `pending`: gives it one address of each family on each of its networks, and a copy of its
// service's endpoint.
import type { NetworkAttachment } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import { firstSpecOf, hasDomains } from '../../shared/model/networks/domains.ts';
import type { Service } from '../../shared/model/service.ts';
import { isTerminal, type Task, PENDING_MESSAGE, taskStateRank } from '../../shared/model/task.ts';
import type { ReadView } from '../store/api.ts';
import { noRoom, resolveTarget } from './network_target.ts';
import { allocateClaim } from './address_claims.ts';
import type { UsedAddresses } from './used_addresses.ts';
import type { TaskOutcome, Wait } from './waiting.ts';

/** True for a task that waits for the allocator. */
export function needsAllocation(task: Task): boolean {
  return task.status.state === 'new' && !isTerminal(task.desiredState);
}

/** @param serviceWait why the task's service waits; undefined when it does not */
export function allocateTask(
  task: Task,
  serviceWait: string | undefined,
  view: ReadView,
  used: UsedAddresses,
  now: number,
): TaskOutcome {
  if (!needsAllocation(task)) {
    return { kind: 'settled' };
  }
  if (task.work === 'address-claim') {
    return allocateClaim(task, view, used, now);
  }
  const service = task.serviceId === '' ? undefined : view.get('service', task.serviceId);
  if (task.serviceId !== '' && (service?.endpoint === undefined || serviceWait !== undefined)) {
    const reason = serviceWait ?? `service ${task.serviceName} has no endpoint yet`;
    return { kind: 'wait', wait: { reason, keys: [`service:${task.serviceId}`] } };
  }
  const networks = attach(task, service, view, used);
  if ('wait' in networks) {
    return { kind: 'wait', wait: networks.wait };
  }
  const status = {
    ...task.status,
    state: 'pending' as const,
    timestamp: now,
    message: PENDING_MESSAGE,
    error: '',
  };
  const endpoint = service?.endpoint;
  return {
    kind: 'done',
    task: {
      ...task,
      status,
      networks: networks.attachments,
      ...(endpoint === undefined ? {} : { endpoint }),
    },
  };
}

/** The task with the reason why it waits; undefined when its status has that reason already. */
export function explainWait(task: Task, reason: string, now: number): Task | undefined {
  if (task.status.error === reason || taskStateRank(task.status.state) > taskStateRank('new')) {
    return undefined;
  }
  return { ...task, status: { ...task.status, timestamp: now, error: reason } };
}

type AttachOutcome = { readonly attachments: readonly NetworkAttachment[] } | { readonly wait: Wait };

/** Takes addresses on all networks or on none. */
function attach(
  task: Task,
  service: Service | undefined,
  view: ReadView,
  used: UsedAddresses,
): AttachOutcome {
  const attachments: NetworkAttachment[] = [];
  const giveUp = (wait: Wait): AttachOutcome => {
    for (const { networkId, addresses } of attachments) {
      used.releaseAll(networkId, addresses, task.id);
    }
    return { wait };
  };
  for (const { target, aliases } of wishesOf(task, service, view, used)) {
    const resolved = resolveTarget(target, view);
    if (resolved.kind === 'wait') {
      return giveUp(resolved.wait);
    }
    const networkId = resolved.kind === 'overlay' ? resolved.network.id : resolved.networkId;
    if (attachments.some((attachment) => attachment.networkId === networkId)) {
      continue;
    }
    const addresses = resolved.kind === 'overlay' ? used.takeAddresses(networkId, task.id) : [];
    if (addresses === undefined) {
      return giveUp(noRoom(networkId, view, used));
    }
    const local = resolved.kind === 'node-local' ? resolved.spec : undefined;
    attachments.push({ networkId, addresses, aliases, ...(local !== undefined && { local }) });
  }
  return { attachments };
}

/** The networks of the task's spec, and the ingress network if published ports or domains need it. */
function wishesOf(
  task: Task,
  service: Service | undefined,
  view: ReadView,
  used: UsedAddresses,
): readonly { readonly target: Id; readonly aliases: readonly string[] }[] {
  const published = service?.endpoint?.ports.some((port) => port.mode === 'ingress') ?? false;
  const ingress = used.ingressNetworkId;
  return (published || lacksWayForProxies(task, service, view)) && ingress !== undefined
    ? [...task.spec.networks, { target: ingress, aliases: [] }]
    : task.spec.networks;
}

function lacksWayForProxies(task: Task, service: Service | undefined, view: ReadView): boolean {
  if (task.work !== 'container') {
    return false;
  }
  const first = firstSpecOf(task);
  return (
    (hasDomains(first) || (service !== undefined && hasDomains({ ...first, labels: service.spec.labels }))) &&
    !task.spec.networks.some(({ target }) => resolveTarget(target, view).kind === 'overlay')
  );
}
