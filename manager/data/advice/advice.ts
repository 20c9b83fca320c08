// The one place that decides what a person can type when data is out of reach. Each list of ways begins with the one that
// keeps most data, and ends with giving up. It states no facts about tasks: `waits.ts` does. Pure.
import type { Task } from '../../../shared/model/task.ts';
import { type DataTrouble, isSameMark } from '../../../shared/model/volumes/mark.ts';
import { isFolder, markOf } from '../../../shared/model/volumes/volume.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { backupWays, freshBackupWays } from './advice_backups.ts';
import {
  type AdviceSources,
  type Case,
  cancelCommands,
  caseOf,
  freeingCommands,
  giveUpWay,
  globalsOf,
  isActive,
  mayPin,
  otherNodes,
  targetOf,
  withGlobals,
} from './advice_case.ts';
import { mirrorIn, mirrorWays } from './advice_mirrors.ts';
import {
  activateCommand,
  pinCommand,
  referenceOf,
  unmetOn,
  unpinCommands,
  updateCommand,
  way,
} from '../words/advice_commands.ts';
import { isLostNode, isNodeAway } from '../homes/absent_nodes.ts';
import { homeClaims } from '../homes/claims.ts';
import { namesWrittenBy } from '../homes/global_servers.ts';
import { lastBackupOf } from '../homes/last_backup.ts';
import { lineageOf } from '../homes/marks.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import { bindingCopies, copyOn, writerOf } from '../homes/records.ts';
import { namesakeWith, recordOf, sparesOf } from '../homes/spares.ts';
import { listed } from '../words/waits.ts';
import {
  allows,
  constraintsOf,
  isPinnedTo,
  type Site,
  siteOf,
  type Whereabouts,
} from '../homes/whereabouts.ts';

export function waysText(ways: readonly Way[]): string {
  return ways.map(({ text }) => text).join(', or ');
}

/** For data whose home cannot run its tasks. */
export function homeWays(sources: AdviceSources, home: Site, names: readonly string[]): readonly Way[] {
  const on = caseOf(sources, home, names);
  // A new leader learns within seconds whether the node is up. Until then, giving up would be the only other way.
  if (on.view.get('node', home.nodeId)?.status.state === 'unknown') {
    return [returnWay(on)];
  }
  const isAway = isNodeAway(on.view, home.nodeId);
  if (!isAway && names.some((name) => copyOn(on.view, name, home.nodeId)?.trouble !== undefined)) {
    return troubleWays(sources, home, names);
  }
  const mirror = isAway ? mirrorWays(on) : undefined;
  const rescue = mirror
    ? [...mirror.lossy, ...rescueWays(on)]
    : [...moveWays(on), ...freshBackupWays(on), ...namedCopyWays(on)];
  const giveUp = giveUpWay(on);
  // A new machine has taken the name of one that was lost with its disk.
  const isReplaced = isLostNode(on.view, home.nodeId) && on.view.byName('node', home.hostname).length > 0;
  const whole = [...(mirror?.whole ?? []), ...(isReplaced ? [] : [returnWay(on)])];
  return mirror?.suffices ? whole : [...whole, ...rescue, ...(giveUp.commands.length === 0 ? [] : [giveUp])];
}

/** For data that is missing, older or another on a node that is up. */
export function troubleWays(sources: AdviceSources, home: Site, names: readonly string[]): readonly Way[] {
  // The node's report may come later than the wait of its task.
  const troubled = names.filter((name) => copyOn(sources.view, name, home.nodeId)?.trouble !== undefined);
  const on = caseOf(sources, home, troubled.length > 0 ? troubled : names);
  const trouble = copyOn(sources.view, troubled[0] ?? '', home.nodeId)?.trouble ?? 'missing';
  const back = way('return', returnText(on, trouble));
  const all = { ...on, names };
  if (trouble === 'missing') {
    return [back, ...rescueWays(on), giveUpWay(all)];
  }
  const pins = on.tasks
    .filter((task) => !isPinnedTo(task, home))
    .map((task) => pinCommand(on.view, task, home));
  const present = `give up what was written last, and go on with the files that ${home.hostname} has now, with`;
  const giveUp = giveUpWay(all);
  const goOn = way('give-up', present, [...pins, ...giveUp.commands]);
  if (pins.length === 0) {
    return [back, ...rescueWays(on), goOn];
  }
  const mayGoOn = on.tasks.every((task) => mayPin(on.view, task, home));
  return [back, ...rescueWays(on), ...(mayGoOn ? [goOn] : []), giveUp];
}

function returnText({ view, home }: Case, trouble: DataTrouble): string {
  switch (trouble) {
    case 'missing':
      return `bring its disk or its files back on ${home.hostname}`;
    case 'other':
      return `bring its files back on ${home.hostname} (a disk that is missing, or one that has returned, may hide them)`;
    case 'older': {
      const down = [...view.all('node')]
        .filter(({ id }) => isNodeAway(view, id))
        .map(({ id }) => siteOf(view, id).hostname);
      return `bring back the node to which the data has moved${down.length === 0 ? '' : ` (down: ${listed(down)})`}`;
    }
  }
}

/** For constraints that no node meets, because an earlier one names another node. Else empty. */
export function unpinWays(view: ReadView, task: Task): readonly Way[] {
  const named = Array.from(view.all('node'), ({ id }) => siteOf(view, id)).filter((site) =>
    isPinnedTo(task, site),
  );
  return (named.length < 2 ? [] : named).map((site) =>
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
export function foundWays(view: ReadView, task: Task, site: Site): readonly Way[] {
  const back = returnWay({ view, home: site, names: [], tasks: [task] });
  return [back, way('choose', 'name another node in a constraint')];
}

/** For a task whose data no single node has. */
export function choiceWays(view: ReadView, task: Task, data: readonly Whereabouts[]): readonly Way[] {
  const homes = data
    .filter(({ sites }) => sites.length === 1)
    .flatMap(({ name, sites }) =>
      sites
        .filter(({ nodeId }) => copyOn(view, name, nodeId)?.state === 'home')
        .map((site) => ({ name, site })),
    );
  const [first] = homes;
  const apart = homes.find(({ site }) => site.nodeId !== first?.site.nodeId);
  const together = apart && moveWays(caseOf({ view }, apart.site, [apart.name]), first?.site);
  const forked = forkWays(view, task);
  if (forked.length > 0) {
    return forked;
  }
  const pin = `skein service update --constraint-add node.hostname==NODE ${task.serviceName}`;
  const join = data.some(({ hasMovedOn }) => hasMovedOn)
    ? [way('return', 'let the host with the newer copy join')]
    : [];
  return [...join, ...(together ?? []), way('choose', 'name the node whose data it should use with', [pin])];
}

/** For data with several homes of one service. Empty if there is none, or if any constraint that names one would do. */
function forkWays(view: ReadView, task: Task): readonly Way[] {
  const homesOf = (name: string) =>
    bindingCopies(view, name).filter((copy) => writerOf(copy, task.serviceName) !== undefined);
  const name = homeClaims(view, task).find((claim) => homesOf(claim.name).length > 1)?.name;
  const forks = name === undefined ? [] : homesOf(name);
  const isAlone = forks.every((site) => mayPin(view, task, site));
  // A constraint that the service has already chooses nothing, and may exclude the other node.
  if (name === undefined || (isAlone && constraintsOf(task).length === 0)) {
    return [];
  }
  return forks.map((site) => {
    const others = forks.filter((one) => one !== site);
    const releases = others.map(
      (other) => `skein volume release --node ${referenceOf(view, other)} ${shellWord(name)}`,
    );
    const commands = isAlone ? [pinCommand(view, task, site, others[0])] : releases;
    return way('choose', `go on with the data on ${site.hostname} by`, commands);
  });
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
  const along = isNodeAway(view, home.nodeId) ? backupWays(on, target) : moveWays(on, target);
  const stay = way('return', `keep to constraints that allow ${home.hostname}`);
  const own = on.tasks.find(({ serviceName }) => serviceName === task.serviceName);
  if (target === undefined && !isNodeAway(view, home.nodeId)) {
    const unmet = listed(unmetOn(view, task, home));
    return [
      way(
        'return',
        `take ${unmet} out of the constraints or the stack file, because no node that takes tasks meets them`,
      ),
    ];
  }
  if (own === undefined) {
    return [...along, stay, giveUpWay(on)];
  }
  const change = updateCommand(
    task.serviceName,
    constraintsOf(own).filter((one) => !constraintsOf(task).includes(one)),
    constraintsOf(task).filter((one) => !constraintsOf(own).includes(one)),
  );
  const what = names.some(isFolder)
    ? 'change the node without the data (you may copy its files first) with'
    : 'give up the data with';
  return [...along, stay, way('give-up', what, [change])];
}

/** For a replica that waits after a release, because only nodes with an old copy suit it. */
export function releasedWays(
  view: ReadView,
  task: Task,
  released: Site,
  data: readonly Whereabouts[],
): readonly Way[] {
  const old = data.flatMap(({ name, avoided }) => avoided.map((site) => ({ name, site })));
  const removals = old
    .filter(({ site }) => site.nodeId === old[0]?.site.nodeId)
    .map(({ name, site }) => removalWay(view, name, site));
  const back = way('copy', 'return to the data with', [pinCommand(view, task, released)]);
  return [
    ...(mayPin(view, task, released) ? [back] : []),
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

function returnWay(on: Case): Way {
  const { view, home, names, tasks } = on;
  const node = view.get('node', home.nodeId);
  const isBack = names.length > 0 && names.every((name) => namesakeWith(on, name, home) !== undefined);
  if (node === undefined) {
    const text = isBack ? `wait until skein has found the data on the new ${home.hostname}` : undefined;
    return way('return', text ?? 'let it join again under that name');
  }
  if (node.status.state !== 'ready') {
    return isBack
      ? way('return', 'remove the old entry of that host, which has joined again, with', [
          `skein node rm --force ${node.id}`,
        ])
      : way('return', 'bring it back');
  }
  if (node.spec.availability !== 'active') {
    return way('return', 'run', [activateCommand(view, home)]);
  }
  const allowing = unpinCommands(view, tasks, home);
  return allowing.length > 0
    ? way('return', 'allow that node with', allowing)
    : way('return', 'change the node or the service');
}

/** @param target absent: the person chooses */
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

/** After an automatic rollback, the constraints may exclude the home and name the node that had the data before. */
function namedCopyWays(on: Case): readonly Way[] {
  const { view, home, tasks } = on;
  const suits = (site: Site) => tasks.every((task) => unmetOn(view, task, site).length === 0);
  const spare = suits(home) ? undefined : wholeSpares(on).find(suits);
  return spare === undefined ? [] : [copyWay(on, spare)];
}

/** The nodes that take tasks, have a copy of each name, and may be named in a constraint. */
function wholeSpares(on: Case): readonly Site[] {
  const { view, home, names, tasks } = on;
  return sparesOf(on, names[0] ?? '', home).filter(
    (site) =>
      site.hostname !== home.hostname &&
      isActive(view, site) &&
      tasks.every((task) => mayPin(view, task, site)) &&
      names.every((name) => sparesOf(on, name, home).some(({ nodeId }) => nodeId === site.nodeId)),
  );
}

function copyWay(on: Case, spare: Site): Way {
  const { view, home, tasks } = on;
  const pins = tasks.map((task) => pinCommand(view, task, spare, home));
  return way('copy', `go on from the copy on ${spare.hostname}, without the later writes, with`, [
    ...cancelCommands(on),
    ...pins,
  ]);
}

/** The ways that lose the latest writes. */
function rescueWays(on: Case): readonly Way[] {
  const { view, home, names, tasks } = on;
  const backups = backupWays(on);
  const [name = ''] = names;
  const [spare] = wholeSpares(on);
  if (spare === undefined || tasks.length === 0) {
    return backups;
  }
  const copy = copyWay(on, spare);
  const [own, left] = [recordOf(view, name, home), recordOf(view, name, spare)];
  // The home continues that copy, and has had no backup since it was left.
  const isNewerThanBackup =
    own !== undefined &&
    left !== undefined &&
    (lastBackupOf(view, own)?.time ?? 0) < left.meta.updatedAt &&
    (markOf(own.copy) === undefined ||
      lineageOf(own.copy).some((mark) => isSameMark(mark, markOf(left.copy))));
  return isNewerThanBackup ? [copy, ...backups] : [...backups, copy];
}
