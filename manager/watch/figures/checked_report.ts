// Keeps only what a node may say: figures of its own tasks, and readings that the leader asked for. Pure.
import {
  type MetricProbe,
  type NodeFigures,
  NOT_PROBED,
  type ProbeResult,
  type TaskFigures,
} from '../../../shared/model/figures.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ReadView } from '../../store/api.ts';

/** A node's reason for a missing reading is shown to users, on one line. */
const PROBLEM_MAX_LENGTH = 160;
/** A problem of the network comes with advice. */
const NETWORK_PROBLEM_MAX_LENGTH = 400;

export function checkedReport(
  view: ReadView,
  nodeId: Id,
  probes: readonly MetricProbe[],
  report: NodeFigures,
): NodeFigures {
  const asked = new Map(probes.map(({ taskId, queries }) => [taskId, queries]));
  const tasks = new Map<Id, TaskFigures>();
  for (const told of report.tasks) {
    const task = view.get('task', told.taskId);
    if (task?.nodeId === nodeId) {
      const queries = asked.get(task.id);
      const { readings, problem } = queries === undefined ? NOT_PROBED : checkedResult(queries, told);
      const { nanoCpus, memoryBytes } = told;
      // The ids are the store's strings, so they take no further memory.
      tasks.set(task.id, {
        taskId: task.id,
        serviceId: task.serviceId,
        nanoCpus,
        memoryBytes,
        readings,
        problem,
      });
    }
  }
  const networkProblem = plainLine(report.networkProblem ?? '', NETWORK_PROBLEM_MAX_LENGTH);
  return {
    nodeId,
    machine: report.machine,
    tasks: [...tasks.values()],
    ...(networkProblem !== '' && { networkProblem }),
  };
}

function checkedResult(queries: readonly string[], { readings, problem }: ProbeResult): ProbeResult {
  return {
    readings: queries.flatMap((asked) => readings.find(({ query }) => query === asked) ?? []),
    problem: plainLine(problem, PROBLEM_MAX_LENGTH),
  };
}

function plainLine(text: string, length: number): string {
  return text.slice(0, length).replace(/[^ -~]/g, '?');
}
