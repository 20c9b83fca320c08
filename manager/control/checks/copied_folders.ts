// A person stops a service, copies its bound folders to another node, and deploys it with a constraint for that node. This
// finds such a change, because it is the only one that may take a service off its home without being typed.
import type { Clock } from '../../../shared/clock.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import type { AdviceSources } from '../../data/advice/advice_case.ts';
import { homeClaims } from '../../data/homes/claims.ts';
import { nextTasks } from '../../data/homes/next_task.ts';
import { bindingCopies, copyOn, usersOn } from '../../data/homes/records.ts';
import { allows, constraintsOf, type Site, siteOf } from '../../data/homes/whereabouts.ts';
import type { Store } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';

const NO_META = { version: 0, createdAt: 0, updatedAt: 0 };

interface Surveyor {
  readonly store: Store;
  readonly clock: Clock;
  readonly places: VolumePlaces;
}

/** Call it right before the specs are judged. It asks the nodes only if a spec excludes the home of a folder. */
export async function askForCopies(
  { store, clock, places }: Surveyor,
  specs: readonly ServiceSpec[],
  signal: AbortSignal,
): Promise<void> {
  const { view } = store;
  const isExcluded = (task: Task, name: string) =>
    bindingCopies(view, name).some((home) => !allows(view, constraintsOf(task), home));
  const foldersOf = (spec: ServiceSpec) => {
    const service: Service = { id: '', meta: NO_META, spec, specVersion: 1 };
    return nextTasks(view, service).flatMap((task) =>
      homeClaims(view, task, spec)
        .map(({ name }) => name)
        .filter((name) => isFolder(name) && isExcluded(task, name)),
    );
  };
  const folders = new Set(specs.filter(mayLeaveFolder).flatMap(foldersOf));
  await places.paths.askAnew({ clock, now: () => store.now(), signal }, [...folders]);
}

export function mayLeaveFolder({ task }: ServiceSpec): boolean {
  const isConstrained = (task.placement?.constraints.length ?? 0) > 0;
  return isConstrained && task.container.mounts.some(({ type }) => type === 'bind');
}

/** The node that has a copy of all this data, if the task may go there unasked. */
export function nodeOfCopies(
  { view, places, now }: AdviceSources,
  task: Task,
  home: Site,
  names: readonly string[],
): Site | undefined {
  // A copy lacks whatever a running task has written since.
  const isStopped = names.every((name) => usersOn(view, name, home.nodeId).length === 0);
  if (places === undefined || now === undefined || !isStopped || !names.every(isFolder)) {
    return undefined;
  }
  const findingOf = (name: string, { nodeId }: Site) => places.paths.known(name, now)?.get(nodeId);
  const hasFiles = (name: string, site: Site) => Boolean(findingOf(name, site)?.dataId);
  const [site, other] = Array.from(view.all('node'), ({ id }) => siteOf(view, id))
    .filter((one) => allows(view, constraintsOf(task), one))
    .filter((one) => names.some((name) => hasFiles(name, one)));
  if (site === undefined || other !== undefined) {
    return undefined;
  }
  const isEmptyOnBoth = (name: string) => [home, site].every((one) => findingOf(name, one)?.isEmptyFolder);
  const hasAll = names.every((name) => hasFiles(name, site) || isEmptyOnBoth(name));
  // A rollback or an old file would lead to the files that were left there. Only a person knows that they are new.
  const isFormerHome = names.some(
    (name) => (copyOn(view, name, site.nodeId) ?? places.marks.get(site.nodeId, name)) !== undefined,
  );
  return hasAll && !isFormerHome ? site : undefined;
}
