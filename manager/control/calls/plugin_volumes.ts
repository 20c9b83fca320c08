// What the leader knows of the volumes of plugins, and a single node cannot: whose a name is, and whether it is in use. Pure.
import { EXTERNAL_LABEL } from '../../../shared/api/stack_names.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { pluginOf } from '../../../shared/model/volumes/volume_options.ts';
import { isPerTask, nameFor } from '../../../shared/task_data.ts';
import { bindingCopies } from '../../data/homes/records.ts';
import type { HomeSources } from '../../data/homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';

const PLACEHOLDER = /\{\{.*\}\}/;

/**
 * Names the plugin in each new mount that names only its volume. Otherwise a node without that volume would make an empty
 * local one. The label keeps such a node from creating it with the plugin.
 * @param stored the spec that this one replaces
 */
export function withPlugins(sources: HomeSources, spec: ServiceSpec, stored?: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  const mounts = container.mounts.map((mount): Mount => {
    const name =
      mount.source !== '' && namesOnlyVolume(mount) ? pluginFor(sources, mount, stored) : undefined;
    if (name === undefined) {
      return mount;
    }
    const labels = { ...mount.volume?.labels, [EXTERNAL_LABEL]: 'true' };
    return { ...mount, volume: { noCopy: false, ...mount.volume, labels, driver: { name, options: {} } } };
  });
  return mounts.every((mount, index) => mount === container.mounts[index])
    ? spec
    : { ...spec, task: { ...spec.task, container: { ...container, mounts } } };
}

/** True if a service, or a task that may still run, mounts one of the volumes. A name with placeholders stands for many. */
export function isMounted(view: ReadView, names: readonly string[]): boolean {
  const mountsOne = ({ type, source }: Mount) =>
    type === 'volume' && names.some((name) => fits(name, source));
  // No later task returns to a volume that is named after an earlier one.
  const namesOne = (mount: Mount) => mountsOne(mount) && !isPerTask(mount.source);
  const hasOne = (task: Task) =>
    containerSpecOf(task).mounts.some((mount) =>
      mountsOne({ ...mount, source: nameFor(task, mount.source) ?? mount.source }),
    );
  return (
    [...view.all('service')].some(({ spec }) => spec.task.container.mounts.some(namesOne)) ||
    [...view.all('task')].some((task) => !isTerminal(task.status.state) && hasOne(task))
  );
}

function namesOnlyVolume({ type, volume }: Mount): boolean {
  const hasOptions = Object.keys(volume?.driver?.options ?? {}).length > 0;
  return (
    type === 'volume' && !volume?.driver?.name && !hasOptions && volume?.labels[STACK_LABEL] === undefined
  );
}

/** A mount that the service has already keeps its kind, whatever nodes report now. */
function pluginFor(
  { view, places }: HomeSources,
  { source }: Mount,
  stored: ServiceSpec | undefined,
): string | undefined {
  const before = stored?.task.container.mounts.find((one) => one.type === 'volume' && one.source === source);
  if (before !== undefined) {
    return pluginOf(before.volume?.driver?.name);
  }
  const plugin = places.pluginOf(source);
  return plugin !== undefined && bindingCopies(view, source).length === 0 ? plugin : undefined;
}

function fits(name: string, source: string): boolean {
  const [beginning = '', end] = source.split(PLACEHOLDER);
  return end === undefined ? name === source : name.startsWith(beginning) && name.endsWith(end);
}
