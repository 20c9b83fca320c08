// Reads the last lines that the program of a site has printed, for a message that is on its way out. The store never has
// them, because each role reads the alerts, and only the grants of a stack may read its logs.
import { stripVTControlCharacters } from 'node:util';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { plain } from '../../../shared/doctor/plain_line.ts';
import { isUp } from '../../../shared/model/node.ts';
import { type ContainerTask, HOOK_FAILED, isContainerTask, type Task } from '../../../shared/model/task.ts';
import type { LogService } from '../../../shared/protocol/logs.ts';
import type { ReadView, Store } from '../../store/api.ts';
import { hidden, hiddenTexts } from './hidden_values.ts';

const MAX_LINES = 5;
const MAX_LINE_CHARACTERS = 200;
/** In a crash loop, the newest tasks may not have printed anything yet. */
const MAX_TASKS = 3;
/** A message does not wait longer for them, ms. */
const READ_MS = 5_000;

export interface LastWordsDependencies {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  readonly logs: Pick<LogService, 'subscribe'>;
}

/** Never rejects, because the message matters more. Empty if the log is empty or out of reach. */
export function lastWordsOf(
  dependencies: LastWordsDependencies,
  serviceName: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { store, clock } = dependencies;
  return withTimeLimit({ clock, limitMs: READ_MS, signal }, async (limited) => {
    for (const task of newestTasks(store.view, serviceName)) {
      // The words of an earlier task would not explain the loss of this one's node.
      if (!isUp(store.view.get('node', task.nodeId))) {
        break;
      }
      const lines = await linesOf(dependencies, task, limited);
      if (lines.length > 0) {
        return lines;
      }
    }
    return [];
  }).catch(() => []);
}

/** After skein's own words, the error of a health check or a hook has the last line that it has printed. Findings repeat it. */
export function withHiddenOutput(view: ReadView, task: Task): Task {
  const { error, errorCode, state, unhealthy } = task.status;
  const hasOutput = unhealthy === true || state === 'starting' || errorCode === HOOK_FAILED;
  const colon = error.indexOf(': ');
  if (!hasOutput || colon < 0 || !isContainerTask(task)) {
    return task;
  }
  const values = valuesOf(view, task);
  const output = values === undefined ? '' : hidden(error.slice(colon), values, error.length);
  return { ...task, status: { ...task.status, error: error.slice(0, colon) + output } };
}

/** Undefined if a secret was removed since the task ran, because its value cannot be hidden. */
function valuesOf(view: ReadView, { spec: { container } }: ContainerTask): readonly string[] | undefined {
  const secrets = container.secrets.map(({ secretId }) => view.get('secret', secretId)?.spec.data);
  if (secrets.includes(undefined)) {
    return undefined;
  }
  return hiddenTexts(
    container.env,
    secrets.map((data) => new TextDecoder().decode(data)),
  );
}

function newestTasks(view: ReadView, serviceName: string): readonly ContainerTask[] {
  return view
    .byName('service', serviceName)
    .flatMap(({ id }) => view.tasksByService(id))
    .filter(isContainerTask)
    .filter(({ status }) => status.container !== undefined)
    .sort((a, b) => b.status.timestamp - a.status.timestamp)
    .slice(0, MAX_TASKS);
}

async function linesOf(
  { store, logs }: LastWordsDependencies,
  task: ContainerTask,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const values = valuesOf(store.view, task);
  if (values === undefined) {
    return [];
  }
  const request = {
    selector: { serviceIds: [], taskIds: [task.id], nodeIds: [] },
    options: { follow: false, stdout: true, stderr: true, tail: MAX_LINES, since: 0, until: 0 },
  };
  const lines: string[] = [];
  for await (const { data, isWarning } of logs.subscribe(request, { peer: { kind: 'local' }, signal })) {
    if (isWarning) {
      continue;
    }
    const text = stripVTControlCharacters(new TextDecoder().decode(data)).trim();
    if (lines.push(plain(hidden(text, values, MAX_LINE_CHARACTERS), MAX_LINE_CHARACTERS)) === MAX_LINES) {
      break;
    }
  }
  return lines.filter((line) => line !== '');
}
