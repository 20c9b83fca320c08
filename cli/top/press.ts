// What each key does in the lists of `skein top`. An action is an ordinary command line, which the session runs and
// shows. Pure.
import { stepOf } from './keys.ts';
import type { NodeRow, Row, Rows, ServiceRow, TaskRow } from './rows.ts';
import { listsOf, ORDERS, type Prompt, selectedRow, type View, type Words } from './view.ts';

const MAX_FILTER_LENGTH = 64;
const MAX_REPLICA_DIGITS = 6;
/** Lines of each task with which the logs begin. */
const LOG_TAIL = '100';
const BEST_SHELL = ['sh', '-c', 'command -v bash >/dev/null && exec bash; exec sh'];

export type Effect =
  | { readonly kind: 'quit' | 'help' }
  /** `show` and `follow` fill a page. `change` runs behind the lists. `shell` takes the terminal. */
  | { readonly kind: 'show' | 'follow' | 'change' | 'shell'; readonly words: Words };

export interface Outcome {
  readonly view?: Partial<View>;
  readonly effect?: Effect;
}

export const HELP = `up down j k   move; also PgUp, PgDn, Home, End
Tab           jump between nodes and services
Enter         list the tasks of a node or service; on a task: why
Esc           clear the filter, or go back
/             filter by name
f             faults only; a fault is marked with !
o             order by name, cpu or memory
w             why tasks wait, or why they are on their nodes
l             follow the logs
e             open a shell in a replica
i             inspect
s             scale the service
r             restart the service by its update policy
d             drain the node, or make it active again
q             quit

In a bar, # is in use, and = is reserved beyond that.
The CPU of a service or task counts 100% for each busy processor.
`;

/** @param page rows that PgUp and PgDn move */
export function press(key: string, view: View, rows: Rows, page: number): Outcome {
  if (view.prompt !== undefined) {
    return answer(key, view.prompt, view);
  }
  const lists = listsOf(rows, view);
  const all = lists.flatMap((list) => list.rows);
  const row = selectedRow(lists, view);
  const step = stepOf(key, page);
  if (step !== undefined && row !== undefined) {
    return { view: { selected: all[Math.max(0, Math.min(all.length - 1, all.indexOf(row) + step))]?.ID } };
  }
  switch (key) {
    case 'q':
      return { effect: { kind: 'quit' } };
    case '?':
    case 'h':
      return { effect: { kind: 'help' } };
    case 'tab':
      return { view: { selected: (all.find(({ Kind }) => Kind !== row?.Kind) ?? row)?.ID } };
    case '/':
      return { view: { prompt: { kind: 'filter' } } };
    case 'f':
      return { view: { faultsOnly: !view.faultsOnly } };
    case 'o':
      return { view: { order: ORDERS[ORDERS.indexOf(view.order) + 1] ?? 'name' } };
    case 'escape':
    case 'left':
      return view.filter !== '' || view.opened === undefined
        ? { view: { filter: '', selected: row?.ID } }
        : { view: { opened: undefined, selected: view.opened.row.ID, filter: view.opened.filter } };
    default:
      return row === undefined ? {} : act(key, row, view, rows);
  }
}

function act(key: string, row: Row, view: View, rows: Rows): Outcome {
  if (key === 'enter' || key === 'right') {
    return row.Kind === 'task'
      ? onService('w', row, rows)
      : { view: { opened: { row, filter: view.filter }, filter: '' } };
  }
  if (key === 'i') {
    const words =
      row.Kind === 'task' ? ['task', 'inspect', row.ID] : [row.Kind, 'inspect', '--pretty', row.ID];
    return { effect: { kind: 'show', words } };
  }
  return row.Kind === 'node' ? onNode(key, row) : onService(key, row, rows);
}

function onNode(key: string, { ID, Name, Availability, State }: NodeRow): Outcome {
  if (key !== 'd') {
    return /^[wlesr]$/.test(key)
      ? notice('This key is for a service or task. Enter lists the tasks of this node.')
      : {};
  }
  return Availability === 'drain' || State === 'draining'
    ? confirm(`Make ${Name} active again?`, ['node', 'update', '--availability', 'active', ID])
    : confirm(`Drain ${Name} and move its tasks away?`, ['node', 'drain', '--detach', ID]);
}

function onService(key: string, row: ServiceRow | TaskRow, { Services, Tasks }: Rows): Outcome {
  const task = row.Kind === 'task' ? row : undefined;
  const service = Services.find(({ ID }) => ID === (task?.ServiceID ?? row.ID));
  if (service === undefined) {
    return notice('The service of this task was removed.');
  }
  const { Name } = service;
  switch (key) {
    case 'w': {
      const only = task === undefined ? [] : ['--no-trunc', '-f', `id=${task.ID}`];
      return { effect: { kind: 'show', words: ['service', 'ps', '--explain', ...only, Name] } };
    }
    case 'l': {
      const form = service.TTY ? '--raw' : '--no-task-ids';
      return {
        effect: { kind: 'follow', words: ['service', 'logs', '-f', '-n', LOG_TAIL, form, task?.ID ?? Name] },
      };
    }
    case 'e': {
      const running = (task === undefined ? Tasks : [task]).find(
        ({ ServiceID, State }) => ServiceID === service.ID && State === 'running',
      );
      if (running === undefined) {
        return notice(`${row.Name} does not run. Press w to see why.`);
      }
      const container = `${service.Global ? `${Name}.${running.NodeID}` : running.Name}.${running.ID}`;
      return { effect: { kind: 'shell', words: ['exec', '-it', container, ...BEST_SHELL] } };
    }
    case 's':
      return service.Global
        ? notice(`${Name} is global: it has one task on each node.`)
        : { view: { prompt: { kind: 'scale', service: Name, now: service.Desired, typed: '' } } };
    case 'r':
      return confirm(`Restart all replicas of ${Name}?`, ['service', 'update', '--detach', '--force', Name]);
    case 'd':
      return notice('This key drains a node. Choose one first.');
    default:
      return {};
  }
}

function answer(key: string, prompt: Prompt, { filter }: View): Outcome {
  const closed = { prompt: undefined };
  if (prompt.kind === 'confirm') {
    return { view: closed, ...(/^y$/i.test(key) && { effect: { kind: 'change', words: prompt.words } }) };
  }
  if (key === 'escape') {
    return { view: prompt.kind === 'filter' ? { ...closed, filter: '' } : closed };
  }
  if (prompt.kind === 'filter') {
    return { view: key === 'enter' ? closed : { filter: edited(filter, key, /^.$/u, MAX_FILTER_LENGTH) } };
  }
  if (key !== 'enter') {
    return { view: { prompt: { ...prompt, typed: edited(prompt.typed, key, /^\d$/, MAX_REPLICA_DIGITS) } } };
  }
  const words = ['service', 'scale', '--detach', `${prompt.service}=${prompt.typed}`];
  return { view: closed, ...(prompt.typed !== '' && { effect: { kind: 'change', words } }) };
}

function edited(text: string, key: string, allowed: RegExp, maxLength: number): string {
  if (key === 'backspace') {
    return [...text].slice(0, -1).join('');
  }
  return allowed.test(key) && text.length < maxLength ? text + key : text;
}

function notice(text: string): Outcome {
  return { view: { notice: text } };
}

function confirm(question: string, words: Words): Outcome {
  return { view: { prompt: { kind: 'confirm', question, words } } };
}
