// Decides which copy `skein volume use` means, which homes it replaces, and why it cannot be used. Pure.
import { upgradeProblem } from '../../../shared/model/features.ts';
import { dataClaim } from '../../../shared/model/operation.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import {
  type Copy,
  dataText,
  isFolder,
  markOf,
  nameBeforeAside,
  waitsForData,
} from '../../../shared/model/volumes/volume.ts';
import { shellWord } from '../../../shared/text.ts';
import { openOperations } from '../../operations/records.ts';
import type { ReadView } from '../../store/api.ts';
import type { Findings } from '../../store/path_survey.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import { homeClaims } from '../homes/claims.ts';
import { mirrorOf } from '../homes/mirror_records.ts';
import { nextTask } from '../homes/next_task.ts';
import { bindingCopies, copiesOf, copyOn, usersOn, writerOf } from '../homes/records.ts';
import { hasUnmarkedMirror } from '../homes/spares.ts';
import { type HomeSources, type Site, siteOf } from '../homes/whereabouts.ts';
import { cargoOf, constraintProblem } from '../move_plan/move_plan.ts';
import { commandsText, referenceOf, switchCommand, useCommand, wordsOf } from '../words/advice_commands.ts';
import { hostsText, listed } from '../words/waits.ts';

export interface ChoiceSources extends HomeSources {
  /** What the nodes have just answered, by the names that the person has typed. */
  readonly findings: ReadonlyMap<string, Findings>;
}

/** One volume or folder of a choice. */
export interface Piece {
  /** As services know it. */
  readonly name: string;
  /** As the node has the chosen files. It differs for a copy that was set aside. */
  readonly chosen: string;
  /** The home that the chosen node is already. */
  readonly own: Copy | undefined;
  /** The homes on other nodes that end. */
  readonly replaced: readonly Copy[];
  readonly isEmpty: boolean;
}

export interface Choice {
  readonly site: Site;
  /** Without those that are in use there already. */
  readonly pieces: readonly Piece[];
}

/** @param asked undefined: the only node with a copy to choose @returns the choice, or why it is refused */
export function planChoice(
  sources: ChoiceSources,
  typed: readonly string[],
  asked: Site | undefined,
): Choice | string {
  const { view } = sources;
  const names = typed.map((chosen) => nameFor(view, chosen));
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) {
    return `name only one copy of ${dataText(twice)}`;
  }
  const busy = names
    .map((name) => busyProblem(sources, name, typed.includes(name) ? asked : undefined))
    .find((problem) => problem !== undefined);
  const site = busy ?? asked ?? onlySite(sources, typed);
  if (typeof site === 'string') {
    return site;
  }
  const all = typed.map((chosen) => pieceOf(sources, chosen, site));
  const pieces = all.filter((piece) => !changesNothing(view, piece));
  return (
    nodeProblem(view, site) ??
    filesProblem(sources, all, site) ??
    pieces.map((piece) => ownersProblem(piece)).find((problem) => problem !== undefined) ??
    usersProblem(view, pieces) ??
    restProblem(view, all, site) ??
    constraintProblem(view, dependantsOf(view, pieces), site) ?? { site, pieces }
  );
}

/** The next task of each replica that will use the chosen copy. */
function dependantsOf(view: ReadView, pieces: readonly Piece[]): readonly Task[] {
  const tasks = pieces.flatMap((piece) => {
    const { name } = piece;
    const homes = homesOf(piece);
    if (homes.length > 0) {
      return homes.flatMap(({ nodeId }) => cargoOf(view, [name], nodeId).tasks);
    }
    return view
      .servicesByData(name)
      .map((service) => nextTask(view, service, 1))
      .filter((task) => claims(view, task, name));
  });
  return [...new Map(tasks.map((task) => [`${task.serviceId}.${task.slot}`, task])).values()];
}

export function homesOf({ own, replaced }: Piece): readonly Copy[] {
  return own === undefined ? replaced : [own, ...replaced];
}

/** A copy that was set aside gets its name back, unless a service mounts it under the name that it has. */
export function nameFor(view: ReadView, chosen: string): string {
  const isMounted = view.servicesByData(chosen).length > 0;
  return isMounted ? chosen : (nameBeforeAside(chosen) ?? chosen);
}

function pieceOf(sources: ChoiceSources, chosen: string, site: Site): Piece {
  const { view, findings } = sources;
  const name = nameFor(view, chosen);
  const own = bindingCopies(view, name).find(({ nodeId }) => nodeId === site.nodeId);
  const isEmpty = findings.get(chosen)?.get(site.nodeId)?.isEmptyFolder === true;
  // A record may have the name of a clone that had this node's id for a while.
  const replaced = replacedBy(sources, { name, chosen, own }, site).map((copy) => ({
    ...copy,
    hostname: view.get('node', copy.nodeId)?.description?.hostname ?? copy.hostname,
  }));
  return { name, chosen, own, replaced, isEmpty };
}

/** Another service may have data of its own under this name. Its home ends only if the choice can mean nothing else. */
function replacedBy(
  { view, places }: HomeSources,
  { name, chosen, own }: Pick<Piece, 'name' | 'chosen' | 'own'>,
  { nodeId }: Site,
): readonly Copy[] {
  const others = bindingCopies(view, name).filter((copy) => copy.nodeId !== nodeId);
  const record = copyOn(view, name, nodeId);
  const id = ((record && markOf(record)) ?? places.marks.get(nodeId, name)?.mark)?.id;
  const services = (record?.writers ?? []).map(({ service }) => service);
  const hasSameId = (copy: Copy) => id !== undefined && markOf(copy)?.id === id;
  const hasSameWriter = (copy: Copy) => services.some((service) => writerOf(copy, service) !== undefined);
  const kin = others.filter((copy) => hasSameId(copy) || hasSameWriter(copy));
  if (kin.length > 0) {
    return kin;
  }
  if (own !== undefined) {
    // A sound home is chosen for the services that use another copy. Any other is chosen for its own service.
    return chosen === name && isSound(view, name, own) ? others : [];
  }
  // A service returns to the copy that it has released.
  if (services.some((service) => view.byName('service', service).length > 0)) {
    return [];
  }
  const lost = others.filter((copy) => !isSound(view, name, copy));
  return lost.length > 0 ? lost : others;
}

/** True for a home whose node is up and has the files that were last written. */
function isSound(view: ReadView, name: string, { nodeId, state, trouble }: Copy): boolean {
  const isAwaited = usersOn(view, name, nodeId).some(waitsForData);
  return state === 'home' && trouble === undefined && !isAwaited && !isNodeAway(view, nodeId);
}

function changesNothing(view: ReadView, { name, chosen, own, replaced }: Piece): boolean {
  const isOnlyHome = own !== undefined && replaced.length === 0 && own.apart.length === 0;
  return isOnlyHome && chosen === name && isSound(view, name, own);
}

function onlySite(sources: ChoiceSources, typed: readonly string[]): Site | string {
  const { view, findings } = sources;
  const withFiles = Array.from(view.all('node'), ({ id }) => siteOf(view, id)).filter(({ nodeId }) => {
    const found = typed.map((chosen) => findings.get(chosen)?.get(nodeId));
    return found.every((one) => one?.exists) && found.some((one) => !one?.isEmptyFolder);
  });
  const unused = withFiles.filter((site) =>
    typed.some((chosen) => !changesNothing(view, pieceOf(sources, chosen, site))),
  );
  const [site, other] = unused.length > 0 ? unused : withFiles;
  const what = listed(typed.map(dataText));
  if (site === undefined) {
    return `no node that is up has files in ${what}: see \`skein volume ls --cluster\``;
  }
  return other === undefined ? site : `${hostsText(withFiles)} have ${what}: choose one with --node`;
}

/** @param site the node whose present volume of this name is chosen */
function busyProblem(sources: HomeSources, name: string, site: Site | undefined): string | undefined {
  const { view } = sources;
  const word = shellWord(name);
  const copies = copiesOf(view, name);
  const isUnmarkedMirror = site !== undefined && hasUnmarkedMirror(sources, name, site.nodeId);
  const others = copies.filter(({ nodeId }) => !isUnmarkedMirror || nodeId !== site.nodeId);
  if (others.some(({ nodeId }) => mirrorOf(view, name, nodeId) !== undefined)) {
    return `volume ${name} has a mirror: choose one of its two copies with \`skein volume promote --node NODE ${word}\`, or end the mirror with \`skein volume mirror --off ${word}\``;
  }
  if (copies.length > 0 && copies.every(({ storage }) => storage !== 'local')) {
    return `${dataText(name)} is on no node's own disk, so it has no home`;
  }
  const operation = openOperations(view).find((one) => one.claims.includes(dataClaim(name)));
  return (
    operation &&
    `a ${operation.kind} of ${dataText(name)} is under way: wait, or run \`skein operation cancel ${operation.id}\``
  );
}

function nodeProblem(view: ReadView, { nodeId, hostname }: Site): string | undefined {
  const node = view.get('node', nodeId);
  if (node?.status.state !== 'ready') {
    return `${hostname} is not ready: bring it back first`;
  }
  const managers = view.managers().filter(({ description }) => description !== undefined);
  return upgradeProblem(
    [...managers, node],
    'data-rules',
    'choosing a copy',
    'manager, and on the chosen node',
  );
}

/** One volume of several may be empty, because its service never wrote there. The question then says so. */
function filesProblem(sources: ChoiceSources, pieces: readonly Piece[], site: Site): string | undefined {
  const { view, places, findings } = sources;
  for (const { chosen } of pieces) {
    const finding = findings.get(chosen)?.get(site.nodeId);
    if (finding === undefined) {
      return `${site.hostname} has not said whether it has ${dataText(chosen)}: try again`;
    }
    if (!finding.exists) {
      return `${site.hostname} has no ${dataText(chosen)}: copy the files there first, or see \`skein volume ls --cluster\``;
    }
    const isLocal = isFolder(chosen)
      ? finding.dataId !== '' || finding.isEmptyFolder
      : places.get(site.nodeId, chosen)?.storage === undefined;
    if (!isLocal) {
      return `${dataText(chosen)} is not on a disk of ${site.hostname}, so it can have no home there`;
    }
  }
  const bound = pieces.map(({ name }) => name).filter((name) => bindingCopies(view, name).length > 0);
  // Data without a home has been given up already, so it may begin again on an empty copy.
  if (bound.length === 0 || !pieces.every(({ isEmpty }) => isEmpty)) {
    return undefined;
  }
  const what = listed(pieces.map(({ chosen }) => dataText(chosen)));
  return `${site.hostname} has no files in ${what}: copy them there first, or give up the data with \`skein volume release ${wordsOf(bound)}\``;
}

/** Two services each have data of this name, and nothing says whose copy this is. */
function ownersProblem({ name, own, replaced }: Piece): string | undefined {
  const ids = new Set(replaced.map((copy) => markOf(copy)?.id ?? copy.nodeId));
  return own === undefined && ids.size > 1
    ? `${dataText(name)} has homes with different data on ${hostsText(replaced)}: first give up the one that this copy replaces, with \`skein volume release --node NODE ${shellWord(name)}\``
    : undefined;
}

/** A global service makes no claims, so its next task would start on the copy that is left. */
function usersProblem(view: ReadView, pieces: readonly Piece[]): string | undefined {
  for (const { name, replaced } of pieces) {
    const stayer = replaced
      .filter(({ nodeId }) => !isNodeAway(view, nodeId))
      .flatMap(({ nodeId }) => usersOn(view, name, nodeId))
      .filter((task) => !isTerminal(task.desiredState) && view.get('service', task.serviceId) !== undefined)
      .find((task) => !claims(view, task, name));
    if (stayer !== undefined) {
      const { hostname } = siteOf(view, stayer.nodeId);
      const stop = commandsText([switchCommand('stop', stayer.serviceName)]);
      return `${stayer.serviceName} also uses ${dataText(name)} on ${hostname}, and would not follow it: stop it with ${stop}`;
    }
  }
  return undefined;
}

/** A replica runs only where all of its data is. */
function restProblem(view: ReadView, pieces: readonly Piece[], site: Site): string | undefined {
  const written = dependantsOf(view, pieces)
    .flatMap((task) => homeClaims(view, task))
    .filter(({ role }) => role === 'writer')
    .map(({ name }) => name);
  const grouped = pieces.flatMap(({ name, replaced }) =>
    replaced.flatMap(({ nodeId }) => cargoOf(view, [name], nodeId).names),
  );
  const isElsewhere = (name: string) => {
    const homes = bindingCopies(view, name);
    return homes.length > 0 && homes.every(({ nodeId }) => nodeId !== site.nodeId);
  };
  const rest = [...new Set([...written, ...grouped])]
    .filter((name) => !pieces.some((piece) => piece.name === name))
    .filter(isElsewhere);
  if (rest.length === 0) {
    return undefined;
  }
  const all = commandsText([useCommand(view, [...pieces.map(({ chosen }) => chosen), ...rest], site)]);
  const release = commandsText([`skein volume release ${wordsOf(rest)}`]);
  return `the same services need ${listed(rest.map(dataText))}, whose home is another node: if ${referenceOf(view, site)} has a copy of that too, run ${all}. If not, copy it there, or give it up with ${release}`;
}

function claims(view: ReadView, task: Task, name: string): boolean {
  return homeClaims(view, task).some((claim) => claim.name === name);
}
