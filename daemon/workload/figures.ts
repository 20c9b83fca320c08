// Connects the measuring parts to this node's containers, and makes the report that the leader asks for.
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import { NOT_PROBED } from '../../shared/model/figures.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { FigureReporterDependencies } from '../../worker/agent/figure_reporter.ts';
import type { TaskManager } from '../../worker/agent/task_manager.ts';
import { readMachine } from '../../worker/measures/machine_counters.ts';
import { Sampler } from '../../worker/measures/sampler.ts';
import { readUse } from '../../worker/measures/use_counters.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';

interface Parts {
  readonly clock: Clock;
  readonly log: Logger;
  readonly runtime: ContainerRuntime;
}

export function createSampler({ clock, log, runtime }: Parts, root: string): Sampler {
  return new Sampler({
    clock,
    log,
    running: () => runtime.list().filter(({ phase }) => phase === 'running'),
    readUse: async (id) => {
      const places = runtime.living.countersOf(id);
      return places === undefined ? undefined : await readUse(places);
    },
    readMachine: () => readMachine(root),
  });
}

export function taskMeasurer(
  { sampler }: Parts & { readonly sampler: Sampler },
  tasks: Pick<TaskManager, 'list'>,
  nodeId: Id,
): FigureReporterDependencies['measure'] {
  return async () => {
    const { machine, containers } = await sampler.latest();
    return {
      nodeId,
      machine,
      tasks: tasks.list().flatMap(({ id, serviceId }) => {
        const use = containers.get(id);
        return use === undefined ? [] : [{ taskId: id, serviceId, ...use, ...NOT_PROBED }];
      }),
    };
  };
}
