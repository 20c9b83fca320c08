// Places a stateful task at the home of its data, or lets it wait. For new data it chooses a node that suits the whole group.
import { DATA_GROUP_LABEL, followsCompose, listInLabel } from '../../shared/api/stack_labels.ts';
import { STACK_LABEL } from '../../shared/model/dependency.ts';
import type { Id } from '../../shared/model/meta.ts';
import { placementAllows } from '../../shared/model/placement/placement_allows.ts';
import { suitsTask } from '../../shared/model/placement/processor.ts';
import {
  addResources,
  fitsBeside,
  NO_RESOURCES,
  noTotals,
  reservationsOf,
} from '../../shared/model/placement/resource_math.ts';
import type { Service } from '../../shared/model/service.ts';
import { PASSING_WAIT, type Task } from '../../shared/model/task.ts';
import { isFolder, WAITS_FOR_DATA } from '../../shared/model/volumes/volume.ts';
import { once } from '../../shared/once.ts';
import { isSingle } from '../data/homes/claims.ts';
import { type Destination, isSomewhere } from '../data/homes/destination.ts';
import { restoreWaitMs } from '../data/homes/marks.ts';
import { copyOn } from '../data/homes/records.ts';
import { siteOf } from '../data/homes/whereabouts.ts';
import { moveHold } from '../data/move_plan/move_hold.ts';
import { drbdProblem, roomProblem } from '../data/mirrors/fitness.ts';
import { mirrorOf } from '../data/homes/mirror_records.ts';
import { hasMirrorLabel, labelledBytes, wantsMirror } from '../data/mirrors/labels.ts';
import { choiceText, foundWaitText, homeWaitText } from '../data/advice/waiters.ts';
import type { Findings } from '../store/path_survey.ts';
import { type DataNode, type DataSources, type Terms, without } from './data_placement.ts';
import { type Filter, refusal } from './filters.ts';
import { foundFolders } from './found_folders.ts';
import type { Demand } from './group.ts';
import { awaitAnswers, LOOK_AGAIN_MS, survey } from './host_paths.ts';
import type { NodeEntry } from './node_entry.ts';
import { compareNodes } from './spread.ts';

/** `docker stack deploy` creates services one by one. New data waits until none has come for this long, to know its group. */
const STACK_QUIET_MS = 2_000;
/** A stack that keeps growing does not hold its first services longer than this. */
const STACK_WAIT_LIMIT_MS = 30_000;

type Of<Kind> = Extract<Destination, { kind: Kind }>;

/** Serves the tasks of one group in one pass. */
export class HomePlacement {
  private readonly on: DataSources;
  private readonly demand: Demand;
  private readonly filters: readonly Filter[];
  private readonly now: number;

  /** After an election, the leader does not know the volumes of a node until that has registered or is down. */
  private readonly awaitsReports = once(() =>
    [...this.on.resources.nodes()].some(
      ({ node }) =>
        node.status.state === 'unknown' &&
        node.description !== undefined &&
        placementAllows(this.demand.spec.placement, node),
    ),
  );

  /** How much longer the service's stack may still be arriving, ms. */
  private readonly stackWaitMs = once(() => {
    const { view, storeNow } = this.on;
    const service = view.get('service', this.demand.serviceId);
    const stack = service?.spec.labels[STACK_LABEL];
    if (service === undefined || stack === undefined || storeNow === undefined || view.count('node') === 1) {
      return 0;
    }
    const leftMs = service.meta.createdAt + STACK_WAIT_LIMIT_MS - storeNow;
    if (followsCompose(service.spec)) {
      const isWhole = listInLabel(service.spec, DATA_GROUP_LABEL).every((name) =>
        view.byName('service', name).some((member) => hasJoined(member, service)),
      );
      return isWhole ? 0 : Math.min(leftMs, STACK_QUIET_MS);
    }
    const newest = [...view.all('service')]
      .filter(({ spec }) => spec.labels[STACK_LABEL] === stack)
      .reduce((latest, { meta }) => Math.max(latest, meta.createdAt), 0);
    return Math.min(newest + STACK_QUIET_MS - storeNow, leftMs);
  });

  constructor(sources: DataSources, group: Terms) {
    this.on = sources;
    this.demand = group.demand;
    this.filters = group.filters;
    this.now = group.now;
  }

  find(task: Task, destination: Of<'home' | 'choice' | 'first'>): DataNode {
    const hold = moveHold(this.on.view, task);
    if (hold !== undefined) {
      return { kind: 'waits', explanation: hold, code: PASSING_WAIT };
    }
    const isCertain = destination.data.some((one) => isSomewhere(one) && !one.isGuess);
    if (!isCertain && this.awaitsReports()) {
      return {
        kind: 'waits',
        explanation: 'waiting until all nodes have reported their volumes',
        code: PASSING_WAIT,
      };
    }
    switch (destination.kind) {
      case 'home':
        return this.atHome(task, destination);
      case 'choice':
        return waitsForData(choiceText(this.on.view, task, destination.data));
      case 'first':
        return this.stackWaitMs() > 0
          ? { kind: 'waits', explanation: '', code: PASSING_WAIT, retryInMs: this.stackWaitMs() }
          : this.firstHome(task, destination);
    }
  }

  private atHome(task: Task, { site, data }: Of<'home'>): DataNode {
    const { view, resources, places, storeNow } = this.on;
    const names = data.filter(isSomewhere).map(({ name }) => name);
    const homes = names.flatMap((name) => copyOn(view, name, site.nodeId) ?? []);
    const retryInMs = Math.max(
      0,
      ...homes.map((home) => restoreWaitMs(view, places, home, storeNow ?? this.now)),
    );
    if (retryInMs > 0) {
      return {
        kind: 'waits',
        explanation: 'waiting until all nodes have reported their volumes',
        code: PASSING_WAIT,
        retryInMs,
      };
    }
    const entry = resources.get(site.nodeId);
    if (entry === undefined) {
      return waitsForData(homeWaitText(view, task, site, names));
    }
    if (this.refusal(entry) === undefined) {
      return { kind: 'home', entry };
    }
    const replaced = view.tasksBySlot(task.serviceId, task.slot).filter(({ id }) => id !== task.id);
    const lasting = without(entry, replaced, () => this.refusal(entry));
    if (lasting !== undefined) {
      return waitsForData(homeWaitText(view, task, site, names, lasting.explain(1, this.demand)));
    }
    // A `ready` task starts when the others have ended, so memory and processors are free by then. Ports are taken earlier.
    return task.desiredState === 'ready' && !entry.holdsAny(this.demand.hostPorts)
      ? { kind: 'home', entry }
      : {
          kind: 'waits',
          explanation: `waiting until the task before it has ended on ${site.hostname}`,
          code: PASSING_WAIT,
        };
  }

  /** A folder may be on a node before skein has ever used it. */
  private firstHome(task: Task, destination: Of<'first'>): DataNode {
    const { view, resources } = this.on;
    const folders = [
      ...destination.data.map(({ name }) => name).filter(isFolder),
      ...destination.group.folders,
    ];
    const found = survey(this.on, view.count('node') > 1 ? folders : []);
    if (found === undefined) {
      return { kind: 'waits', ...awaitAnswers(task) };
    }
    const { data, sites } = foundFolders(view, task, destination.data, found);
    const findings = [...found.values()].filter((one) => [...one.values()].some(({ exists }) => exists));
    if (data.length === 0) {
      return this.bestNode(task, destination, findings);
    }
    const best = this.bestNode(task, destination, findings, new Set(sites.map(({ nodeId }) => nodeId)));
    if (best.kind !== 'anywhere') {
      return best;
    }
    const [site] = sites;
    const entry = site && resources.get(site.nodeId);
    const obstacle = entry && this.refusal(entry)?.explain(1, this.demand);
    const explanation =
      site === undefined ? choiceText(view, task, data) : foundWaitText(view, task, site, data, obstacle);
    return { kind: 'waits', explanation, code: WAITS_FOR_DATA, retryInMs: LOOK_AGAIN_MS };
  }

  /** @param among absent: all nodes */
  private bestNode(
    task: Task,
    { group, data }: Of<'first'>,
    folders: readonly Findings[],
    among?: ReadonlySet<Id>,
  ): DataNode {
    const { view, resources, places } = this.on;
    const avoided = new Set(data.flatMap((one) => one.avoided.map(({ nodeId }) => nodeId)));
    const services = group.serviceIds.flatMap((id) => view.get('service', id) ?? []);
    const isMirrored = wantsMirror(task) || services.some(({ spec }) => hasMirrorLabel(spec));
    if (
      among === undefined &&
      avoided.size + folders.length === 0 &&
      !isMirrored &&
      services.every(({ id }) => id === task.serviceId)
    ) {
      return { kind: 'anywhere' };
    }
    const near = new Set(group.near);
    const mirrorBytes = labelledBytes({ names: data.map(({ name }) => name), tasks: [task] });
    const wishes: readonly ((entry: NodeEntry) => boolean)[] = [
      ({ node }) => !isMirrored || drbdProblem(node) === undefined,
      // The disk may have been made for a task that was replaced before its start.
      ({ node }) => data.some(({ name }) => mirrorOf(view, name, node.id)),
      ({ node }) => roomProblem(places.mirrors, siteOf(view, node.id), mirrorBytes) === undefined,
      (entry) => entry.penalty(this.demand, this.now) === 0,
      ({ node }) => services.every(({ spec }) => suitsTask(spec.task, node)),
      ({ node }) => near.has(node.id),
      ...folders.map(
        (one) =>
          ({ node }: NodeEntry) =>
            Boolean(one.get(node.id)?.dataId),
      ),
      ...folders.map(
        (one) =>
          ({ node }: NodeEntry) =>
            one.get(node.id)?.exists === true,
      ),
      (entry) => hasRoomFor(entry, services),
    ];
    const suitable = [...resources.nodes()].filter(
      (entry) => among?.has(entry.node.id) !== false && this.refusal(entry) === undefined,
    );
    const [entry] = wishes
      .reduce(
        (left, wish) => (left.some(wish) ? left.filter(wish) : left),
        suitable.filter(({ node }) => !avoided.has(node.id)),
      )
      .sort(compareNodes(this.demand, this.now));
    if (entry !== undefined) {
      return { kind: 'home', entry };
    }
    // Without any suitable node, the usual placement explains why.
    return suitable.length === 0 ? { kind: 'anywhere' } : waitsForData(choiceText(view, task, data));
  }

  private refusal(entry: NodeEntry): Filter | undefined {
    return refusal(this.filters, this.demand, entry);
  }
}

/** A member that is older than the service gets the common data by an update, which may still be on its way. */
function hasJoined(member: Service, { meta, spec }: Service): boolean {
  const sources = new Set(spec.task.container.mounts.map(({ source }) => source));
  return (
    member.meta.createdAt >= meta.createdAt ||
    member.spec.task.container.mounts.some(({ source }) => sources.has(source))
  );
}

function waitsForData(explanation: string): DataNode {
  return { kind: 'waits', explanation, code: WAITS_FOR_DATA };
}

/** True if the reservations of all single replicas of the group fit on the node together. */
function hasRoomFor(entry: NodeEntry, services: readonly Service[]): boolean {
  const used = { ...noTotals(), nanoCpus: entry.used.nanoCpus, memoryBytes: entry.used.memoryBytes };
  for (const { spec } of services.filter((one) => isSingle(one.spec) && entry.serviceLoad(one.id) === 0)) {
    const asked = reservationsOf(spec.task);
    if (!fitsBeside(entry.node.description?.resources ?? NO_RESOURCES, used, asked)) {
      return false;
    }
    addResources(used, asked, 1);
  }
  return true;
}
