// Samples of figures.
import { type NodeFigures, NOT_PROBED, type TaskFigures } from '../../shared/model/figures.ts';

export function taskFigures(over: Partial<TaskFigures> = {}): TaskFigures {
  return { taskId: 't1', serviceId: 'web', nanoCpus: 0, memoryBytes: 0, ...NOT_PROBED, ...over };
}

export function nodeFigures(nodeId: string, tasks: readonly TaskFigures[] = []): NodeFigures {
  const totals = { totalNanoCpus: 4e9, totalMemoryBytes: 8e9, totalDiskBytes: 9e10 };
  return {
    nodeId,
    machine: { at: 1, nanoCpus: 1e9, memoryBytes: 2e9, diskBytes: 3e9, load: 0.5, ...totals },
    tasks,
  };
}
