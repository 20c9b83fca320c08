// Connects the measuring parts to this node's containers, and makes the report that the leader asks for.
import type { Socket } from 'node:net';
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import { NOT_PROBED } from '../../shared/model/figures.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { FigureReporterDependencies } from '../../worker/agent/figure_reporter.ts';
import type { TaskManager } from '../../worker/agent/task_manager.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { connectLoopback } from '../../worker/kernel/sockets/loopback_connection.ts';
import { readMachine } from '../../worker/measures/machine_counters.ts';
import { MetricProber } from '../../worker/measures/metric_prober.ts';
import { Sampler } from '../../worker/measures/sampler.ts';
import { openUseFiles } from '../../worker/measures/use_files.ts';
import type { ContainerRuntime } from '../../worker/runtime/runtime.ts';
import type { NodeNetwork } from './node_network.ts';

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
    open: async (id) => {
      const places = runtime.living.countersOf(id);
      return places === undefined ? undefined : await openUseFiles(places);
    },
    readMachine: () => readMachine(root),
  });
}

export function taskMeasurer(
  parts: Parts & { readonly sampler: Sampler; readonly network: NodeNetwork },
  tasks: Pick<TaskManager, 'list'>,
  nodeId: Id,
): FigureReporterDependencies['measure'] {
  const { clock, sampler } = parts;
  const prober = new MetricProber({ clock, connect: (taskId, port) => connectInside(parts, taskId, port) });
  return async ({ probes }, signal) => {
    const [{ machine, containers }, probed] = await Promise.all([
      sampler.latest(),
      prober.probe(probes, signal),
    ]);
    const [networkProblem] = parts.network.plane.problems;
    return {
      nodeId,
      machine,
      ...(networkProblem !== undefined && { networkProblem }),
      tasks: tasks.list().flatMap(({ id, serviceId }) => {
        const use = containers.get(id);
        return use === undefined
          ? []
          : [{ taskId: id, serviceId, ...use, ...(probed.get(id) ?? NOT_PROBED) }];
      }),
    };
  };
}

async function connectInside({ clock, runtime }: Parts, taskId: Id, port: number): Promise<Socket> {
  const init = runtime.living.initOf(taskId);
  if (init === undefined) {
    throw new Error('the container does not run');
  }
  try {
    return await connectLoopback({ clock }, `/proc/${init.pid}/ns/net`, port);
  } catch (error) {
    throw hasErrno(error, 'ECONNREFUSED')
      ? new Error(`nothing listens on 127.0.0.1:${port} in the container`)
      : error;
  }
}
