// Refuses a spec that gives a plugin's volume other options than it has. A node without the volume would create a second one
// from them. Nodes report no options, so specs and tasks tell them. They may be secrets, and stay out of the error. Pure.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { EXTERNAL_LABEL } from '../../../shared/api/stack_names.ts';
import type { ContainerSpec, Mount } from '../../../shared/model/container.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { pluginOf, type VolumeOptions } from '../../../shared/model/volumes/volume_options.ts';
import { hasStarted } from '../../data/homes/records.ts';
import type { HomeSources } from '../../data/homes/whereabouts.ts';
import { precondition } from '../errors.ts';

/** What a mount tells a plugin to create. */
interface Definition {
  readonly name: string;
  readonly plugin: string;
  readonly options: VolumeOptions;
}

interface Use extends Definition {
  readonly service: string;
}

/** The options of the previous spec pass too, so that a rollback stays possible. @param stored absent for a new service */
export function checkPluginOptions(sources: HomeSources, spec: ServiceSpec, stored?: Service): void {
  const own = [stored?.spec, stored?.previousSpec].flatMap((one) =>
    one === undefined ? [] : definitionsIn(one.task.container),
  );
  // A one-off command has the mounts of its service.
  const wanted = isOneOff(spec) ? [] : definitionsIn(spec.task.container);
  for (const definition of wanted.filter((one) => !own.some((other) => same(one, other)))) {
    const { name, plugin, options } = definition;
    const uses = usesOf(sources, definition);
    const [first] = uses;
    if (first !== undefined && !uses.some((use) => same(use.options, options))) {
      throw precondition(
        `volume ${name} exists with other options, and its plugin ${plugin} cannot change them: keep those of service ${first.service}, or use another name for the new volume. Or first remove the services that mount it, and then the volume on each node. The plugin may then delete its data`,
      );
    }
  }
}

/** Tasks that have started prove their options. None if the volume is not known to exist, so that a typo can be corrected. */
function usesOf({ view, places }: HomeSources, { name, plugin }: Definition): readonly Use[] {
  const usesIn = (container: ContainerSpec, service: string) =>
    definitionsIn(container)
      .filter((one) => one.name === name && one.plugin === plugin)
      .map((one) => ({ ...one, service }));
  const services = view.servicesByData(name);
  const proven = services.flatMap(({ id, spec }) =>
    view
      .tasksByService(id)
      .filter(hasStarted)
      .flatMap((task) => usesIn(containerSpecOf(task), spec.name)),
  );
  return proven.length > 0 || places.pluginOf(name) !== plugin
    ? proven
    : services.flatMap(({ spec }) => usesIn(spec.task.container, spec.name));
}

function definitionsIn({ mounts }: ContainerSpec): readonly Definition[] {
  return mounts.map(definitionOf).filter((one) => one !== undefined);
}

/** An external mount creates nothing. */
function definitionOf({ type, source, volume }: Mount): Definition | undefined {
  const plugin = pluginOf(volume?.driver?.name);
  const isNamed = type === 'volume' && source !== '';
  return plugin !== undefined && isNamed && volume?.labels[EXTERNAL_LABEL] === undefined
    ? { name: source, plugin, options: volume?.driver?.options ?? {} }
    : undefined;
}
