// Tasks in the Engine API's JSON.
import { taskContainerId } from '../../../shared/ids.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { assignedResources } from '../../../shared/model/named_resources.ts';
import type { Network } from '../../../shared/model/network.ts';
import type { Task } from '../../../shared/model/task.ts';
import { taskSpecOf } from '../../../shared/model/task_spec.ts';
import { compact, listOrNothing, mapOrNothing, numberOrNothing, textOrNothing, timestamp } from './fields.ts';
import { writeAttachedNetwork } from './network.ts';
import { writeGenericResource, writePort, writeTaskSpec } from './service.ts';

export function writeTask(task: Task, networks: ReadonlyMap<Id, Network>): Record<string, unknown> {
  const { status } = task;
  const resources =
    task.nodeId === '' ? undefined : listOrNothing(assignedResources(task).map(writeGenericResource));
  return compact({
    ID: task.id,
    Version: { Index: task.meta.version },
    CreatedAt: timestamp(task.meta.createdAt),
    UpdatedAt: timestamp(task.meta.updatedAt),
    Labels: mapOrNothing(task.labels) ?? {},
    Spec: writeTaskSpec(taskSpecOf(task)),
    ServiceID: task.serviceId,
    Slot: numberOrNothing(task.slot),
    NodeID: textOrNothing(task.nodeId),
    // Docker's command reads the first name, and the API's description has the second.
    GenericResources: resources,
    AssignedGenericResources: resources,
    Status: compact({
      Timestamp: timestamp(status.timestamp),
      State: status.state,
      Message: textOrNothing(status.message),
      Err: textOrNothing(status.error),
      ContainerStatus: status.container && {
        // Agents report the runtime's id, which clients do not know.
        ContainerID: containerIdOf(task),
        PID: status.container.pid,
        ExitCode: status.container.exitCode,
      },
      PortStatus: compact({ Ports: listOrNothing(status.ports.map(writePort)) }),
    }),
    DesiredState: isJobDone(task) ? 'complete' : task.desiredState,
    JobIteration: task.jobIteration === undefined ? undefined : { Index: task.jobIteration },
    // Not in Docker: the task that this one moves to another node.
    Replaces: task.replaces,
    NetworksAttachments: listOrNothing(
      task.networks.flatMap((attachment) => {
        const network = networks.get(attachment.networkId);
        return network === undefined
          ? []
          : [{ Network: writeAttachedNetwork(network), Addresses: attachment.addresses }];
      }),
    ),
  });
}

function isJobDone({ jobIteration, status, desiredState }: Task): boolean {
  return jobIteration !== undefined && status.state === 'complete' && desiredState !== 'remove';
}

/** As users know the container. The runtime knows a task's container by the task's id. */
export function containerIdOf(task: Task): string {
  return task.work === 'container' ? taskContainerId(task.id) : task.claim.containerId;
}
