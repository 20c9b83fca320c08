// Leads a task to the nodes that report a plugin's volume, if its mount cannot create that volume. Elsewhere a mount without
// a driver would make an empty local volume, and an external one would fail.
import { EXTERNAL_LABEL } from '../../shared/api/stack_names.ts';
import type { Mount } from '../../shared/model/container.ts';
import type { Node } from '../../shared/model/node.ts';
import { suitsTask } from '../../shared/model/placement/processor.ts';
import type { TaskSpec } from '../../shared/model/service.ts';
import { pluginOf } from '../../shared/model/volumes/volume_options.ts';
import { once } from '../../shared/once.ts';
import { bindingCopies } from '../data/homes/records.ts';
import type { DataSources } from './data_placement.ts';
import { type Filter, onNodes } from './filters.ts';

/** For mounts that name no plugin, because the spec was stored before a node reported the volume. */
export function neededVolumes(sources: DataSources, spec: TaskSpec): readonly Filter[] {
  const { view, places, resources } = sources;
  const awaitsPlugins = once(() =>
    [...resources.nodes()].some(({ node }) => node.status.state === 'unknown' && hasPlugin(node)),
  );
  return namedVolumes(spec)
    .filter(({ volume }) => pluginOf(volume?.driver?.name) === undefined)
    .filter(({ source }) => places.pluginOf(source) !== undefined || awaitsPlugins())
    .filter(({ source }) => bindingCopies(view, source).length === 0)
    .map(({ source }) => having(sources, source));
}

/**
 * For external volumes. If no suitable node that is up reports one, any node may try, because its plugin may know more by now.
 * A drained or paused node counts, so its tasks wait until another node reports the volume.
 */
export function wishedVolumes(sources: DataSources, spec: TaskSpec): readonly Filter[] {
  const { places, resources } = sources;
  const isAtHand = ({ source }: Mount) =>
    [...resources.nodes()].some(
      ({ node }) => places.get(node.id, source) && node.status.state === 'ready' && suitsTask(spec, node),
    );
  return namedVolumes(spec)
    .filter(({ volume }) => pluginOf(volume?.driver?.name) && volume?.labels[EXTERNAL_LABEL] !== undefined)
    .filter(isAtHand)
    .map(({ source }) => having(sources, source));
}

function namedVolumes({ container }: TaskSpec): readonly Mount[] {
  return container.mounts.filter(({ type, source }) => type === 'volume' && source && !source.includes('{{'));
}

function hasPlugin({ description }: Node): boolean {
  return (description?.engine.plugins ?? []).some(({ type, name }) => type === 'Volume' && pluginOf(name));
}

function having({ places }: DataSources, name: string): Filter {
  const plugin = places.pluginOf(name);
  return {
    name: 'plugin-volume',
    applies: () => true,
    admits: (_demand, { node }) => places.get(node.id, name) !== undefined,
    explain:
      plugin === undefined
        ? () => 'waiting until all nodes have reported their volumes'
        : onNodes(`volume ${name} of the plugin ${plugin} is missing`),
  };
}
