// The JSON of figures. shared/api/figures.ts describes it for clients.
import type { MachineFigures, NodeFigures, Use } from '../../../../shared/model/figures.ts';
import type { AutoscaleStatus } from '../../../../shared/model/service.ts';
import { timestamp } from '../../fields.ts';

export function writeUse({ at, nanoCpus, memoryBytes }: Use & { readonly at: number }) {
  return { Read: timestamp(at), NanoCPUs: nanoCpus, MemoryBytes: memoryBytes };
}

export function writeMachine(machine: MachineFigures) {
  return {
    ...writeUse(machine),
    TotalNanoCPUs: machine.totalNanoCpus,
    TotalMemoryBytes: machine.totalMemoryBytes,
    DiskBytes: machine.diskBytes,
    TotalDiskBytes: machine.totalDiskBytes,
    Load: machine.load,
  };
}

export function writeFigures(nodes: readonly NodeFigures[]) {
  return {
    Nodes: nodes.map(({ nodeId, machine, networkProblem }) => ({
      ID: nodeId,
      ...writeMachine(machine),
      ...(networkProblem !== undefined && { NetworkProblem: networkProblem }),
    })),
    Tasks: nodes.flatMap(({ nodeId, tasks }) =>
      tasks.map((task) => ({
        ID: task.taskId,
        NodeID: nodeId,
        ServiceID: task.serviceId,
        NanoCPUs: task.nanoCpus,
        MemoryBytes: task.memoryBytes,
      })),
    ),
  };
}

export function writeAutoscale({ last, note }: AutoscaleStatus) {
  return {
    ...(last && { ScaledAt: timestamp(last.at), From: last.from, To: last.to, Reason: last.reason }),
    ...(note !== '' && { Note: note }),
  };
}
