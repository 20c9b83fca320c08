// The data that a piece of advice is about, and the commands that several ways share. Pure.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { absence } from '../../../shared/task_volumes.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import {
  MAX_NAMED,
  pinCommand,
  referenceOf,
  switchCommand,
  unpinCommands,
  way,
  wordsOf,
} from '../words/advice_commands.ts';
import { cargoOf } from '../move_plan/move_plan.ts';
import { activeMoveOf } from '../../operations/move_records.ts';
import { globalServers } from '../homes/global_servers.ts';
import { nextTask } from '../homes/next_task.ts';
import { bindingCopies, copyOn } from '../homes/records.ts';
import type { SpareSources } from '../homes/spares.ts';
import { type Site, siteOf } from '../homes/whereabouts.ts';

export interface AdviceSources extends SpareSources {
  /** The age of a backup needs the time of day. Absent for a text that is stored, because an age would soon be wrong. */
  readonly now?: number;
  /** The task that waits. In a dry run, its service is not stored. */
  readonly asker?: Task;
}

/** Data at its home, and the next task of each replica that depends on it. */
export interface Case extends AdviceSources {
  readonly home: Site;
  readonly names: readonly string[];
  readonly tasks: readonly Task[];
}

export function caseOf(sources: AdviceSources, home: Site, names: readonly string[]): Case {
  const stored = cargoOf(sources.view, names, home.nodeId).tasks;
  const tasks = stored.length === 0 && sources.asker !== undefined ? [sources.asker] : stored;
  const ofEachService = new Map(tasks.map((task) => [task.serviceName, task]));
  return { ...sources, home, names, tasks: [...ofEachService.values()].slice(0, MAX_NAMED) };
}

/** A constraint that names an absent node would keep the tasks waiting, also for data that is released already. */
export function giveUpWay(on: Case): Way {
  const { view, home, names } = on;
  const bound = names.filter((name) => copyOn(view, name, home.nodeId)?.state !== 'left');
  const hasOtherHome = (name: string) =>
    bindingCopies(view, name).some(({ nodeId }) => nodeId !== home.nodeId);
  const node = bound.some(hasOtherHome) ? `--node ${referenceOf(view, home)} ` : '';
  return way('give-up', 'give up the data with', [
    ...cancelCommands(on),
    ...(isActive(view, home) ? [] : freeingCommands(on)),
    ...(bound.length === 0 ? [] : [`skein volume release ${node}${wordsOf(bound)}`]),
    ...(isActive(view, home) ? [] : followCommands(on, easiestNode(on))),
  ]);
}

export function globalsOf({ view, names, home }: Case): readonly Service[] {
  return globalServers(view, names, home).slice(0, MAX_NAMED);
}

/** The commands for a global service name a node, so the advice must choose one if the person has not. */
export function targetOf(on: Case, target: Site | undefined): Site | undefined {
  return target ?? (globalsOf(on).length > 0 ? easiestNode(on) : undefined);
}

/**
 * Adds to a move or a restore what global services need. They stop for it, and then get the new home as a constraint.
 * @param target undefined: the data stays on its node
 */
export function withGlobals(
  on: Case,
  target: Site | undefined,
  commands: readonly string[],
): readonly string[] {
  const running = (isActive(on.view, on.home) || isPaused(on) ? globalsOf(on) : [])
    .filter(({ spec }) => !isStoppedByUser(spec))
    .map(({ spec }) => spec.name);
  return [
    ...running.map((name) => switchCommand('stop', name)),
    ...commands,
    ...followCommands(on, target),
    ...running.map((name) => switchCommand('start', name)),
  ];
}

/** A paused node keeps its tasks. */
function isPaused({ view, home }: Case): boolean {
  return view.get('node', home.nodeId)?.spec.availability === 'pause';
}

/** They come after the change of the home. Before it, they would ask for a second server. */
function followCommands(on: Case, target: Site | undefined): readonly string[] {
  return target === undefined
    ? []
    : globalsOf(on).map((service) => pinCommand(on.view, nextTask(on.view, service, 1), target));
}

/** A move waits minutes for a node that is away, and nothing else may take its data meanwhile. */
export function cancelCommands({ view, names }: Case): readonly string[] {
  const moving = names.find((name) => activeMoveOf(view, name) !== undefined);
  return moving === undefined ? [] : [`skein volume move --cancel ${shellWord(moving)}`];
}

/** Removes the constraints that keep the tasks from the target, or from every other node. */
export function freeingCommands(on: Case, target?: Site): readonly string[] {
  const site = target ?? easiestNode(on);
  return site === undefined ? [] : unpinCommands(on.view, on.tasks, site);
}

/** The other node for which the fewest constraints must go. */
function easiestNode(on: Case): Site | undefined {
  const [easiest] = otherNodes(on)
    .map((site) => ({ site, length: unpinCommands(on.view, on.tasks, site).join().length }))
    .sort((a, b) => a.length - b.length);
  return easiest?.site;
}

/** The nodes besides the home that take tasks. */
export function otherNodes({ view, home }: Case): readonly Site[] {
  return Array.from(view.all('node'), ({ id }) => siteOf(view, id)).filter(
    (site) => site.nodeId !== home.nodeId && isActive(view, site),
  );
}

export function isActive(view: ReadView, { nodeId }: Site): boolean {
  const node = view.get('node', nodeId);
  return node !== undefined && absence(node) === undefined;
}
