// The one place that decides what a person can type when data is out of reach. A wait has at most three ways: bring the data
// back, go on from a copy or a backup, give it up. It states no facts about tasks: `waits.ts` does. Pure.
import type { Task } from '../../../shared/model/task.ts';
import { type DataTrouble, isSameMark } from '../../../shared/model/volumes/mark.ts';
import { isFolder, markOf } from '../../../shared/model/volumes/volume.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { isLostNode, isNodeAway } from '../homes/absent_nodes.ts';
import { namesWrittenBy } from '../homes/global_servers.ts';
import { lastBackupOf } from '../homes/last_backup.ts';
import { lineageOf } from '../homes/marks.ts';
import { bindingCopies, copyOn } from '../homes/records.ts';
import { hasUnmarkedMirror, recordOf, sparesOf } from '../homes/spares.ts';
import {
  allows,
  constraintsOf,
  isPinnedTo,
  type Site,
  siteOf,
  type Whereabouts,
} from '../homes/whereabouts.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import {
  activateCommand,
  commandsText,
  referenceOf,
  replicasOf,
  scaleCommand,
  unmetOn,
  unpinCommands,
  useCommand,
  way,
} from '../words/advice_commands.ts';
import { listed } from '../words/waits.ts';
import { backupWays } from './advice_backups.ts';
import {
  type AdviceSources,
  type Case,
  cancelCommands,
  caseOf,
  freeingCommands,
  giveUpWay,
  globalsOf,
  isActive,
  otherNodes,
  targetOf,
  withGlobals,
} from './advice_case.ts';
import { mirrorIn, mirrorWays } from './advice_mirrors.ts';

/** People read advice in an emergency. */
const MAX_WAYS = 3;

export function waysText(ways: readonly Way[]): string {
  return ways.map(({ text }) => text).join(', or ');
}

/** For data whose home cannot run its tasks. */
export function homeWays(sources: AdviceSources, home: Site, names: readonly string[]): readonly Way[] {
  const on = caseOf(sources, home, names);
  const { view } = on;
  // A new leader learns within seconds whether the node is up. Until then, giving up would be the only other way.
  if (view.get('node', home.nodeId)?.status.state === 'unknown') {
    return [returnWay(on)];
  }
  if (!isNodeAway(view, home.nodeId)) {
    const hasTrouble = names.some((name) => copyOn(view, name, home.nodeId)?.trouble !== undefined);
    return hasTrouble
      ? troubleWays(sources, home, names)
      : shortList([returnWay(on)], [...moveWays(on), ...byHandWays(on)], on);
  }
  // A new machine has taken the name of one that was lost with its disk.
  const isReplaced = isLostNode(view, home.nodeId) && view.byName('node', home.hostname).length > 0;
  const mirror = mirrorWays(on);
  const whole = [...mirror.whole, ...(isReplaced ? [] : [returnWay(on)])];
  const lossy = mirror.isUp ? [...mirror.lossy, ...rescueWays(on)] : [...rescueWays(on), ...mirror.lossy];
  return mirror.suffices ? whole : shortList(whole, lossy, on);
}

/** For data that is missing, older or another on a node that is up. */
export function troubleWays(sources: AdviceSources, home: Site, names: readonly string[]): readonly Way[] {
  const troubleOf = (name: string) => copyOn(sources.view, name, home.nodeId)?.trouble;
  // The node's report may come later than the wait of its task.
  const troubled = names.filter((name) => troubleOf(name) !== undefined);
  const on = caseOf(sources, home, troubled.length > 0 ? troubled : names);
  const troubles = on.names.map((name) => troubleOf(name) ?? 'missing');
  const back = way('return', returnText(on, troubles[0] ?? 'missing'));
  const rescue = rescueWays(on).slice(0, 1);
  if (troubles.includes('missing')) {
    return shortList([back], rescue, { ...on, names });
  }
  const present = useWay(on, home, `go on with the files that ${home.hostname} has now, with`);
  return shortList([back, ...rescue], [present], { ...on, names });
}

/** @param others only the best one is named @param given the data to give up, if there is room for that way */
function shortList(first: readonly Way[], others: readonly Way[], given: Case): readonly Way[] {
  const giveUp = giveUpWay(given);
  const last = giveUp.commands.length === 0 ? [] : [giveUp];
  return [...first, ...others.slice(0, 1), ...last].slice(0, MAX_WAYS);
}

function returnText({ view, home }: Case, trouble: DataTrouble): string {
  if (trouble !== 'older') {
    return `bring its disk or its ${trouble === 'other' ? 'own ' : ''}files back on ${home.hostname}`;
  }
  const down = [...view.all('node')]
    .filter(({ id }) => isNodeAway(view, id))
    .map(({ id }) => siteOf(view, id).hostname);
  return `bring back the disk or the node with the files that were last written${down.length === 0 ? '' : ` (down: ${listed(down)})`}`;
}

/** For constraints that no node meets, because an earlier one names another node. Else empty. */
export function unpinWays(view: ReadView, task: Task): readonly Way[] {
  const named = Array.from(view.all('node'), ({ id }) => siteOf(view, id)).filter((site) =>
    isPinnedTo(task, site),
  );
  return (named.length < 2 ? [] : named.slice(0, MAX_WAYS)).map((site) =>
    way('choose', `choose ${site.hostname} with`, unpinCommands(view, [task], site)),
  );
}

/** What a person who is about to release this data could do instead. A dump needs the release. */
export function keepingWays(sources: AdviceSources, home: Site, names: readonly string[]): readonly Way[] {
  return homeWays(sources, home, names).filter(({ kind }) =>
    ['move', 'promote', 'restore', 'copy'].includes(kind),
  );
}

/** For folders that are no home yet, so that there is nothing to release. */
export function foundWays(view: ReadView, task: Task, site: Site, names: readonly string[]): readonly Way[] {
  const on = { view, home: site, names, tasks: [task] };
  return [returnWay(on), ...byHandWays(on)];
}

/** For a task whose data no single node has. */
export function choiceWays(view: ReadView, task: Task, data: readonly Whereabouts[]): readonly Way[] {
  const placesOf = ({ sites, avoided }: Whereabouts) => (sites.length > 0 ? sites : avoided);
  const found = data.filter((one) => placesOf(one).length > 0);
  const names = (found.length > 0 ? found : data).map(({ name }) => name);
  const hasAll = ({ nodeId }: Site) =>
    found.every((one) => placesOf(one).some((site) => site.nodeId === nodeId));
  const isAway = ({ nodeId }: Site) => Number(isNodeAway(view, nodeId));
  const whole = found
    .slice(0, 1)
    .flatMap(placesOf)
    .filter(hasAll)
    .sort((a, b) => isAway(a) - isAway(b));
  const join = data.some(({ hasMovedOn }) => hasMovedOn)
    ? [way('return', 'let the host with the newer copy join')]
    : [];
  if (found.length > 0 && whole.length === 0) {
    return [...join, ...gatheringWays(view, task, found)];
  }
  if (whole.length === 0 || join.length + whole.length > MAX_WAYS) {
    return [...join, way('choose', 'choose a node with', [useCommand(view, names)])];
  }
  const choose = (site: Site): Way => {
    const on = { view, home: site, names, tasks: [task] };
    return { ...useWay(on, site, `go on with the data on ${site.hostname} by`), kind: 'choose' };
  };
  return [...join, ...whole.map(choose)];
}

/** For a replica whose volumes or folders are on different nodes. */
function gatheringWays(view: ReadView, task: Task, data: readonly Whereabouts[]): readonly Way[] {
  const homes = data.flatMap(({ name, sites }) =>
    sites
      .filter(({ nodeId }) => copyOn(view, name, nodeId)?.state === 'home')
      .map((site) => ({ name, site })),
  );
  const [first] = homes;
  const apart = homes.find(({ site }) => site.nodeId !== first?.site.nodeId);
  const move = apart === undefined ? [] : moveWays(caseOf({ view }, apart.site, [apart.name]), first?.site);
  const names = data.map(({ name }) => name);
  const use = commandsText([useCommand(view, names)]);
  return [...move, way('choose', `copy all data of ${task.serviceName} to one node, and run ${use}`)];
}

/** For a task whose earlier writer of shared storage is silent. */
export function silentWriterWays(view: ReadView, writer: Site): readonly Way[] {
  const removal = `skein node rm --force ${referenceOf(view, writer)}`;
  return [way('return', 'bring it back'), way('give-up', 'switch it off and run', [removal])];
}

/** For a change that is refused, because the constraints of this task exclude the home. */
export function exclusionWays(
  sources: AdviceSources,
  task: Task,
  home: Site,
  names: readonly string[],
): readonly Way[] {
  const on = caseOf(sources, home, names);
  const { view } = on;
  const target = otherNodes(on).find((site) => allows(view, constraintsOf(task), site));
  const isAway = isNodeAway(view, home.nodeId);
  if (target === undefined && !isAway) {
    const unmet = listed(unmetOn(view, task, home));
    return [
      way(
        'return',
        `take ${unmet} out of the constraints or the stack file, because no node that takes tasks meets them`,
      ),
    ];
  }
  const along = isAway ? rescueWays(on, target) : [...moveWays(on, target), ...byHandWays(on, target)];
  const stay = way('return', `keep to constraints that allow ${home.hostname}`);
  // A service that runs on would begin its data again before the change, and perhaps on another wrong node.
  const running = on.tasks
    .flatMap(({ serviceId }) => view.get('service', serviceId) ?? [])
    .filter(replicasOf);
  const stop = running.length === 0 ? [] : [scaleCommand(running, () => 0)];
  const { commands: release } = giveUpWay({ ...on, tasks: [] });
  return [...along.slice(0, 1), stay, way('give-up', 'give up the data with', [...stop, ...release])];
}

/** For a replica that waits after a release, because only nodes with an old copy suit it. */
export function releasedWays(view: ReadView, task: Task, data: readonly Whereabouts[]): readonly Way[] {
  const old = data.flatMap(({ name, avoided }) => avoided.map((site) => ({ name, site })));
  const removals = old
    .filter(({ site }) => site.nodeId === old[0]?.site.nodeId)
    .map(({ name, site }) => removalWay(view, name, site));
  return [
    ...choiceWays(view, task, data).slice(0, MAX_WAYS - 1),
    {
      kind: 'give-up',
      text: `begin empty: ${removals.map(({ text }) => text).join(', and ')}`,
      commands: removals.flatMap(({ commands }) => commands),
    },
  ];
}

/** How to get rid of a copy that was left behind. skein deletes no bound folder, and nothing on a node that is away. */
export function removalWay(view: ReadView, name: string, site: Site): Way {
  const which = `--node ${referenceOf(view, site)} ${shellWord(name)}`;
  if (isNodeAway(view, site.nodeId)) {
    return way('remove', 'forget it with', [`skein volume release ${which}`]);
  }
  return isFolder(name)
    ? way('remove', `empty the folder on ${site.hostname} and run`, [`skein volume release ${which}`])
    : way('remove', 'delete it with', [`skein volume rm ${which}`]);
}

/** For a home that no service uses, and whose backups fail. */
export function unusedWay(view: ReadView, name: string, site: Site): Way {
  return way('remove', 'end its backups with', [
    `skein volume release --node ${referenceOf(view, site)} ${shellWord(name)}`,
  ]);
}

function returnWay({ view, home, tasks }: Case): Way {
  const node = view.get('node', home.nodeId);
  if (node === undefined) {
    return way('return', 'let it join again');
  }
  if (node.status.state !== 'ready') {
    return way('return', 'bring it back');
  }
  if (node.spec.availability !== 'active') {
    return way('return', 'run', [activateCommand(view, home)]);
  }
  const allowing = unpinCommands(view, tasks, home);
  return allowing.length > 0
    ? way('return', 'allow that node with', allowing)
    : way('return', 'change the node or the service');
}

/** @param asked absent: the person chooses */
function moveWays(on: Case, asked?: Site): readonly Way[] {
  const [name] = on.names;
  const cargo = cargoOf(on.view, on.names, on.home.nodeId).names;
  // Data that began with a global service has no home, and would stay behind.
  const isWhole = globalsOf(on)
    .flatMap((service) => namesWrittenBy(on.view, service))
    .every((one) => cargo.includes(one));
  if (name === undefined || cargo.some(isFolder) || !isWhole) {
    return [];
  }
  const target = targetOf(on, asked ?? mirrorIn(on)?.mirror);
  const hasOtherHome = bindingCopies(on.view, name).some(({ nodeId }) => nodeId !== on.home.nodeId);
  const from = hasOtherHome ? `--from ${referenceOf(on.view, on.home)} ` : '';
  const move = `skein volume move ${from}${shellWord(name)} ${target ? referenceOf(on.view, target) : 'NODE'}`;
  return [
    way('move', 'move the data with', [...freeingCommands(on, target), ...withGlobals(on, target, [move])]),
  ];
}

/** For data that skein does not move. The way lists no command, because a person must copy the files first. */
function byHandWays(on: Case, target?: Site): readonly Way[] {
  const { view, home, tasks } = on;
  const { names } = cargoOf(view, on.names, home.nodeId);
  const freeing = target === undefined ? [] : unpinCommands(view, tasks, target);
  const use = commandsText([...freeing, useCommand(view, names, target)]);
  const where = target?.hostname ?? 'another node';
  return [way('move', `copy the data to ${where} while nothing writes it, and run ${use}`)];
}

function useWay(on: Case, site: Site, words: string): Way {
  const use = useCommand(on.view, on.names, site);
  const isElsewhere = site.nodeId !== on.home.nodeId;
  return way('copy', words, [
    ...cancelCommands(on),
    ...freeingCommands(on, site),
    ...(isElsewhere ? withGlobals(on, site, [use]) : [use]),
  ]);
}

/** The ways that lose the latest writes, the one that loses fewer first. @param target absent: any node */
function rescueWays(on: Case, target?: Site): readonly Way[] {
  const { view, home, names } = on;
  const backups = backupWays(on, target);
  const [name = ''] = names;
  // The whole group must go to the other node.
  const group = cargoOf(view, names, home.nodeId).names;
  const hasAll = ({ nodeId }: Site) =>
    group.every((one) => sparesOf(on, one, home).some((site) => site.nodeId === nodeId));
  const spares = sparesOf(on, name, home)
    .filter((site) => isActive(view, site) && hasAll(site))
    .filter(({ nodeId }) => target === undefined || target.nodeId === nodeId);
  const mirrored = spares.find(({ nodeId }) => hasUnmarkedMirror(on, name, nodeId));
  if (mirrored !== undefined) {
    const words = `go on with the copy that its mirror has brought to ${mirrored.hostname}, with`;
    return [useWay({ ...on, names: group }, mirrored, words), ...backups];
  }
  const namesake = spares.find(({ hostname }) => hostname === home.hostname);
  const spare = namesake ?? spares[0];
  if (spare === undefined) {
    return backups;
  }
  const words = `go on with the copy on ${namesake ? 'the new ' : ''}${spare.hostname}, which may lack later writes, with`;
  const copy = useWay({ ...on, names: group }, spare, words);
  const [own, left] = [recordOf(view, name, home), recordOf(view, name, spare)];
  // The home continues that copy, and has had no backup since it was left.
  const isNewerThanBackup =
    own !== undefined &&
    left !== undefined &&
    (lastBackupOf(view, own)?.time ?? 0) < left.meta.updatedAt &&
    (markOf(own.copy) === undefined ||
      lineageOf(own.copy).some((mark) => isSameMark(mark, markOf(left.copy))));
  // A host that has joined again under a new id may have every write.
  return isNewerThanBackup || namesake !== undefined ? [copy, ...backups] : [...backups, copy];
}
