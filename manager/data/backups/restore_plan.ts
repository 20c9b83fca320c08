// Decides which data a restore brings to which node, and commits the new homes. It never touches a file.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import { markText } from '../../../shared/model/volumes/backup.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import { dataText, waitsForData } from '../../../shared/model/volumes/volume.ts';
import type { RestoredData, RestoreGroup, RestoreWish } from '../../../shared/protocol/backup.ts';
import { absence } from '../../../shared/task_volumes.ts';
import { shellWord } from '../../../shared/text.ts';
import { invalid, precondition } from '../../control/errors.ts';
import { resolve } from '../../control/reference.ts';
import { adviceWithoutFiles } from '../advice/advice_backups.ts';
import { commandsText, switchCommand } from '../words/advice_commands.ts';
import { isActive } from '../advice/advice_case.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import { localHomes, mountOf } from '../backup_status/backups.ts';
import { isSingle } from '../homes/claims.ts';
import { lastBackupOf } from '../homes/last_backup.ts';
import { type HomeWriter, lineageOf } from '../homes/marks.ts';
import { constraintProblem } from '../move_plan/move_plan.ts';
import { hasRunningMove } from '../../operations/move_records.ts';
import { settleArrival } from '../homes/arrival.ts';
import { stopUsers } from '../homes/release.ts';
import { nextTask } from '../homes/next_task.ts';
import { changeHome, noRecord } from '../homes/change_home.ts';
import { bindingCopies, type CopyRecord, copiesOf, copyOn, hasStarted, usersOn } from '../homes/records.ts';
import { recordOf } from '../homes/spares.ts';
import { hostsText, listed } from '../words/waits.ts';
import { allows, type Site, siteOf } from '../homes/whereabouts.ts';
import { pluginOf } from '../../../shared/model/volumes/volume_options.ts';
import type { ReadView } from '../../store/api.ts';
import { obstacleOn } from './backup_plan.ts';
import { groupHomes } from './groups.ts';
import { noteRestoredFiles } from './records.ts';

interface Wanted {
  readonly names: readonly string[];
  readonly home: Site | undefined;
  readonly obstacle?: string;
}

export function planRestore(view: ReadView, wish: RestoreWish): readonly RestoreGroup[] {
  const asked = wish.node === '' ? undefined : siteOf(view, resolve(view, 'node', wish.node).id);
  const homes = localHomes(view);
  const load = new Map<Id, number>();
  const count = ({ nodeId }: Site) => load.set(nodeId, (load.get(nodeId) ?? 0) + 1);
  for (const { copy } of homes) {
    count(copy);
  }
  const isCopy = wish.as !== '';
  return (isCopy ? [wantedCopy(view, wish, asked)] : wantedBy(view, wish, homes, asked)).map((wanted) => {
    const data = wanted.names.map((name) => describe(view, name, wanted.home));
    const constraints = isCopy ? [] : constraintsOf(view, wanted);
    const site = chooseSite(view, asked, wanted.home, constraints, load);
    if (typeof site === 'string') {
      // The constraints of a restored service may name a host that is gone.
      const free = chooseSite(view, asked, wanted.home, [], load);
      const kept =
        typeof free === 'string' ? undefined : constraintProblem(view, tasksOf(view, wanted), free);
      const obstacle = kept === undefined ? site : `${kept}, and repeat this command`;
      return { data, nodeId: '', hostname: '', obstacle };
    }
    count(site);
    const obstacle =
      wanted.obstacle || obstacleOn(view, site) || (isCopy ? '' : useObstacle(view, wanted.names, site));
    const isStopping = obstacle !== '' && areStopping(view, wanted.names, site);
    const problem = isCopy ? undefined : constraintProblem(view, tasksOf(view, wanted), site);
    return {
      data,
      nodeId: site.nodeId,
      hostname: site.hostname,
      obstacle,
      ...(isStopping && { isStopping }),
      ...(problem && { note: `Tasks will wait after this restore, because ${problem}` }),
    };
  });
}

/** @param nodeId empty: the only home, or the lost one of several */
export function describeData(view: ReadView, name: string, nodeId: Id): RestoredData {
  const homes = bindingCopies(view, name);
  const [home, other] = homes.filter((copy) =>
    nodeId === '' ? homes.length === 1 || isLost(view, name, copy.nodeId) : copy.nodeId === nodeId,
  );
  return describe(view, name, other === undefined ? home : undefined);
}

/**
 * The node has the data by now. It begins a new generation there, the old home becomes a left copy, and the tasks of the
 * old home are replaced. That includes those that waited for their data, because they expect the old generation.
 */
export function commitRestore({ tx, places }: HomeWriter, group: RestoreGroup): void {
  const { nodeId, hostname } = group;
  for (const data of group.data) {
    checkUnchanged(tx, data, group);
    const { name } = data;
    // A volume that was just removed may have had its record when the restore began.
    const from = [data.from, nodeId].find((id) => isHomeOn(tx, name, id)) ?? '';
    stopUsers(tx, [name], from || nodeId);
    settleArrival({ tx, places }, name, from, { nodeId, hostname });
    if (data.restoredFrom !== undefined) {
      noteRestoredFiles(tx, name, nodeId, data.restoredFrom);
    }
    if (from !== '' && tx.get('node', from) === undefined) {
      changeHome(tx, 'replaced', name, noRecord(from));
    }
  }
}

/** A restore may take hours, so this repeats what the plan relied on. */
function checkUnchanged(view: ReadView, { name, from, wasLost }: RestoredData, site: Site): void {
  const homes = bindingCopies(view, name).map((copy) => copy.nodeId);
  const unused = `so the restored copy on ${site.hostname} is not used`;
  const isUnchanged =
    homes.length === 0 || (from === '' ? homes.every((id) => id === site.nodeId) : homes.includes(from));
  if (!isUnchanged || hasRunningMove(view, name) || view.get('node', site.nodeId) === undefined) {
    const message = `the home of ${dataText(name)} has changed meanwhile, ${unused}: try again`;
    throw new SkeinError('conflict', 'home-changed', message);
  }
  if (wasLost && from !== site.nodeId && homes.includes(from) && !isLost(view, name, from)) {
    const message = `${siteOf(view, from).hostname} is back with ${dataText(name)}, which is newer than the backup, ${unused}`;
    throw new SkeinError('conflict', 'home-returned', message);
  }
}

function isHomeOn(view: ReadView, name: string, nodeId: Id): boolean {
  return bindingCopies(view, name).some((copy) => copy.nodeId === nodeId);
}

/** True if the home's node is away, or no longer has the data. */
function isLost(view: ReadView, name: string, nodeId: Id): boolean {
  return isNodeAway(view, nodeId) || copyOn(view, name, nodeId)?.trouble !== undefined;
}

function wantedCopy(view: ReadView, { names, as }: RestoreWish, asked: Site | undefined): Wanted {
  const [name, other] = names;
  if (name === undefined || other !== undefined) {
    throw invalid('--as takes one volume or folder');
  }
  if (copiesOf(view, as).length > 0) {
    throw precondition(`${dataText(as)} exists: choose another name`);
  }
  const homes = bindingCopies(view, name);
  return { names, home: homes.find(({ nodeId }) => nodeId === asked?.nodeId) ?? homes[0] };
}

function wantedBy(
  view: ReadView,
  { names }: RestoreWish,
  homes: readonly CopyRecord[],
  asked: Site | undefined,
): readonly Wanted[] {
  const groups = groupHomes(view, homes).map((group) => ({
    names: group.map(({ spec }) => spec.name),
    home: group[0].copy,
  }));
  if (names.length === 0) {
    return groups.flatMap((group) =>
      view.get('node', group.home.nodeId) === undefined ? group : outOfSight(view, group),
    );
  }
  const named = new Set(names.flatMap((name) => onlyGroup(view, name, groups) ?? []));
  const homeless = names.filter((name) => ![...named].some((group) => group.names.includes(name)));
  const wanted = Array.from(named, ({ names: all, home }): Wanted => {
    const rest = all.filter((name) => !names.includes(name) && !isLost(view, name, home.nodeId));
    if (rest.length > 0 && asked !== undefined && asked.nodeId !== home.nodeId) {
      throw precondition(
        `${listed(rest.map(dataText))} must be on the same node: name all of them, or leave out --node`,
      );
    }
    return { names: all.filter((name) => !rest.includes(name)), home };
  });
  // A task waits for a lost node also if it was only sent there to begin the data.
  const plan = homeless
    .flatMap((name) => bindingCopies(view, name))
    .find(({ nodeId }) => isNodeAway(view, nodeId));
  return homeless.length === 0 ? wanted : [...wanted, { names: homeless, home: plan }];
}

/** The node of a restored home may have newer files on a disk that is not mounted. So only a person replaces them. */
function outOfSight(view: ReadView, { names: all, home }: Wanted & { home: Site }): readonly Wanted[] {
  const names = all.filter((name) => {
    const copy = copyOn(view, name, home.nodeId);
    return copy?.restoredAt !== undefined && copy.trouble !== undefined;
  });
  const restore = `skein volume restore ${names.map(shellWord).join(' ')}`;
  const obstacle = `${home.hostname} lacks the files that were last written, and a disk or a node that is away may have newer ones than the backup. Bring that back, or run \`${restore}\``;
  return names.length === 0 ? [] : [{ names, home, obstacle }];
}

/** Of several homes of one name, the lost one is meant. */
function onlyGroup<G extends Wanted & { home: Site }>(
  view: ReadView,
  name: string,
  groups: readonly G[],
): G | undefined {
  const all = groups.filter(({ names }) => names.includes(name));
  const meant = all.length > 1 ? all.filter(({ home }) => isLost(view, name, home.nodeId)) : all;
  if (all.length > 1 && meant.length !== 1) {
    throw invalid(
      `${dataText(name)} has homes on ${hostsText(all.map(({ home }) => home))}: restore it with --as and --node`,
    );
  }
  return meant[0];
}

function usersOf(view: ReadView, name: string, home: Site | undefined) {
  const copies = copiesOf(view, name);
  const own = copies.find(({ nodeId }) => nodeId === home?.nodeId);
  const writers = (own?.writers ?? []).flatMap(({ service, slot }) =>
    view.byName('service', service).map((found) => ({ service: found, slot })),
  );
  const others = view.servicesByData(name).filter(({ spec }) => !isPerNode(spec.mode) && isSingle(spec));
  return writers.length > 0 ? writers : others.map((service) => ({ service, slot: 1 }));
}

function constraintsOf(view: ReadView, { names, home }: Wanted): readonly string[] {
  const users = names.flatMap((name) => usersOf(view, name, home));
  return [...new Set(users.flatMap(({ service }) => service.spec.task.placement?.constraints ?? []))];
}

function tasksOf(view: ReadView, { names, home }: Wanted): readonly Task[] {
  return names
    .flatMap((name) => usersOf(view, name, home))
    .map(({ service, slot }) => nextTask(view, service, slot));
}

function describe(view: ReadView, name: string, home: Site | undefined): RestoredData {
  const [volume] = usersOf(view, name, home).flatMap(
    ({ service, slot }) => mountOf(view, service, slot, name)?.volume ?? [],
  );
  const record = home && recordOf(view, name, home);
  const wasLost = home !== undefined && isLost(view, name, home.nodeId);
  // A restored record is older than the backups.
  const current = record?.copy.restoredAt === undefined ? record : undefined;
  const advised =
    current && (wasLost || !isActive(view, current.copy)) ? lastBackupOf(view, current) : undefined;
  const otherHomes = bindingCopies(view, name)
    .map(({ nodeId }) => nodeId)
    .filter((id) => id !== home?.nodeId);
  return {
    name,
    from: home?.nodeId ?? '',
    wasLost,
    otherHomes,
    ...(current && { marks: lineageOf(current.copy).map(markText) }),
    ...(advised?.isOwn && { advisedAt: advised.time }),
    ...(record && wasLost && { advice: adviceWithoutFiles(view, record) }),
    labels: volume?.labels ?? {},
    options: pluginOf(volume?.driver?.name) === undefined ? (volume?.driver?.options ?? {}) : {},
  };
}

/** The home itself, then a new machine of its name, then the node with the fewest homes. @returns the site, or why there is none */
function chooseSite(
  view: ReadView,
  asked: Site | undefined,
  home: Site | undefined,
  constraints: readonly string[],
  load: ReadonlyMap<Id, number>,
): Site | string {
  if (asked !== undefined) {
    return asked;
  }
  if (home !== undefined && !isNodeAway(view, home.nodeId)) {
    return home;
  }
  const rank = ({ nodeId, hostname }: Site) => (hostname === home?.hostname ? -1 : (load.get(nodeId) ?? 0));
  const [best] = [...view.all('node')]
    .filter((node) => absence(node) === undefined)
    .map(({ id }) => siteOf(view, id))
    .filter((site) => obstacleOn(view, site) === '' && allows(view, constraints, site))
    .sort((a, b) => rank(a) - rank(b));
  const need = constraints.length === 0 ? '' : ` and meets ${listed(constraints)}`;
  return (
    best ??
    `no node is active${need}: add one, or choose one with \`skein volume restore --node\` and change the service afterwards`
  );
}

/** `service scale NAME=0` answers before its tasks have ended. */
function areStopping(view: ReadView, names: readonly string[], { nodeId }: Site): boolean {
  const isUnwanted = ({ serviceId }: Task) => {
    const spec = view.get('service', serviceId)?.spec;
    return (
      spec === undefined ||
      isStoppedByUser(spec) ||
      (spec.mode.kind === 'replicated' && spec.mode.replicas === 0)
    );
  };
  const tasks = isNodeAway(view, nodeId) ? [] : names.flatMap((name) => usersOn(view, name, nodeId));
  return tasks.length > 0 && tasks.every(isUnwanted);
}

function useObstacle(view: ReadView, names: readonly string[], site: Site): string {
  if (names.some((name) => hasRunningMove(view, name))) {
    return 'it is being moved: wait until the move has ended';
  }
  const isOtherHome = (name: string) => {
    const homes = bindingCopies(view, name);
    return homes.length > 1 && homes.some(({ nodeId }) => nodeId === site.nodeId);
  };
  if (names.some(isOtherHome)) {
    return `${site.hostname} is the home of other data of that name: choose another node with --node`;
  }
  const tasks = names.flatMap((name) => usersOn(view, name, site.nodeId));
  // A task that has not started at a lost home will only find that it must wait.
  const isHeld = (task: Task) =>
    waitsForData(task) || (!hasStarted(task) && names.some((name) => isLost(view, name, site.nodeId)));
  const users = [...new Set(tasks.filter((task) => !isHeld(task)).map((task) => task.serviceName))];
  const isGlobal = (name: string) => view.byName('service', name)[0]?.spec.mode.kind === 'global';
  const scaled = users.filter((name) => !isGlobal(name)).map((name) => `${name}=0`);
  const stops = [
    ...(scaled.length === 0 ? [] : [`skein service scale ${scaled.join(' ')}`]),
    ...users.filter(isGlobal).map((name) => switchCommand('stop', name)),
  ];
  return users.length === 0
    ? ''
    : `it is in use on ${site.hostname}: run ${commandsText(stops)} first, or restore it beside the present copy with --as`;
}
