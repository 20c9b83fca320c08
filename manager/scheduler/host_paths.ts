// Finds the nodes that have the folders and devices of a task, by asking them.
import { hostAccessOf } from '../../shared/container/host_access.ts';
import type { Task } from '../../shared/model/task.ts';
import type { Findings } from '../store/path_survey.ts';
import type { DataSources, Wait } from './data_placement.ts';
import { type Filter, onNodes } from './filters.ts';
import type { Demand } from './group.ts';

/** No event tells of a new device, a removed folder or a node that does not answer. */
export const LOOK_AGAIN_MS = 2_000;

/** NVIDIA's driver makes this file, though perhaps only at its first use. So it counts only if some node has it. */
const NVIDIA_CONTROL = '/dev/nvidiactl';

type Sources = Omit<DataSources, 'resources'>;

/** By path; undefined while answers are missing. A forecast asks nobody. */
export function survey(
  { places, storeNow }: Sources,
  paths: readonly string[],
): ReadonlyMap<string, Findings> | undefined {
  const found = new Map<string, Findings>();
  for (const path of paths) {
    const findings = storeNow === undefined ? new Map() : places.paths.ask(path, storeNow);
    if (findings !== undefined) {
      found.set(path, findings);
    }
  }
  return paths.every((path) => found.has(path)) ? found : undefined;
}

/** The task keeps its explanation while the nodes are asked. */
export function awaitAnswers({ status }: Task): Wait {
  return { explanation: status.error, retryInMs: LOOK_AGAIN_MS };
}

/** One filter for each device; undefined while answers are missing. */
export function deviceFilters(sources: Sources, { spec }: Demand): readonly Filter[] | undefined {
  const { devices = [], cdiNames = [] } = hostAccessOf(spec.container.labels);
  const cards = cdiNames.some((name) => name.startsWith('nvidia.com/gpu=')) ? [NVIDIA_CONTROL] : [];
  const found = survey(sources, [...devices.map(({ source }) => source), ...cards]);
  return (
    found &&
    [...found]
      .filter(
        ([path, findings]) => !cards.includes(path) || [...findings.values()].some(({ exists }) => exists),
      )
      .map(([path, findings]) => ({
        name: 'devices',
        applies: () => true,
        admits: (_demand, { node }) => findings.get(node.id)?.exists !== false,
        explain: onNodes(`device ${path} is missing`),
      }))
  );
}
