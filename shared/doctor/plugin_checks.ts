// Finds volume plugins that running tasks need, and that their node no longer lists. Pure.
import { namesText } from '../formats/amount_text.ts';
import type { Node } from '../model/node.ts';
import { missingDrivers } from '../model/placement/volume_drivers.ts';
import type { Task } from '../model/task.ts';
import { taskSpecOf } from '../model/task_spec.ts';
import { type Finding, READ_LOG } from './finding.ts';

interface Outage {
  readonly plugin: string;
  readonly hostname: string;
  readonly services: Set<string>;
}

/** A node that is not ready has its own finding, and so has a task that cannot start. */
export function checkPlugins(nodes: readonly Node[], tasks: readonly Task[]): readonly Finding[] {
  const ready = new Map(
    nodes.filter(({ status }) => status.state === 'ready').map((node) => [node.id, node]),
  );
  const outages = new Map<string, Outage>();
  for (const task of tasks) {
    const node = ready.get(task.nodeId);
    if (node === undefined || task.status.state !== 'running') {
      continue;
    }
    for (const plugin of missingDrivers(taskSpecOf(task), node)) {
      const key = `${node.id} ${plugin}`;
      const hostname = node.description?.hostname || node.id;
      const outage = outages.get(key) ?? { plugin, hostname, services: new Set<string>() };
      outage.services.add(task.serviceName);
      outages.set(key, outage);
    }
  }
  return Array.from(outages.values(), silentPlugin);
}

function silentPlugin({ plugin, hostname, services }: Outage): Finding {
  return {
    kind: 'plugin-silent',
    severity: 'warning',
    check: 'data',
    node: hostname,
    aspect: `plugin ${plugin}`,
    problem: `The volume plugin ${plugin} on ${hostname} does not answer, and tasks of ${namesText([...services].sort())} mount its volumes. Restart the plugin. Then restart the containers, because their mounts may have died with it: skein service update --force SERVICE`,
    command: READ_LOG,
  };
}
