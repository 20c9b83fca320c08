// Refuses a spec that gives a plugin's volume other options than it has. A node without the volume would create a second one
// from them. Specs and tasks tell the options, or else a digest from the nodes. They may be secrets, and stay out of the error. Pure.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { EXTERNAL_LABEL } from '../../../shared/api/stack_names.ts';
import type { ContainerSpec, Mount } from '../../../shared/model/container.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { pluginOf, type VolumeOptions } from '../../../shared/model/volumes/volume_options.ts';
import { optionsDigest } from '../../../shared/options_digest.ts';
import { hasStarted } from '../../data/homes/records.ts';
import { type HomeSources, siteOf } from '../../data/homes/whereabouts.ts';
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
    const keeper = first === undefined ? differingNode(sources, definition) : undefined;
    const differs =
      first === undefined ? keeper !== undefined : !uses.some((use) => same(use.options, options));
    if (differs) {
      const known = first === undefined ? `that it has on ${keeper}` : `of service ${first.service}`;
      throw precondition(
        `volume ${name} exists with other options, and its plugin ${plugin} cannot change them: keep those ${known}, or use another name for the new volume. Or first remove the services that mount it, and then the volume on each node. The plugin may then delete its data`,
      );
    }
  }
}

/** The name of a node that would reject these options, unless another node has them already. It knows that after `stack rm`. */
function differingNode(
  { view, places }: HomeSources,
  { name, plugin, options }: Definition,
): string | undefined {
  const wanted = optionsDigest(options);
  const digestOn = (nodeId: string) => {
    const told = places.get(nodeId, name);
    return told?.plugin === plugin ? told.optionsDigest : undefined;
  };
  const nodeIds = places.pluginNodes(name).filter((nodeId) => digestOn(nodeId) !== undefined);
  const [first] = nodeIds;
  // A mount without options takes those that the volume has.
  const isAccepted = wanted === undefined || nodeIds.some((nodeId) => digestOn(nodeId) === wanted);
  return first === undefined || isAccepted ? undefined : siteOf(view, first).hostname;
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
