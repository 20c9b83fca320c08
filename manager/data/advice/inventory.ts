// Lists the cluster's data for people: the records, what nodes report besides, and who uses each copy. Pure.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { mapped, type Sliced, visited } from '../../../shared/async/slices.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Service, ServiceSpec } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { Copy } from '../../../shared/model/volumes/volume.ts';
import type { DataCopy, DataList } from '../../../shared/protocol/data.ts';
import type { ListedAsideDisk } from '../../../shared/protocol/mirrors.ts';
import { dataUses, sourceOf } from '../../../shared/task_data.ts';
import { absence } from '../../../shared/task_volumes.ts';
import type { ReadView } from '../../store/api.ts';
import { homeClaims } from '../homes/claims.ts';
import { globalServers } from '../homes/global_servers.ts';
import { departuresFrom } from '../homes/held_data.ts';
import { copyOn, isCopyRecord } from '../homes/records.ts';
import { splitsOf } from '../homes/one_server.ts';
import { mirrorOn } from '../homes/spares.ts';
import { mirrorFacts } from '../mirrors/overview.ts';
import { mirrorOf } from '../homes/mirror_records.ts';
import { departureFinding } from '../words/left_data.ts';
import { unmetLabels } from './advice_mirrors.ts';
import { awaitedHomes, replicaName } from './waiters.ts';
import { allows, constraintsOf, type HomeSources, siteOf } from '../homes/whereabouts.ts';

/** So that the list fits into one message. */
const MAX_COPIES = 10_000;
/** In each list of one copy. */
const MAX_NAMES = 100;
/** Sentences about one name. Only its first copy has them. */
const MAX_SHARINGS = 3;

/** Tasks by the name of their data, then by the node that has it. */
type Usage = Map<string, Map<Id, Task[]>>;
type Found = Pick<DataCopy, 'name' | 'nodeId' | 'state'> & {
  readonly record?: Copy;
  readonly mirror?: Mirror | undefined;
};

/** @param only one node; undefined for all */
export function* inventory(sources: HomeSources, only: Id | undefined): Sliced<DataList> {
  const found: Found[] = [];
  let omitted = 0;
  yield* visited(copiesIn(sources, only), (one) => {
    if (found.length < MAX_COPIES) {
      found.push(one);
    } else {
      omitted += 1;
    }
  });
  const usage = yield* usageOf(sources.view);
  const sharing = yield* sharingByName(sources);
  const unmet = yield* unmetByPlace(sources);
  const copies = yield* mapped(found, (one): DataCopy => {
    const texts = sharing.get(one.name);
    sharing.delete(one.name);
    const unmetLabel = one.state === 'mirror' ? undefined : unmet.get(`${one.nodeId} ${one.name}`);
    const [departure] = one.record === undefined ? [] : departuresFrom(sources.view, one.name, one.record);
    return {
      ...described(sources.view, one, usage),
      ...(texts && { sharing: texts }),
      ...(one.mirror && { mirror: mirrorFacts(sources, one.mirror) }),
      ...(unmetLabel && { unmetLabel }),
      ...(departure && {
        abandonment: { text: departureFinding(departure), isDatabase: departure.data.isDatabase },
      }),
    };
  });
  const setAside = disksSetAside(sources, only);
  return { copies, omitted, ...(setAside.length > 0 && { setAside }) };
}

function disksSetAside({ view, places }: HomeSources, only: Id | undefined): readonly ListedAsideDisk[] {
  return (only === undefined ? Array.from(view.all('node'), ({ id }) => id) : [only])
    .flatMap((nodeId) =>
      (places.mirrors.host(nodeId)?.setAside ?? []).map((disk) => ({
        ...disk,
        hostname: siteOf(view, nodeId).hostname,
      })),
    )
    .slice(0, MAX_NAMES);
}

function* sharingByName(sources: HomeSources): Sliced<Map<string, readonly string[]>> {
  const texts = new Map<string, readonly string[]>();
  yield* visited([...sources.view.all('service')], (service) => {
    for (const { name, text } of splitsOf(sources.view, service)) {
      texts.set(name, [...(texts.get(name) ?? []), text].slice(0, MAX_SHARINGS));
    }
  });
  return texts;
}

/** By the id of the home and the name. */
function* unmetByPlace(sources: HomeSources): Sliced<Map<string, string>> {
  const unmet = yield* mapped([...sources.view.all('service')], (service) => unmetLabels(sources, service));
  return new Map(unmet.flat().map(({ nodeId, name, text }) => [`${nodeId} ${name}`, text]));
}

export function absenceOf(view: ReadView, nodeId: Id): string {
  const node = view.get('node', nodeId);
  return node === undefined ? 'removed' : (absence(node) ?? '');
}

/** The tasks that should run. A replica that is between two tries has its last task here. */
export function replicasOf(view: ReadView, { id, spec }: Service): readonly Task[] {
  const restarts =
    !isStoppedByUser(spec) && spec.mode.kind === 'replicated' && spec.task.restart?.condition !== 'none';
  const tasks = view.tasksByService(id).toSorted((a, b) => a.meta.createdAt - b.meta.createdAt);
  const ended = tasks.filter(
    ({ desiredState, status }) => restarts && desiredState !== 'remove' && status.state !== 'complete',
  );
  const wanted = tasks.filter(
    ({ desiredState, status }) => !isTerminal(desiredState) && !isTerminal(status.state),
  );
  return [...new Map([...ended, ...wanted].map((task) => [task.slot || task.nodeId, task])).values()].map(
    (task) => withPlacement(task, spec),
  );
}

/** A task is not replaced when its node also meets the new constraints, so its own may be old. */
function withPlacement(task: Task, { task: { placement } }: ServiceSpec): Task {
  if (task.work !== 'container') {
    return task;
  }
  const { placement: _, ...spec } = task.spec;
  return { ...task, spec: { ...spec, ...(placement && { placement }) } };
}

function* copiesIn({ view, places }: HomeSources, only: Id | undefined): Generator<Found> {
  const records = only === undefined ? [...view.all('volume')] : view.volumesByNode(only);
  for (const { spec, copy } of records.filter(isCopyRecord)) {
    // A failover leaves such a record, but the node's disk is the mirror now.
    const isMirror = copy.state === 'left' && mirrorOn(view, spec.name, copy.nodeId) !== undefined;
    if (copy.storage !== 'none' && !isMirror) {
      const state = copy.storage === 'shared' ? 'shared' : copy.state;
      const mirror = mirrorOf(view, spec.name, copy.nodeId);
      yield { name: spec.name, nodeId: copy.nodeId, state, record: copy, mirror };
    }
  }
  for (const mirror of [...view.all('mirror')]) {
    const nodeId = mirror.state === 'ended' ? undefined : mirror.mirror?.nodeId;
    if (nodeId !== undefined && nodeId === (only ?? nodeId)) {
      yield* mirror.names.map((name): Found => ({ name, nodeId, state: 'mirror', mirror }));
    }
  }
  for (const nodeId of only === undefined ? Array.from(view.all('node'), ({ id }) => id) : [only]) {
    for (const { name, storage } of places.on(nodeId)) {
      if (storage !== 'none' && copyOn(view, name, nodeId) === undefined) {
        yield { name, nodeId, state: storage === 'shared' ? 'shared' : 'copy' };
      }
    }
  }
}

function* usageOf(view: ReadView): Sliced<Usage> {
  const usage: Usage = new Map();
  for (const service of [...view.all('service')]) {
    const tasks = service.spec.task.container.mounts.some(sourceOf) ? replicasOf(view, service) : [];
    yield* visited(tasks, (task) => {
      const uses =
        task.nodeId === ''
          ? awaitedHomes(view, task)
          : dataUses(task).map(({ name }) => ({ name, nodeId: task.nodeId }));
      for (const { name, nodeId } of uses) {
        const byNode = usage.get(name) ?? new Map<Id, Task[]>();
        const users = byNode.get(nodeId) ?? [];
        users.push(task);
        usage.set(name, byNode.set(nodeId, users));
      }
    });
    yield;
  }
  return usage;
}

function described(view: ReadView, { name, nodeId, state, record, mirror }: Found, usage: Usage): DataCopy {
  const stored = view.get('node', nodeId) === undefined ? (record ?? mirror?.mirror) : undefined;
  const site = stored ?? siteOf(view, nodeId);
  const here = state === 'mirror' ? [] : (usage.get(name)?.get(nodeId) ?? []);
  const needsHome = (task: Task) => homeClaims(view, task).some((claim) => claim.name === name);
  const bound = state === 'home' ? here.filter(needsHome) : [];
  const writers = (state === 'home' ? (record?.writers ?? []) : [])
    .map(({ service }) => service)
    .filter((service) => view.byName('service', service).length > 0);
  const globals = (state === 'home' ? globalServers(view, [name], site) : [])
    .filter(({ spec }) => !isStoppedByUser(spec))
    .map(({ spec }) => spec.name);
  const users = namesOf([...writers, ...globals, ...here.map(({ serviceName }) => serviceName)]);
  const apart = (bound.length === 0 ? [] : [...(usage.get(name)?.values() ?? [])].flat())
    .filter((task) => task.nodeId !== nodeId && !users.includes(task.serviceName))
    .filter((task) => needsHome(task) && allows(view, constraintsOf(task), site));
  return {
    name,
    nodeId,
    hostname: site.hostname,
    state,
    absence: absenceOf(view, nodeId),
    users,
    replicas: namesOf([...bound.map(replicaName), ...globals]),
    apart: namesOf(apart.map(({ serviceName }) => serviceName)),
    ...(record?.beganAt !== undefined && { beganAt: record.beganAt }),
  };
}

function namesOf(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort().slice(0, MAX_NAMES);
}
