// Which volume plugins a task needs, and which of them a node lacks. A node lists only the plugins that answer. Pure.
import type { Node } from '../node.ts';
import type { TaskSpec } from '../service.ts';
import { pluginOf } from '../volumes/volume_options.ts';

export function missingDrivers(spec: TaskSpec, node: Node): readonly string[] {
  const plugins = node.description?.engine.plugins ?? [];
  return foreignDrivers(spec).filter(
    (driver) => !plugins.some(({ type, name }) => type === 'Volume' && pluginOf(name) === driver),
  );
}

/** Drivers that a node has only by a plugin. */
export function foreignDrivers({ container }: TaskSpec): readonly string[] {
  const plugins = container.mounts.map(({ volume }) => pluginOf(volume?.driver?.name));
  return plugins.filter((plugin) => plugin !== undefined);
}
