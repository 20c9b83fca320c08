// Finds the nodes on which one task would find one piece of its data. It asks the records first, then the slot's earlier
// tasks, then what the nodes have reported. Pure.
import { type Constraint, parseConstraints } from '../../../shared/model/placement/constraint.ts';
import { isJob } from '../../../shared/model/job.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { placementAllows } from '../../../shared/model/placement/placement_allows.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { taskSpecOf } from '../../../shared/model/task_spec.ts';
import { isEarlierMark, isSameMark } from '../../../shared/model/volumes/mark.ts';
import { type Copy, isFolder, markOf } from '../../../shared/model/volumes/volume.ts';
import { foldersAbove, sourceOf } from '../../../shared/task_data.ts';
import type { ReadView } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { homesOf } from './heirs.ts';
import { expectedOf } from './marks.ts';
import { type Claim, isSingle } from './claims.ts';
import { managersKnowMarks } from './marks.ts';
import {
  bindingCopies,
  copiesOf,
  copyOn,
  hasStarted,
  homesProblem,
  isOnNode,
  mounts,
  writerOf,
} from './records.ts';

export interface HomeSources {
  readonly view: ReadView;
  readonly places: VolumePlaces;
}

export interface Seeker extends HomeSources {
  readonly task: Task;
  readonly service: ServiceSpec;
  /** The service with that spec, if it is not stored yet. */
  readonly changed?: Service | undefined;
}

/** A node, which may have left the cluster. */
export type Site = Pick<Copy, 'nodeId' | 'hostname'>;

export interface Whereabouts {
  readonly name: string;
  /** None: the data begins anew. Several: a person must choose. */
  readonly sites: readonly Site[];
  /** Nodes with an old copy, to which the task must not return unasked. */
  readonly avoided: readonly Site[];
  /** Homes that the task's constraints exclude. */
  readonly excluded: readonly Site[];
  /** The data has no home yet, so a node that has not reported may have it. */
  readonly isGuess: boolean;
  /** A newer copy is on a host that is not here, and the store has no record that a person gave it up. */
  readonly hasMovedOn?: true;
}

export function whereabouts(seeker: Seeker, claim: Claim): Whereabouts {
  const { view, task } = seeker;
  const { name } = claim;
  const at = (sites: readonly Site[], excluded: readonly Site[] = []): Whereabouts => ({
    name,
    sites,
    excluded,
    avoided: [],
    isGuess: false,
  });
  const binding = bindingCopies(view, name);
  const own = binding.filter((copy) => writerOf(copy, task.serviceName) !== undefined);
  const kept = own.filter((copy) => !isSentAway(seeker, copy, writerOf(copy, task.serviceName)?.constraints));
  if (kept.length > 0) {
    // A service has two homes only if both copies have taken writes. See learn_marks.ts.
    return at(kept.filter(({ state }, index) => index === 0 || state === 'home'));
  }
  const allowed = binding.filter((copy) => allows(view, constraintsOf(task), copy));
  const excluded = allowed.length > 0 ? own : binding;
  if (claim.role === 'follower') {
    const isApart = binding.some(({ apart }) => apart.includes(task.serviceName));
    if (binding.length === 0) {
      const around = homesAround(view, task, name);
      return at(around.length === 1 ? around : []);
    }
    return isApart ? at([]) : at(inUse(view, allowed), excluded);
  }
  const last = own.length === 0 ? lastRun(seeker, name, binding.length > 0) : undefined;
  if (last !== undefined) {
    return at([last]);
  }
  if (allowed.length > 0) {
    return at(inUse(view, allowed), excluded);
  }
  // Its last writer went after this service was stored. An heir waits for it, and begins no twin.
  const inherited = own.length === 0 ? homesOf(view, task, claim, seeker.service) : [];
  if (inherited.some((copy) => !isSentAway(seeker, copy))) {
    return at(inherited);
  }
  return { name, excluded, isGuess: true, ...withoutHome(seeker, name, own.length > 0) };
}

/** The homes of the nearest folder that contains this one and is in use, as far as the task may run there. */
export function homesAround(view: ReadView, task: Task, name: string): readonly Site[] {
  const homes = foldersAbove(name)
    .filter((folder) => view.servicesByData(folder).length > 0)
    .map((folder) => bindingCopies(view, folder))
    .findLast((copies) => copies.length > 0);
  return (homes ?? []).filter((copy) => allows(view, constraintsOf(task), copy));
}

export function siteOf(view: ReadView, nodeId: Id): Site {
  return { nodeId, hostname: view.get('node', nodeId)?.description?.hostname ?? nodeId };
}

export function constraintsOf(task: Task): readonly string[] {
  return taskSpecOf(task).placement?.constraints ?? [];
}

/** Of a node that has left the cluster, only the name and the id can be judged. */
export function allows(view: ReadView, constraints: readonly string[], site: Site): boolean {
  const node = view.get('node', site.nodeId);
  return node === undefined
    ? parseConstraints(constraints).every((one) => isAbout(one, site) !== one.negated)
    : placementAllows({ constraints, preferences: [], maxReplicas: 0, platforms: [] }, node);
}

/** True if a constraint asks for this very node. A task then returns to a copy that was left there. */
export function isPinnedTo(task: Task, site: Site): boolean {
  return parseConstraints(constraintsOf(task)).some((one) => !one.negated && isAbout(one, site));
}

/** Undefined for a constraint that names no node. */
function isAbout({ key, value }: Constraint, { nodeId, hostname }: Site): boolean | undefined {
  const actual = key === 'node.id' ? nodeId : key === 'node.hostname' ? hostname : undefined;
  return actual === undefined ? undefined : actual.toLowerCase() === value.toLowerCase();
}

/** True if a person has typed a constraint that excludes the site, and has not taken it back. */
function isSentAway(seeker: Seeker, site: Site, before: readonly string[] = []): boolean {
  const { view, task, changed = view.get('service', task.serviceId) } = seeker;
  const present = seeker.service.task.placement?.constraints ?? [];
  const excluding = constraintsOf(task).filter(
    (one) => present.includes(one) && !before.includes(one) && !allows(view, [one], site),
  );
  // During an upgrade nothing says who added a constraint. But the leader refuses a deploy that excludes a home.
  const isTyped = (one: string) =>
    managersKnowMarks(view)
      ? changed?.typedConstraints?.includes(one)
      : !changed?.updateStatus?.state.startsWith('rollback');
  return excluding.some(isTyped);
}

/** Of several homes, those whose services still exist count. */
function inUse(view: ReadView, copies: readonly Copy[]): readonly Copy[] {
  const used = copies.filter(({ writers }) =>
    writers.some(({ service }) => view.byName('service', service).length > 0),
  );
  return used.length > 0 ? used : copies;
}

/** The slot's tasks that ran with the data, before it had marks, on a node that has no record of it and may still have it, newest first. */
function earlierRuns({ view, places, task }: Seeker, name: string): readonly Task[] {
  const mayHave = (nodeId: Id): boolean => {
    const told = places.get(nodeId, name);
    return told === undefined ? isFolder(name) || !places.isComplete(nodeId) : told.storage === undefined;
  };
  return view
    .tasksBySlot(task.serviceId, task.slot)
    .filter((other) => hasStarted(other) && mounts(other, name) && expectedOf(other, name) === undefined)
    .filter(
      ({ nodeId }) => view.get('node', nodeId) !== undefined && copyOn(view, name, nodeId) === undefined,
    )
    .filter((other) => mayHave(other.nodeId) || (isOnNode(other) && !places.get(other.nodeId, name)))
    .sort((a, b) => b.meta.createdAt - a.meta.createdAt);
}

/** Where the slot ran before homes were stored, if that settles the matter. */
function lastRun(seeker: Seeker, name: string, hasOtherHome: boolean): Site | undefined {
  const { view, task, service } = seeker;
  const isKnown = copiesOf(view, name).some(
    (copy) => copy.state === 'left' || writerOf(copy, task.serviceName) !== undefined,
  );
  const [last] = isKnown || (hasOtherHome && isJob(service.mode)) ? [] : earlierRuns(seeker, name);
  if (last === undefined) {
    return undefined;
  }
  const site = siteOf(view, last.nodeId);
  // An ended task may have run on an empty volume. So with several copies of a volume, a person chooses.
  const settles = isOnNode(last) || hasOtherHome || isFolder(name) || homesProblem(view) !== undefined;
  return settles && !isSentAway(seeker, site, constraintsOf(last)) ? site : undefined;
}

function withoutHome(
  seeker: Seeker,
  name: string,
  isMoving: boolean,
): Pick<Whereabouts, 'sites' | 'avoided' | 'hasMovedOn'> {
  const { view, task } = seeker;
  const constraints = constraintsOf(task);
  const isAllowed = (site: Site) =>
    view.get('node', site.nodeId) !== undefined && allows(view, constraints, site);
  const { left, found } = byMarks(seeker, name, unrecorded(seeker, name).filter(isAllowed));
  if (left.length === 0) {
    return { sites: found.length > 1 && hasCopiesByDesign(view, name) ? [] : found, avoided: [] };
  }
  const isOnlyNode =
    isMoving && [...view.all('node')].filter(({ id }) => isAllowed(siteOf(view, id))).length === 1;
  // Data of release 1.1.0 has no mark, so only the name of its host can tell.
  const unmarked = left.filter(({ nodeId }) => copyOn(view, name, nodeId)?.mark === undefined);
  const hasJoinedAgain = ({ hostname }: Site) =>
    unmarked.some((copy) => copy.hostname === hostname && view.get('node', copy.nodeId) === undefined);
  const copies = [...left.filter(isAllowed), ...found];
  // A host that has joined again has left its old entry behind, and no constraint on its name tells the two apart.
  const isDown = ({ nodeId }: Site) => view.get('node', nodeId)?.status.state === 'down';
  const old = copies.filter(
    (site) => !(isDown(site) && copies.some((other) => other.hostname === site.hostname && !isDown(other))),
  );
  const asked = old.filter((site) => isOnlyNode || hasJoinedAgain(site) || isPinnedTo(task, site));
  if (asked.length > 0) {
    return { sites: asked, avoided: [] };
  }
  return { sites: [], avoided: old, ...(hasMovedOn(seeker, name, left) && { hasMovedOn: true }) };
}

/** True if only a node knows that its copy was left, and no node has told what became of the data. */
function hasMovedOn({ view, places }: Seeker, name: string, left: readonly Site[]): boolean {
  const reported = places.marks
    .nodesWith(name)
    .map((nodeId) => places.marks.get(nodeId, name))
    .filter((told) => told?.state !== 'missing')
    .map((told) => told?.mark);
  const isLastKnown = ({ nodeId }: Site) =>
    !reported.some((mark) => isEarlierMark(places.marks.get(nodeId, name)?.mark, mark));
  return copiesOf(view, name).length === 0 && left.some(isLastKnown);
}

/** The marks that nodes have reported may outdate the records, and each other. */
function byMarks(
  { view, places }: Seeker,
  name: string,
  sites: readonly Site[],
): { readonly left: readonly Site[]; readonly found: readonly Site[] } {
  const recorded = copiesOf(view, name).filter(({ state }) => state === 'left');
  const told = ({ nodeId }: Site) => places.marks.get(nodeId, name);
  const known = [...recorded.map(markOf), ...sites.map((site) => told(site)?.mark)];
  const isOld = (site: Site) =>
    told(site)?.state === 'left' || known.some((mark) => isEarlierMark(told(site)?.mark, mark));
  const newest = sites.filter(
    (site) =>
      told(site)?.state === 'current' &&
      !isOld(site) &&
      known.some((mark) => isEarlierMark(mark, told(site)?.mark)),
  );
  return newest.length > 0
    ? { left: [], found: newest }
    : { left: [...recorded, ...sites.filter(isOld)], found: sites.filter((site) => !isOld(site)) };
}

/** Nodes that have a volume of this name, and no record of it. */
function unrecorded(seeker: Seeker, name: string): readonly Site[] {
  const { view, places } = seeker;
  const copies = copiesOf(view, name);
  if (isFolder(name) || copies.some(({ storage }) => storage !== 'local')) {
    return [];
  }
  const nodeIds = new Set([
    ...places.nodesWith(name),
    ...earlierRuns(seeker, name).map(({ nodeId }) => nodeId),
  ]);
  for (const { nodeId } of copies) {
    nodeIds.delete(nodeId);
  }
  // A host that has joined again has reported under its old id too.
  const isRecorded = (nodeId: Id) =>
    copies.some(({ mark }) => isSameMark(mark, places.marks.get(nodeId, name)?.mark));
  return [...nodeIds]
    .filter((nodeId) => !isRecorded(nodeId))
    .sort()
    .map((nodeId) => siteOf(view, nodeId));
}

/** True if a global service or several replicas write the volume, each on its node. */
function hasCopiesByDesign(view: ReadView, name: string): boolean {
  return view
    .servicesByData(name)
    .some(
      ({ spec }) =>
        !isSingle(spec) &&
        spec.task.container.mounts.some((one) => !one.readOnly && sourceOf(one)?.name === name),
    );
}
