// The objects of the store in short. Every field is named here, so that a new field of a spec never reaches a browser by itself.
import { addressesOf } from '../../../shared/api/port_address.ts';
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { readPolicy } from '../../../shared/autoscale/policy.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import { isEncrypted, type Network } from '../../../shared/model/networks/network.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { type ContainerTask, isTerminal, isUnhealthy } from '../../../shared/model/task.ts';
import { wantedReplicas } from '../../../shared/model/wanted_replicas.ts';
import type {
  NetworkSummary,
  NodeSummary,
  PortSummary,
  ServiceSummary,
  TaskSummary,
} from '../../../shared/api/overview.ts';
import { countTasks } from '../../control/calls/services.ts';
import { isUpToDate } from '../../control/calls/tasks.ts';
import { dataWaitOf } from '../../data/advice/waiters.ts';
import type { ReadView } from '../../store/api.ts';
import { backupsOfService, leftOutOfService } from '../../data/backup_status/backups.ts';
import { mirrorsOfService } from '../../data/advice/mirror_news.ts';

const STACK_LABEL = 'com.docker.stack.namespace';
/** Workers write the errors of tasks. A longer one is cut. */
export const MAX_TEXT_CHARACTERS = 500;
/** A wait for data has commands, which must not be cut. */
export const MAX_WAIT_CHARACTERS = 2_000;
/** A name with a placeholder is left out once for each task. */
const MAX_LEFT_OUT = 20;

export function nodeName(node: Node): string {
  return node.description?.hostname || node.spec.name || node.id;
}

/** Without the digest, which nobody reads. */
export function imageName(spec: ServiceSpec): string {
  return spec.task.container.image.replace(/@.*$/, '');
}

/** @param downSince undefined when the node went down before this manager's log begins */
export function summarizeNode(node: Node, downSince: number | undefined): NodeSummary {
  const { description, managerStatus, status } = node;
  const lostSince =
    managerStatus?.unreachableSince ??
    (status.state === 'down' ? (downSince ?? node.meta.updatedAt) : undefined);
  return {
    ID: node.id,
    Name: nodeName(node),
    Role: managerStatus?.leader === true ? 'leader' : node.role,
    State: status.state,
    Availability: node.spec.availability,
    ...(lostSince !== undefined && { LostSince: lostSince }),
    Address: status.address,
    Version: description?.engine.version ?? '',
    Platform:
      description === undefined ? '' : `${description.platform.os}/${description.platform.architecture}`,
    Resources: {
      NanoCPUs: description?.resources.nanoCpus ?? 0,
      MemoryBytes: description?.resources.memoryBytes ?? 0,
    },
    Labels: node.spec.labels,
  };
}

export function summarizeService(view: ReadView, service: Service): ServiceSummary {
  const { spec, previousSpec, updateStatus, endpoint } = service;
  const counts = countTasks(view, service);
  const { policy } = readPolicy(spec);
  const backups = backupsOfService(view, service);
  const leftOut = leftOutOfService(view, service).slice(0, MAX_LEFT_OUT);
  const mirrors = mirrorsOfService(view, service);
  const addresses = new Map([
    ...spec.task.networks.map(({ target }) => [target, ''] as const),
    ...(endpoint?.virtualIps ?? [])
      .toReversed()
      .map(({ networkId, address }) => [networkId, address] as const),
  ]);
  return {
    ID: service.id,
    Name: spec.name,
    Stack: spec.labels[STACK_LABEL] ?? '',
    Image: imageName(spec),
    ...(previousSpec !== undefined && { PreviousImage: imageName(previousSpec) }),
    Mode: spec.mode.kind,
    Wanted: Math.max(counts.desiredTasks, wantedReplicas(service, view.all('node'))),
    Running: counts.runningTasks,
    Completed: counts.completedTasks,
    ...(isStoppedByUser(spec) && { Stopped: true }),
    ...((spec.task.restart?.condition ?? 'any') !== 'any' && { MayEnd: true }),
    ...(updateStatus !== undefined && {
      Update: { State: updateStatus.state, Message: updateStatus.message },
    }),
    ...(policy !== undefined && {
      Autoscale: { Min: policy.min, Max: policy.max, Note: service.autoscale?.note ?? '' },
    }),
    ...(service.schedule !== undefined && { NextRun: service.schedule.nextAt }),
    Ports: (endpoint?.ports ?? []).map(summarizePort),
    Networks: [...addresses].map(([ID, cidr]) => ({ ID, VirtualIP: cidr.replace(/\/.*$/, '') })),
    Constraints: spec.task.placement?.constraints ?? [],
    ...(backups.length > 0 && { Backups: backups }),
    ...(leftOut.length > 0 && { LeftOut: leftOut }),
    ...(mirrors.length > 0 && { Mirrors: mirrors }),
  };
}

export function summarizeTask(view: ReadView, task: ContainerTask, now: number): TaskSummary {
  const { status } = task;
  const wait = dataWaitOf({ view, now }, task);
  const error = wait?.text.slice(0, MAX_WAIT_CHARACTERS) ?? status.error.slice(0, MAX_TEXT_CHARACTERS);
  const hasEnded = isTerminal(status.state);
  const { nanoCpus = 0, memoryBytes = 0 } = task.spec.resources?.reservations ?? {};
  return {
    ID: task.id,
    ServiceID: task.serviceId,
    NodeID: task.nodeId,
    Slot: task.slot,
    State: status.state,
    DesiredState: task.desiredState,
    Since: status.timestamp,
    ...(wait !== undefined && { WaitsForData: true }),
    ...(error !== '' && { Error: error }),
    ...(hasEnded && status.container !== undefined && { ExitCode: status.container.exitCode }),
    ...(isUnhealthy(status) && { Unhealthy: true }),
    ...(status.blockedBy !== undefined && { Blocked: true }),
    ...(status.unready && { Unready: true }),
    ...(!hasEnded && !isUpToDate(view, task) && { Outdated: true }),
    ...(nanoCpus + memoryBytes > 0 && { Reserved: { NanoCPUs: nanoCpus, MemoryBytes: memoryBytes } }),
    ...(status.ports.length > 0 && { Ports: status.ports.map(summarizePort) }),
  };
}

export function summarizeNetwork({ id, spec, subnets }: Network): NetworkSummary {
  const { ingress, internal, attachable } = spec;
  const traits = { ingress, encrypted: isEncrypted(spec.driverOptions), internal, attachable };
  return {
    ID: id,
    Name: spec.name,
    Driver: spec.driver,
    Subnets: subnets.map(({ subnet }) => subnet),
    Traits: Object.entries(traits).flatMap(([name, has]) => (has ? [name] : [])),
  };
}

function summarizePort({ name, published, target, protocol, mode }: PortConfig): PortSummary {
  const addresses = addressesOf(name);
  return {
    ...(addresses && { Addresses: addresses }),
    Published: published,
    Target: target,
    Protocol: protocol,
    Mode: mode,
  };
}
