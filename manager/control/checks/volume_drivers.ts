// Refuses a spec that gives a volume another driver than the one that has its data, because its tasks would start empty. Pure.
import { isOneOff } from '../../../shared/api/one_off.ts';
import type { Mount } from '../../../shared/model/container.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import { LOCAL_DRIVER, pluginOf } from '../../../shared/model/volumes/volume_options.ts';
import { hostsText } from '../../data/words/waits.ts';
import { bindingCopies, hasStarted } from '../../data/homes/records.ts';
import type { HomeSources } from '../../data/homes/whereabouts.ts';
import { precondition } from '../errors.ts';

interface Owner {
  readonly driver: string;
  readonly where: string;
}

/** Judges only mounts that are new, or name another driver. @param stored absent for a new service */
export function checkDrivers(sources: HomeSources, spec: ServiceSpec, stored?: Service): void {
  // A one-off command has the mounts of its service.
  const mounts = isOneOff(spec) ? [] : spec.task.container.mounts;
  for (const mount of mounts.filter(({ type, source }) => type === 'volume' && source !== '')) {
    const { source } = mount;
    const driver = driverOf(mount);
    if (driverIn(stored?.spec.task.container.mounts ?? [], source) === driver) {
      continue;
    }
    const owner = ownerOf(sources, source, stored);
    if (owner !== undefined && owner.driver !== driver) {
      throw precondition(
        `volume ${source} has its data with the driver ${owner.driver}${owner.where}, so it would be empty with the driver ${driver}: keep the driver ${owner.driver}, or use another name for the new volume`,
      );
    }
  }
}

/** Reports are missing after an election, so the tasks that have run count too. */
function ownerOf({ view, places }: HomeSources, name: string, stored?: Service): Owner | undefined {
  const homes = bindingCopies(view, name);
  const drivers = [
    homes.length > 0 ? LOCAL_DRIVER : places.pluginOf(name),
    ...(stored === undefined ? [] : view.tasksByService(stored.id))
      .filter(hasStarted)
      .map((task) => driverIn(containerSpecOf(task).mounts, name)),
  ];
  const driver = drivers.find((one) => one !== undefined);
  return driver === undefined
    ? undefined
    : { driver, where: homes.length > 0 ? ` on ${hostsText(homes)}` : '' };
}

function driverIn(mounts: readonly Mount[], name: string): string | undefined {
  const mount = mounts.find(({ type, source }) => type === 'volume' && source === name);
  return mount && driverOf(mount);
}

function driverOf({ volume }: Mount): string {
  return pluginOf(volume?.driver?.name) ?? LOCAL_DRIVER;
}
