// Tasks as service ps and node ps show them: by name, newest first, older runs of a slot indented below it.
import type { Task } from '../client/types.ts';
import type { Context } from '../context.ts';
import { printList, type ListOptions, type RowFields } from '../format/list.ts';
import { taskPorts } from '../format/ports.ts';
import { familiarImage } from '../image/reference.ts';
import { ago, capital, naturalOrder, shortId, truncateText } from '../../shared/formats/units.ts';
import { Names } from './names.ts';
import { printable } from '../format/cells.ts';

const COLUMNS = {
  headers: {
    ID: 'ID',
    Name: 'NAME',
    Image: 'IMAGE',
    Node: 'NODE',
    DesiredState: 'DESIRED STATE',
    CurrentState: 'CURRENT STATE',
    Error: 'ERROR',
    Ports: 'PORTS',
  },
  table: ['ID', 'Name', 'Image', 'Node', 'DesiredState', 'CurrentState', 'Error', 'Ports'],
  quiet: 'ID',
};
/** Docker's width of the error column. */
const ERROR_COLUMNS = 30;

export interface TaskListOptions extends ListOptions {
  readonly noResolve: boolean;
  readonly noTrunc: boolean;
}

export async function printTasks(
  { api, stdout, stderr, now }: Context,
  tasks: readonly Task[],
  options: TaskListOptions,
): Promise<void> {
  const names = new Names(api, options);
  const named = await Promise.all(
    tasks.map(async (task) => ({
      task,
      name: await taskName(task, names),
      node: await names.node(task.NodeID ?? ''),
    })),
  );
  named.sort(
    (a, b) => naturalOrder(a.name, b.name) || (b.task.CreatedAt ?? '').localeCompare(a.task.CreatedAt ?? ''),
  );
  const isTable = !options.quiet && (options.format ?? 'table').startsWith('table');
  const rows = named.map(({ task, name, node }, index): RowFields => {
    const isOlder = isTable && named[index - 1]?.name === name;
    return {
      ...taskRow(task, isOlder ? ` \\_ ${name}` : name, node, options.noTrunc, now()),
      // Scripts feed what -q prints to other commands: whole ids, as docker prints them there.
      ...(options.quiet && { ID: task.ID }),
    };
  });
  printList(stdout, COLUMNS, options, rows);
  if (isTable && !options.noTrunc) {
    // The column is too narrow for what to type. On standard error, because scripts read the table.
    for (const { name, task } of named.filter((one) => one.task.WaitsForData)) {
      stderr.write(`${printable(`${name} ${task.Status.Err}`)}\n`);
    }
  }
}

export async function taskName(task: Task, names: Names): Promise<string> {
  const service = await names.service(task.ServiceID);
  return `${service}.${(task.Slot ?? 0) > 0 ? task.Slot : task.NodeID}`;
}

function taskRow(task: Task, name: string, node: string, noTrunc: boolean, now: number): RowFields {
  const { Status: status } = task;
  const image = task.Spec.ContainerSpec.Image;
  const error = status.Err ?? '';
  // Docker's width would cut off all that a health check said. The node has bounded that line.
  const isWhole = noTrunc || task.Unhealthy === true;
  const when = ago(status.Timestamp, now).toLowerCase();
  return {
    ID: noTrunc ? task.ID : shortId(task.ID),
    Name: name,
    Image: noTrunc ? image : familiarImage(image),
    Node: node,
    DesiredState: capital(task.DesiredState),
    CurrentState: `${capital(status.State)} ${when}${progressOf(task)}`,
    Error: error === '' ? '' : `"${isWhole ? error : truncateText(error, ERROR_COLUMNS)}"`,
    Ports: taskPorts(status.PortStatus?.Ports),
  };
}

/** A task that waits for its image says how far it has come, and a running one says that it is paused. */
function progressOf({ Status: { State, Message = '' }, Paused }: Task): string {
  const isProgress = State === 'preparing' && Message !== '' && Message !== State;
  return isProgress || Paused ? ` (${printable(Message)})` : '';
}
