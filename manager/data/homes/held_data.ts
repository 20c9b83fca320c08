// Gives the rule of left_data.ts its facts. A home remembers how each writer last had its files, so the rule can be asked
// at any later time. Data without such a record counts only at the moment of a change. Pure.
import { isOneOff } from '../../../shared/api/one_off.ts';
import { shortName } from '../../../shared/api/stack_names.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { hasFiles } from '../../../shared/model/volumes/node_volumes.ts';
import type { Copy, LastUse, Writer } from '../../../shared/model/volumes/volume.ts';
import { isSameImage } from '../../../shared/server_command.ts';
import { absence } from '../../../shared/task_volumes.ts';
import type { ReadView } from '../../store/api.ts';
import { type DataMount, imagePathsOf, mountsOf, settingsOf, stackOf } from './data_mounts.ts';
import { type Departure, departureOf, type HeldData } from './left_data.ts';
import { nextTasks } from './next_task.ts';
import { type CopyRecord, copiesOf, hasStarted, isCopyRecord, writerOf } from './records.ts';
import type { HomeSources } from './whereabouts.ts';

/** The services that run without the files of this home now. */
export function departuresFrom(view: ReadView, name: string, home: Copy): readonly Departure[] {
  // A service waits for this home. That is the fault to report, and `volume release` must end that wait.
  if (!isReachable(view, home) && usersOf(view, name, home).length > 0) {
    return [];
  }
  return recordedIn(view, name, home)
    .flatMap((data) => candidatesFor(view, data).map((service) => departureOf(view, data, service)))
    .filter((departure) => departure !== undefined)
    .filter(({ isUncertain }) => !isUncertain);
}

/** What the service leaves by this spec, and has not left before. @param changed as it will be stored */
export function departuresBy(sources: HomeSources, changed: Service): readonly Departure[] {
  const { view } = sources;
  const stored = view.get('service', changed.id);
  const before = stored?.spec.task.container.mounts ?? [];
  if (before.length + changed.spec.task.container.mounts.length === 0) {
    return [];
  }
  const names = new Set(mountsOf(view, changed, 1).map(({ name }) => name));
  const mayConcern = ({ spec, copy }: CopyRecord) =>
    names.has(spec.name) ||
    copy.writers.some(({ service, lastUse }) => {
      const mayBeReplaced = stored === undefined || view.byName('service', service).length === 0;
      return service === changed.spec.name || (mayBeReplaced && isAkin(changed, service, lastUse));
    });
  const recorded = [...view.all('volume')]
    .filter(isCopyRecord)
    .filter(mayConcern)
    .flatMap(({ spec, copy }) => recordedIn(view, spec.name, copy));
  const holders = stored === undefined ? neighboursOf(view, changed) : [stored];
  return [...recorded, ...holders.flatMap((holder) => unrecordedOf(sources, holder))]
    .filter((data) => stored === undefined || departureOf(view, data, stored) === undefined)
    .map((data) => departureOf(view, data, changed))
    .filter((departure) => departure !== undefined);
}

/** The home with what its writers have of it now. A writer that has left keeps its last use. */
export function withLastUses(sources: HomeSources, name: string, home: Copy, now: number): Copy {
  const { view, places } = sources;
  const described = view.managers().filter(({ description }) => description !== undefined);
  const isKnown = managerUpgradeProblem(described, 'data-rules', '') === undefined;
  if (!isKnown || home.state !== 'home' || home.storage !== 'local' || home.trouble !== undefined) {
    return home;
  }
  const isFilled = hasFiles(places.get(home.nodeId, name));
  const writers = home.writers.map((writer): Writer => {
    const { lastUse: _, ...bare } = writer;
    const isHeld = isFilled ?? writer.lastUse !== undefined;
    const lastUse = isHeld ? nextUse(view, name, home, writer, now) : undefined;
    return { ...bare, ...(lastUse && { lastUse }) };
  });
  return { ...home, writers };
}

/** The services that write this home and still mount it. */
export function usersOf(view: ReadView, name: string, { writers }: Copy): readonly Service[] {
  return writers.flatMap(({ service, slot }) =>
    view.byName('service', service).filter((one) => mountOf(view, one, slot, name) !== undefined),
  );
}

/** The home after a person has accepted that these services run without its files. */
export function withoutDepartures(view: ReadView, name: string, home: Copy): Copy {
  const gone = new Set(departuresFrom(view, name, home).map(({ service }) => service));
  const users = new Set(usersOf(view, name, home).map(({ spec }) => spec.name));
  const successors = [...gone].filter((service) => writerOf(home, service) === undefined);
  const forgetting = ({ lastUse: _, ...writer }: Writer): Writer => writer;
  const writers = home.writers
    .filter(({ service }) => users.has(service) || !gone.has(service))
    .map((writer) => (gone.has(writer.service) ? forgetting(writer) : writer));
  return { ...home, writers, apart: [...home.apart, ...successors] };
}

function nextUse(view: ReadView, name: string, home: Copy, writer: Writer, now: number): LastUse | undefined {
  const [service] = view.byName('service', writer.service);
  if (service === undefined) {
    return writer.lastUse && { endedAt: now, ...writer.lastUse };
  }
  const mount = mountOf(view, service, writer.slot, name);
  const isData = mount !== undefined && !mount.isCache && !isOneOff(service.spec);
  if (writer.lastUse === undefined) {
    return isData ? useOf(service, mount, now) : undefined;
  }
  const { endedAt: _, ...last } = writer.lastUse;
  if (departureOf(view, heldAt(view, name, home, writer, last), service) !== undefined) {
    return last;
  }
  const next = isData ? useOf(service, mount, last.since) : undefined;
  // The node reports the volumes of a new tag only after its start. Until then the rule needs the old tag.
  const hasSamePaths = same({ ...next, image: last.image, settings: last.settings }, last);
  return next !== undefined && hasSamePaths && isSameImage(next, last)
    ? { ...next, image: last.image }
    : next;
}

function useOf({ spec }: Service, { path }: DataMount, since: number): LastUse {
  return {
    path,
    stack: stackOf(spec),
    image: spec.task.container.image,
    imagePaths: imagePathsOf(spec),
    settings: settingsOf(spec),
    since,
  };
}

function recordedIn(view: ReadView, name: string, copy: Copy): readonly HeldData[] {
  const writers = copy.state === 'home' && copy.storage === 'local' ? copy.writers : [];
  return writers.flatMap((writer) =>
    writer.lastUse ? [heldAt(view, name, copy, writer, writer.lastUse)] : [],
  );
}

function heldAt(view: ReadView, name: string, home: Copy, writer: Writer, lastUse: LastUse): HeldData {
  return {
    name,
    site: home,
    isDatabase: home.isDatabase === true,
    holder: writer.service,
    slot: writer.slot,
    lastUse,
    sharers: usersOf(view, name, home).filter(({ spec }) => spec.name !== writer.service),
    apart: home.apart,
  };
}

/** The written data of a stored service that no last use describes. It counts unless its nodes have seen it empty. */
function unrecordedOf({ view, places }: HomeSources, holder: Service): readonly HeldData[] {
  const found = new Map<string, HeldData>();
  const slots = holder.spec.task.container.mounts.length === 0 ? [] : nextTasks(view, holder);
  for (const { slot } of slots) {
    for (const mount of mountsOf(view, holder, slot)) {
      const { name } = mount;
      if (!mount.isWritten || mount.isCache || found.has(name)) {
        continue;
      }
      const mayHaveFiles = (nodeId: string) => hasFiles(places.get(nodeId, name)) !== false;
      const lastUse = useOf(holder, mount, 0);
      const copies = copiesOf(view, name).filter((copy) => writerOf(copy, holder.spec.name) !== undefined);
      const home = copies.find(({ state, storage }) => state === 'home' && storage !== 'none');
      const writer = home && writerOf(home, holder.spec.name);
      if (home !== undefined && writer !== undefined) {
        if (writer.lastUse === undefined && mayHaveFiles(home.nodeId)) {
          found.set(name, heldAt(view, name, home, { ...writer, slot }, lastUse));
        }
        continue;
      }
      // Shared storage, a global service, or several replicas on one name.
      const isWritten = mount.isShared
        ? view.tasksByService(holder.id).some(hasStarted)
        : copies.length === 0 && [...places.nodesWith(name)].some(mayHaveFiles);
      if (isWritten) {
        const sharers = view.servicesByData(name).filter(({ id }) => id !== holder.id);
        const data = { name, site: undefined, isDatabase: false, slot, lastUse, sharers, apart: [] };
        found.set(name, { ...data, holder: holder.spec.name });
      }
    }
  }
  return [...found.values()];
}

/** The services that a new one may replace. */
function neighboursOf(view: ReadView, { spec }: Service): readonly Service[] {
  const stack = stackOf(spec);
  const all = stack === '' ? [] : [...view.all('service')];
  return all.filter((other) => stackOf(other.spec) === stack && !isOneOff(other.spec));
}

/** While the holder exists, only a twin of its data makes another service a successor. */
function candidatesFor(view: ReadView, { name, holder, lastUse }: HeldData): readonly Service[] {
  const own = view.byName('service', holder);
  const akin = own.length > 0 ? [] : [...view.all('service')].filter((one) => isAkin(one, holder, lastUse));
  const all = [...own, ...view.servicesByData(name), ...akin];
  return [...new Map(all.map((service) => [service.id, service])).values()];
}

/** A quick look that spares the rule most pairs: a successor has the holder's stack, or its key in another stack. */
function isAkin({ spec }: Service, holder: string, lastUse: LastUse | undefined): boolean {
  if (lastUse === undefined || lastUse.stack === '') {
    return false;
  }
  const stack = stackOf(spec);
  return stack === lastUse.stack || shortName(stack, spec.name) === shortName(lastUse.stack, holder);
}

function mountOf(view: ReadView, service: Service, slot: number, name: string): DataMount | undefined {
  return mountsOf(view, service, slot).find((mount) => mount.name === name);
}

function isReachable(view: ReadView, { nodeId, trouble }: Copy): boolean {
  const node = view.get('node', nodeId);
  return trouble === undefined && node !== undefined && absence(node) === undefined;
}
