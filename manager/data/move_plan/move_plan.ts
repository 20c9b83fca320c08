// Decides what must move together with a volume, and what stands in the way. The leader asks again before each step, because
// services change meanwhile. Pure.
import { upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { immobility } from '../../../shared/model/move.ts';
import { canRun, processorOf } from '../../../shared/model/placement/processor.ts';
import type { Service } from '../../../shared/model/service.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { containerSpecOf } from '../../../shared/model/task_spec.ts';
import type { MoveRoute } from '../../../shared/model/volumes/data_move.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { shellWord } from '../../../shared/text.ts';
import { mirrorOf } from '../homes/mirror_records.ts';
import { dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
import type { ReadView } from '../../store/api.ts';
import {
  activateCommand,
  commandsText,
  MAX_NAMED,
  unmetOn,
  unpinCommands,
  useCommand,
} from '../words/advice_commands.ts';
import { homeClaims } from '../homes/claims.ts';
import { globalServers, namesWrittenBy } from '../homes/global_servers.ts';
import { bindingCopies, copyOn, usersOn, writerOf } from '../homes/records.ts';
import { recordsOn } from '../homes/release.ts';
import { nextTask } from '../homes/next_task.ts';
import { hostText, listed } from '../words/waits.ts';
import { allows, homesAround, type Site, siteOf } from '../homes/whereabouts.ts';

/** The homes of a group change in one transaction, and its tasks stop in one. */
const MAX_VOLUMES = 50;
const MAX_TASKS = 100;

export interface Cargo {
  /** Volumes and folders, sorted. */
  readonly names: readonly string[];
  /** The next task of each replica that depends on them. */
  readonly tasks: readonly Task[];
}

/** The data on that node which is tied to these names by common services. */
export function cargoOf(view: ReadView, first: readonly string[], nodeId: Id): Cargo {
  const names = new Set(first);
  const tasks = new Map<string, Task>();
  const isHere = (site: Site) => site.nodeId === nodeId;
  for (const name of names) {
    for (const task of dependants(view, name, nodeId)) {
      tasks.set(`${task.serviceId}.${task.slot}`, task);
      for (const claim of homeClaims(view, task)) {
        if ([...bindingCopies(view, claim.name), ...homesAround(view, task, claim.name)].some(isHere)) {
          names.add(claim.name);
        }
      }
    }
    for (const other of [...ofRemovedWriters(view, name, nodeId), ...ofGlobalServers(view, name, nodeId)]) {
      names.add(other);
    }
  }
  return { names: [...names].sort(), tasks: [...tasks.values()] };
}

/** Why the data cannot leave its node. */
export function sourceProblem(view: ReadView, { names, tasks }: Cargo, from: Site): string | undefined {
  const folder = names.find(isFolder);
  if (folder !== undefined) {
    return `skein does not move the bound folder ${folder}: stop its services, copy their data, and run ${commandsText([useCommand(view, names)])}`;
  }
  if (names.length > MAX_VOLUMES || tasks.length > MAX_TASKS) {
    return `its group has more than ${MAX_VOLUMES} volumes or ${MAX_TASKS} replicas`;
  }
  for (const name of names) {
    if (!isHome(view, name, from.nodeId)) {
      return `${from.hostname} is not the home of ${dataText(name)}`;
    }
    const home = copyOn(view, name, from.nodeId);
    if (home?.trouble !== undefined || home?.chosen !== undefined) {
      return `${from.hostname} does not have the ${dataText(name)} that was last written: see \`skein doctor\``;
    }
    const other = wantedUsers(view, [name], from.nodeId).find((task) => !claims(view, task, name));
    if (other !== undefined) {
      return `${other.serviceName} also uses volume ${name} on ${from.hostname}, and would not follow it: stop that service first`;
    }
  }
  return nodeProblem(view, from);
}

/** Why the node cannot be the new home. The scheduler knows of its resources. */
export function targetProblem(view: ReadView, { names, tasks }: Cargo, to: Site): string | undefined {
  const availability = view.get('node', to.nodeId)?.spec.availability ?? 'active';
  if (availability !== 'active') {
    return `${to.hostname} takes no tasks: run ${commandsText([activateCommand(view, to)])}`;
  }
  const taken = names.find(
    (name) => isHome(view, name, to.nodeId) || usersOn(view, name, to.nodeId).length > 0,
  );
  if (taken !== undefined) {
    return `${to.hostname} has a volume ${taken} that is a home or in use: see \`skein volume ls --cluster\``;
  }
  return constraintProblem(view, tasks, to) ?? processorProblem(view, tasks, to) ?? nodeProblem(view, to);
}

function processorProblem(view: ReadView, tasks: readonly Task[], to: Site): string | undefined {
  const node = view.get('node', to.nodeId);
  const unfit = node && tasks.find((task) => !canRun(node, containerSpecOf(task).imagePin));
  return (
    unfit &&
    `${to.hostname} is ${processorOf(node)}, and cannot run the image of ${unfit.serviceName}: choose another node, or make the image there too and update the service`
  );
}

/** Names the constraints that keep these tasks from a new home, and how to remove them. */
export function constraintProblem(view: ReadView, tasks: readonly Task[], to: Site): string | undefined {
  const kept = tasks.filter((task) => unmetOn(view, task, to).length > 0);
  const ofEachService = [...new Map(kept.map((task) => [task.serviceName, task])).values()];
  const commands = unpinCommands(view, ofEachService.slice(0, MAX_NAMED), to);
  return commands.length === 0
    ? undefined
    : `a constraint keeps ${listed(ofEachService.map(({ serviceName }) => serviceName))} from ${to.hostname}: run ${commandsText(commands)}`;
}

/** The mirror that has a volume of this move. */
export function mirrorOfMove(view: ReadView, { names, from }: Omit<MoveRoute, 'to'>): Mirror | undefined {
  return names.map((name) => mirrorOf(view, name, from.nodeId)).find(Boolean);
}

/** Mirrored volumes move only to their mirror. */
export function mirrorProblem(view: ReadView, route: MoveRoute): string | undefined {
  const record = mirrorOfMove(view, route);
  return record === undefined || record.mirror?.nodeId === route.to.nodeId
    ? undefined
    : `its mirror is not on ${route.to.hostname}: first run \`skein volume mirror --node ${shellWord(route.to.hostname)} ${shellWord(record.names[0] ?? '')}\``;
}

/** Why a move that has begun cannot go on. */
export function moveProblem(view: ReadView, { names, from, to }: MoveRoute): string | undefined {
  const cargo = cargoOf(view, names, from.nodeId);
  const added = cargo.names.find((name) => !names.includes(name));
  return added === undefined
    ? (sourceProblem(view, cargo, from) ??
        targetProblem(view, cargo, to) ??
        mirrorProblem(view, { names, from, to }))
    : `its services now use ${dataText(added)} too: begin the move again`;
}

/** Names a task that would not start again if the move stopped it. */
export function stopProblem(view: ReadView, names: readonly string[], nodeId: Id): string | undefined {
  for (const { serviceId, serviceName } of wantedUsers(view, names, nodeId)) {
    const service = view.get('service', serviceId);
    const reason = service && immobility(service.spec);
    if (reason !== undefined) {
      return `${serviceName} runs and would not start again, because ${reason}: let it end first`;
    }
  }
  return undefined;
}

/** The paths that a node must have to start these tasks. */
export function boundPaths({ tasks }: Cargo): readonly string[] {
  const binds = tasks
    .flatMap((task) => containerSpecOf(task).mounts)
    .filter(({ type, source, bind }) => type === 'bind' && !bind?.createMountpoint && !source.includes('{{'));
  return [...new Set(binds.map(({ source }) => source))];
}

export function isHome(view: ReadView, name: string, nodeId: Id): boolean {
  const copy = copyOn(view, name, nodeId);
  return copy?.state === 'home' && copy.storage === 'local';
}

function nodeProblem(view: ReadView, site: Site): string | undefined {
  const node = view.get('node', site.nodeId);
  return node === undefined
    ? `${hostText(view, site)} is not in the cluster`
    : upgradeProblem([node], 'data-moves', 'a move', 'node that takes part');
}

function wantedUsers(view: ReadView, names: readonly string[], nodeId: Id): readonly Task[] {
  return names
    .flatMap((name) => usersOn(view, name, nodeId))
    .filter(
      ({ desiredState, serviceId }) =>
        !isTerminal(desiredState) && view.get('service', serviceId) !== undefined,
    );
}

function claims(view: ReadView, task: Task, name: string): boolean {
  return homeClaims(view, task).some((claim) => claim.name === name);
}

/** Also the replicas that have no task now. */
function dependants(view: ReadView, name: string, nodeId: Id): readonly Task[] {
  const home = copyOn(view, name, nodeId);
  const follows = ({ spec }: Service) =>
    home !== undefined &&
    !home.apart.includes(spec.name) &&
    allows(view, spec.task.placement?.constraints ?? [], home) &&
    bindingCopies(view, name).every((copy) => writerOf(copy, spec.name) === undefined);
  const replicas = [
    ...(home?.writers ?? []),
    ...usersOn(view, name, nodeId).map(({ serviceName, slot }) => ({ service: serviceName, slot })),
  ];
  const idle = view
    .servicesByData(name)
    .filter((one) => follows(one) && !replicas.some(({ service }) => service === one.spec.name));
  return [
    ...replicas.flatMap(({ service, slot }) =>
      view.byName('service', service).map((one) => nextTask(view, one, slot)),
    ),
    ...idle.map((service) => nextTask(view, service, 1)),
  ].filter((task) => claims(view, task, name));
}

/** A removed service needs all its data on one node when it is deployed again. */
function ofRemovedWriters(view: ReadView, name: string, nodeId: Id): readonly string[] {
  return (copyOn(view, name, nodeId)?.writers ?? [])
    .filter(({ service }) => view.byName('service', service).length === 0)
    .flatMap(({ service, slot }) =>
      recordsOn(view, nodeId).filter(({ copy }) => writerOf(copy, service)?.slot === slot),
    )
    .map(({ spec }) => spec.name)
    .filter((other) => isHome(view, other, nodeId));
}

function ofGlobalServers(view: ReadView, name: string, nodeId: Id): readonly string[] {
  return globalServers(view, [name], siteOf(view, nodeId))
    .flatMap((service) => namesWrittenBy(view, service))
    .filter((other) => isHome(view, other, nodeId));
}
