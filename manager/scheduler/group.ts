// Groups tasks that the scheduler can place together: same service, spec version and host ports. Nodes are then filtered
// once for the whole group.
import { isBound } from '../../shared/api/port_address.ts';
import { memo } from '../../shared/memo.ts';
import { taskSpecOf } from '../../shared/model/task_spec.ts';
import type { PortConfig } from '../../shared/model/networks/endpoint.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { TaskSpec } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';

export interface Demand {
  readonly serviceId: Id;
  readonly specVersion: number;
  readonly spec: TaskSpec;
  /** Host-mode ports as `8080/tcp`, without those that the node chooses itself. */
  readonly hostPorts: readonly string[];
  /** A host-mode port names its addresses. */
  readonly hasBoundPort: boolean;
}

export function demandOf(task: Task): Demand {
  return {
    serviceId: task.serviceId,
    specVersion: task.specVersion,
    spec: taskSpecOf(task),
    hostPorts: hostPortsOf(task),
    hasBoundPort: hostPortsIn(task).hasBoundPort,
  };
}

const NO_PORTS: readonly PortConfig[] = [];
/** Tasks of one version share their ports, which may be thousands. */
const hostPortsAmong = memo((ports: readonly PortConfig[]) => {
  const list: readonly string[] = ports
    .filter((port) => port.mode === 'host' && port.published > 0)
    .map(portKey);
  const hasBoundPort = ports.some((port) => port.mode === 'host' && isBound(port));
  return { list, hasBoundPort, key: list.join(',') + (hasBoundPort ? '@' : '') };
});

function hostPortsIn({ endpoint }: Task) {
  return hostPortsAmong(endpoint?.ports ?? NO_PORTS);
}

export function hostPortsOf(task: Task): readonly string[] {
  return hostPortsIn(task).list;
}

function portKey(port: PortConfig): string {
  return `${port.published}/${port.protocol}`;
}

/** Tasks of equal key have equal demands. */
export function groupKey(task: Task): string {
  return `${task.serviceId}@${task.specVersion}:${hostPortsIn(task).key}`;
}
