// Spells the commands that the advice names, and joins them into ways. It decides nothing about their order. Pure.
import { STOPPED_LABEL } from '../../../shared/api/stack_labels.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Way } from '../../../shared/protocol/data.ts';
import { shellWord } from '../../../shared/text.ts';
import type { ReadView } from '../../store/api.ts';
import { allows, constraintsOf, type Site } from '../homes/whereabouts.ts';

/** A command names so many volumes, and a way changes so many services. */
export const MAX_NAMED = 8;

/** A global service gets the site in their place, because it would run on every node without a constraint. */
export function unpinCommands(view: ReadView, tasks: readonly Task[], site: Site): readonly string[] {
  return tasks
    .filter((task) => unmetOn(view, task, site).length > 0)
    .map((task) =>
      view.get('service', task.serviceId)?.spec.mode.kind === 'global'
        ? pinCommand(view, task, site)
        : updateCommand(task.serviceName, unmetOn(view, task, site), []),
    );
}

/** For a global service, which follows no data by itself. */
export function pinCommand(view: ReadView, task: Task, site: Site): string {
  const isUnique = view.byName('node', site.hostname).every(({ id }) => id === site.nodeId);
  const pin = isUnique ? `node.hostname==${site.hostname}` : `node.id==${site.nodeId}`;
  return updateCommand(task.serviceName, unmetOn(view, task, site), [pin]);
}

export function unmetOn(view: ReadView, task: Task, site: Site): readonly string[] {
  return constraintsOf(task).filter((one) => !allows(view, [one], site));
}

/** Detached, because the service may not run before the next command. */
function updateCommand(service: string, removed: readonly string[], added: readonly string[]): string {
  const flags = [
    ...removed.map((one) => `--constraint-rm ${shellWord(one)}`),
    ...added.map((one) => `--constraint-add ${shellWord(one)}`),
  ];
  return `skein service update -d ${flags.join(' ')} ${service}`;
}

/** @param site absent: the person chooses */
export function useCommand(view: ReadView, names: readonly string[], site?: Site): string {
  return `skein volume use --node ${site === undefined ? 'NODE' : referenceOf(view, site)} ${wordsOf(names)}`;
}

export function activateCommand(view: ReadView, site: Site): string {
  return `skein node update --availability active ${referenceOf(view, site)}`;
}

export function scaleCommand(services: readonly Service[], count: (service: Service) => number): string {
  return `skein service scale ${services.map((one) => `${one.spec.name}=${count(one)}`).join(' ')}`;
}

/** For a global service, which has no number of replicas. */
export function switchCommand(verb: 'stop' | 'start', service: string): string {
  const change = verb === 'stop' ? `--label-add ${STOPPED_LABEL}=true` : `--label-rm ${STOPPED_LABEL}`;
  return `skein service update -d ${change} ${service}`;
}

export function replicasOf({ spec: { mode } }: Service): number {
  return mode.kind === 'replicated' ? mode.replicas : 0;
}

/** The host name, unless another node has it too. */
export function referenceOf(view: ReadView, { nodeId, hostname }: Site): string {
  const isShared = view.byName('node', hostname).some(({ id }) => id !== nodeId);
  return isShared ? nodeId : shellWord(hostname);
}

export function wordsOf(names: readonly string[]): string {
  return names.slice(0, MAX_NAMED).map(shellWord).join(' ');
}

export function way(kind: Way['kind'], words: string, commands: readonly string[] = []): Way {
  return { kind, text: commands.length === 0 ? words : `${words} ${commandsText(commands)}`, commands };
}

export function commandsText(commands: readonly string[]): string {
  return commands.map((command) => `\`${command}\``).join(', then ');
}
