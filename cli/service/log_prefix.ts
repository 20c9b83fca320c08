// The prefix of each line of service logs, which names the task and its node. It is made from the details that the daemon
// puts before the line (`com.docker.swarm.node.id=…,com.docker.swarm.task.id=… text`).
import { ApiError, type Client } from '../client/client.ts';
import type { Service, Task } from '../client/types.ts';
import { shortId } from '../../shared/formats/units.ts';
import { ManyById } from '../task/many_by_id.ts';
import { Names } from '../task/names.ts';

export interface PrefixOptions {
  readonly noResolve: boolean;
  readonly noTaskIds: boolean;
  readonly noTrunc: boolean;
}

export interface Details {
  readonly nodeId: string;
  readonly serviceId: string;
  readonly taskId: string;
  /** The other details, as the daemon wrote them. */
  readonly rest: string;
}

const PREFIX = 'com.docker.swarm.';

/** The details at the head of a line, and the line without them. */
export function splitDetails(line: string): { readonly details: Details; readonly text: string } {
  const cut = line.indexOf(' ');
  const head = cut === -1 ? line : line.slice(0, cut);
  const pairs = head.split(',').map((pair) => {
    const [key = '', value = ''] = pair.split('=');
    return [decode(key), decode(value), pair] as const;
  });
  const find = (name: string) => pairs.find(([key]) => key === `${PREFIX}${name}`)?.[1] ?? '';
  return {
    details: {
      nodeId: find('node.id'),
      serviceId: find('service.id'),
      taskId: find('task.id'),
      rest: pairs
        .filter(([key]) => !key.startsWith(PREFIX))
        .map(([, , pair]) => pair)
        .join(','),
    },
    text: cut === -1 ? '' : line.slice(cut + 1),
  };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** `web.2.x7k…@h3    | `, padded where the slot has fewer digits than the service's highest. */
export function prefixText(
  { service, slot, taskId, node }: Readonly<Record<'service' | 'slot' | 'taskId' | 'node', string>>,
  present: Service | undefined,
  options: Omit<PrefixOptions, 'noResolve'>,
): string {
  const id = options.noTrunc ? taskId : shortId(taskId);
  const name = options.noTaskIds ? `${service}.${slot}` : `${service}.${slot}.${id}`;
  const slotDigits = String(present?.Spec.Mode?.Replicated?.Replicas ?? 1).length;
  return `${name}@${node}${' '.repeat(Math.max(0, slotDigits - slot.length))}    | `;
}

export class LogPrefix {
  private readonly tasks: ManyById<Task>;
  private readonly options: PrefixOptions;
  private readonly names: Names;
  private readonly slots = new Map<string, Promise<string>>();
  private readonly service: Service | undefined;

  /** @param service undefined for the logs of one task */
  constructor(api: Client, options: PrefixOptions, service: Service | undefined) {
    this.tasks = new ManyById<Task>(
      (id) => api.get(`/tasks/${id}`),
      async () => (service === undefined ? [] : api.get('/tasks', { filters: { service: [service.ID] } })),
    );
    this.options = options;
    this.names = new Names(api, options);
    this.service = service;
  }

  async of({ nodeId, serviceId, taskId }: Details): Promise<string> {
    const [service, node, slot] = await Promise.all([
      this.names.service(serviceId),
      this.names.node(nodeId),
      this.slot(taskId, nodeId),
    ]);
    return prefixText({ service, slot, taskId, node }, this.service, this.options);
  }

  private slot(taskId: string, nodeId: string): Promise<string> {
    const known = this.slots.get(taskId) ?? this.askSlot(taskId, nodeId);
    this.slots.set(taskId, known);
    return known;
  }

  private async askSlot(taskId: string, nodeId: string): Promise<string> {
    try {
      const task = await this.tasks.get(taskId);
      return (task.Slot ?? 0) > 0 ? String(task.Slot) : nodeId;
    } catch (error) {
      // The task was removed since, and its lines are still in the log.
      if (error instanceof ApiError) {
        return '?';
      }
      throw error;
    }
  }
}
