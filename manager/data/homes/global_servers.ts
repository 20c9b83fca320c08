// Finds the global services that depend on a home. A global service makes no claims, so it follows no data by itself: its
// constraints must change when the home does. Pure.
import type { Service } from '../../../shared/model/service.ts';
import { SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import { flagOf } from './claims.ts';
import { nextTask } from './next_task.ts';
import { copyOn, writerOf } from './records.ts';
import { allows, type Site, siteOf } from './whereabouts.ts';

/** Those that write the data, and can run nowhere but at its home. */
export function globalServers(view: ReadView, names: readonly string[], site: Site): readonly Service[] {
  const dependsOn = (service: Service, name: string): boolean => {
    const { spec } = service;
    const constraints = spec.task.placement?.constraints ?? [];
    const home = copyOn(view, name, site.nodeId);
    if (home?.state !== 'home' || !allows(view, constraints, home)) {
      return false;
    }
    const isConfined = () =>
      [...view.all('node')].every(
        ({ id }) => id === home.nodeId || !allows(view, constraints, siteOf(view, id)),
      );
    const isOnlyServer = home.isDatabase === true && writerOf(home, spec.name) !== undefined;
    const use = dataUses(nextTask(view, service, 1)).find((one) => one.name === name && one.isWritten);
    return use !== undefined && (isConfined() || (isOnlyServer && !flagOf(SHARED_WRITES_LABEL, use, spec)));
  };
  const found = names.flatMap((name) =>
    view.servicesByData(name).filter((one) => one.spec.mode.kind === 'global' && dependsOn(one, name)),
  );
  return [...new Map(found.map((service) => [service.id, service])).values()];
}

/** The volumes and folders that the service writes. */
export function namesWrittenBy(view: ReadView, service: Service): readonly string[] {
  return dataUses(nextTask(view, service, 1))
    .filter(({ isWritten, isShared }) => isWritten && !isShared)
    .map(({ name }) => name);
}
