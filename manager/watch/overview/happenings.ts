// Says in words what a change of the store means to an operator: deploys, deaths, new leaders. Most changes mean nothing. Pure.
import type { AlertMessage } from '../../../shared/model/alert.ts';
import type { Node, NodeAvailability } from '../../../shared/model/node.ts';
import { same } from '../../../shared/model/same.ts';
import type { Service, ServiceSpec, UpdateState } from '../../../shared/model/service.ts';
import type { Release } from '../../../shared/model/stack.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Moment } from '../../../shared/api/overview.ts';
import { replicaName, waitsBegunBy } from '../../data/advice/waiters.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';
import { mirrorTurns, turnWords } from '../../data/advice/mirror_news.ts';
import { imageName, MAX_TEXT_CHARACTERS, MAX_WAIT_CHARACTERS, nodeName } from './summaries.ts';

export type Happening = Omit<Moment, 'Serial' | 'Time'>;
type Words = Pick<Moment, 'Text' | 'Fault' | 'Deploy'> & { readonly Kind?: 'leader' };

const news = (Text: string): Words => ({ Text, Fault: false });
const deploy = (Text: string): Words => ({ ...news(Text), Deploy: true });
const fault = (Text: string): Words => ({ Text: Text.slice(0, MAX_TEXT_CHARACTERS), Fault: true });

export function happeningsOf(view: ReadView, change: StoreChange): readonly Happening[] {
  const waits = waitsBegunBy(view, change).map(
    ({ task, text }): Happening => ({
      ...aboutTask(view, task),
      Text: text.slice(0, MAX_WAIT_CHARACTERS),
      Fault: true,
    }),
  );
  return [...ofChangedObject(view, change), ...waits];
}

function ofChangedObject(view: ReadView, change: StoreChange): readonly Happening[] {
  const ID = change.object.id;
  switch (change.table) {
    case 'service': {
      const { spec } = change.object;
      const words =
        change.action === 'update'
          ? serviceChanges(change.previous, change.object)
          : [
              change.action === 'create'
                ? deploy(`was created with ${imageName(spec)}`)
                : news('was removed'),
            ];
      return words.map((each) => ({ Kind: 'service', ID, Name: spec.name, Service: spec.name, ...each }));
    }
    case 'node': {
      const words = change.action === 'update' ? [...nodeChanges(change.previous, change.object)] : [];
      const removal = change.action === 'remove' ? [news('was removed')] : [];
      return [...words, ...removal].map((each) => ({
        Kind: 'node',
        ID,
        Name: nodeName(change.object),
        ...each,
      }));
    }
    case 'release': {
      const { stack } = change.object;
      const isNews =
        change.action === 'create' ||
        (change.action === 'update' && change.previous.state !== change.object.state);
      const words = isNews ? releaseWords(change.object) : [];
      return words.map((each) => ({ Kind: 'service', ID, Name: stack, Stack: stack, ...each }));
    }
    case 'task':
      return change.action === 'update' ? taskEnd(view, change.previous, change.object) : [];
    case 'mirror':
      return mirrorTurns(view, change).map((turn) => {
        const { text, isFault } = turnWords(turn);
        const { id, spec } = turn.service;
        const words = { ...fault(text), Fault: isFault };
        return { Kind: 'service', ID: id, Name: spec.name, Service: spec.name, ...words };
      });
    case 'alerting':
      return change.action === 'create' && change.object.kind === 'message'
        ? alertTurn(view, change.object.message)
        : [];
    default:
      return [];
  }
}

function releaseWords({ number, state, author, cause }: Release): readonly Words[] {
  const begun = `began release ${number} (${cause})${author === '' ? '' : ` by ${author}`}`;
  const words: Readonly<Record<Release['state'], readonly Words[]>> = {
    deploying: [deploy(begun.slice(0, MAX_TEXT_CHARACTERS))],
    deployed: [news(`completed release ${number}`)],
    failed: [{ ...fault(`failed in release ${number}`), Deploy: true }],
    interrupted: [news(`was interrupted in release ${number}`)],
    // These are records of what other programs did earlier.
    detached: [],
    found: [],
  };
  return words[state];
}

/** Reminders are no news. */
function alertTurn(
  view: ReadView,
  { event, report: { subject, title } }: AlertMessage,
): readonly Happening[] {
  const { kind, name } = subject;
  const [object] = kind === 'node' || kind === 'service' ? view.byName(kind, name) : [];
  const words = event === 'end' ? news(`has its alert resolved: ${title}`) : fault(`has an alert: ${title}`);
  const about = {
    ID: object?.id ?? '',
    Name: name || 'the cluster',
    ...(kind === 'service' && { Service: name }),
    ...(kind === 'stack' && { Stack: name }),
  };
  return event === 'begin' || event === 'end' ? [{ ...words, ...about, Kind: 'alert' }] : [];
}

function serviceChanges(before: Service, after: Service): readonly Words[] {
  return [
    ...scaling(before, after),
    ...specChanges(before.spec, after.spec),
    ...updateChanges(before, after),
    ...endedRuns(before, after),
  ];
}

function scaling(before: Service, after: Service): readonly Words[] {
  const [from, to] = [before, after].map(({ spec: { mode } }) => mode.kind === 'replicated' && mode.replicas);
  if (from === to) {
    return [];
  }
  const last = after.autoscale?.last;
  const isByUser = last === undefined || last.at === before.autoscale?.last?.at;
  return [
    news(
      isByUser ? `was scaled from ${from} to ${to}` : `scaled itself from ${from} to ${to}: ${last.reason}`,
    ),
  ];
}

function* endedRuns(before: Service, after: Service): Generator<Words> {
  const ran = new Set(
    before.runs?.filter(({ state }) => state === 'running').map(({ iteration }) => iteration),
  );
  for (const { iteration, state, error } of after.runs ?? []) {
    if (ran.has(iteration) && state === 'complete') {
      yield news(`completed run ${iteration}`);
    } else if (ran.has(iteration) && state === 'failed') {
      yield fault(`failed in run ${iteration}: ${error}`);
    }
  }
}

function* specChanges(before: ServiceSpec, after: ServiceSpec): Generator<Words> {
  if (before.task.container.image !== after.task.container.image) {
    yield deploy(`got the image ${imageName(after)}`);
  } else if (after.task.forceUpdate > before.task.forceUpdate) {
    yield deploy('was restarted');
  } else if (!same(before.task, after.task) || !same(before.endpoint, after.endpoint)) {
    yield deploy('got new settings');
  }
}

function updateChanges(before: Service, { updateStatus }: Service): readonly Words[] {
  if (updateStatus === undefined || updateStatus.state === before.updateStatus?.state) {
    return [];
  }
  const words: Readonly<Record<UpdateState, readonly Words[]>> = {
    updating: [],
    completed: [news('completed its update')],
    paused: [fault(`stopped updating: ${updateStatus.message}`)],
    rollback_started: [news(`began to roll back: ${updateStatus.message}`)],
    rollback_paused: [fault(`stopped rolling back: ${updateStatus.message}`)],
    rollback_completed: [news('completed its rollback')],
  };
  return words[updateStatus.state];
}

const AVAILABILITY: Readonly<Record<NodeAvailability, string>> = {
  active: 'was activated',
  pause: 'was paused',
  drain: 'was drained',
};

function* nodeChanges(before: Node, after: Node): Generator<Words> {
  // A node has no name until it has described itself.
  if (before.description === undefined && after.description !== undefined) {
    yield news(`joined as a ${after.role}`);
  }
  if (before.status.state !== 'down' && after.status.state === 'down') {
    yield fault(`went down: ${after.status.message}`);
  }
  if (before.status.state === 'down' && after.status.state === 'ready') {
    yield news('is back');
  }
  if (before.spec.availability !== after.spec.availability) {
    yield news(AVAILABILITY[after.spec.availability]);
  }
  if (before.role !== after.role) {
    yield news(`became a ${after.role}`);
  }
  if (before.managerStatus?.leader !== true && after.managerStatus?.leader === true) {
    yield { ...news('became the leader'), Kind: 'leader' };
  }
}

function taskEnd(view: ReadView, before: Task, task: Task): readonly Happening[] {
  const { state, error } = task.status;
  if (
    (state !== 'failed' && state !== 'rejected') ||
    state === before.status.state ||
    task.serviceId === ''
  ) {
    return [];
  }
  const node = view.get('node', task.nodeId);
  const where = node === undefined ? '' : ` on ${nodeName(node)}`;
  const words = fault(`${state === 'failed' ? 'failed' : 'could not start'}${where}: ${error}`);
  return [{ ...aboutTask(view, task), ...words }];
}

function aboutTask(view: ReadView, task: Task): Omit<Happening, 'Text' | 'Fault'> {
  const service = view.get('service', task.serviceId);
  return {
    Kind: 'task',
    ID: task.serviceId,
    Name: replicaName(task),
    ...(service && { Service: service.spec.name }),
  };
}
