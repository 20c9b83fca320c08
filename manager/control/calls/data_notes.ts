// Says where the data of a replica without a home is when it runs on another node, and what a replica waits for.
// `service ps` shows it in the column for errors. The note is computed for each request and never stored.
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import { WAITS_FOR_DATA } from '../../../shared/model/volumes/volume.ts';
import { absence, dataVolumes, ranWithData } from '../../../shared/task_volumes.ts';
import { copyOn } from '../../data/homes/records.ts';
import { dataWaitOf } from '../../data/advice/waiters.ts';
import type { ReadView } from '../../store/api.ts';
import { SplitMap } from '../../store/tables/split_map.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';

/** Clocks of nodes and managers may differ by this much. */
const SKEW_MS = 60_000;

/** For one request. It searches the nodes once for each volume, because thousands of replicas may use the same name. */
export function dataNoter(view: ReadView, places: VolumePlaces, now: number): (task: Task) => Task {
  const searches = new SplitMap<{ readonly nodeId: Id | undefined }>();
  const absentWith = (name: string): Id | undefined => {
    const search = searches.get(name) ?? { nodeId: absentNodeWith(name, view, places) };
    searches.set(name, search);
    return search.nodeId;
  };
  return (task) => {
    const error = dataWaitOf({ view, places, now }, task)?.text;
    return error === undefined
      ? withDataNote(task, view, places, absentWith)
      : { ...task, status: { ...task.status, error, errorCode: WAITS_FOR_DATA } };
  };
}

function withDataNote(
  task: Task,
  view: ReadView,
  places: VolumePlaces,
  absentWith: (name: string) => Id | undefined,
): Task {
  const isPlaced = task.nodeId !== '' && task.slot > 0 && task.desiredState === 'running';
  const volumes = isPlaced && task.status.error === '' ? dataVolumes(task) : [];
  // At its home, a task has the data that was moved or restored there, or that a person has chosen.
  const first = volumes.find(({ name }) => (copyOn(view, name, task.nodeId)?.state ?? 'left') === 'left');
  if (first === undefined) {
    return task;
  }
  const own = places.get(task.nodeId, first.name);
  const before = ranWithData(task, volumes, view.tasksBySlot(task.serviceId, task.slot));
  const isEmpty =
    before.every(({ nodeId }) => nodeId !== task.nodeId) &&
    (own === undefined || own.createdAt >= task.meta.createdAt - SKEW_MS);
  const [last] = before;
  const nodeId = last?.nodeId ?? (isEmpty ? absentWith(first.name) : undefined);
  const node = nodeId === undefined || nodeId === task.nodeId ? undefined : view.get('node', nodeId);
  const reason = node && absence(node);
  if (node === undefined || (reason === undefined && !isEmpty)) {
    return task;
  }
  const place = `${node.description?.hostname ?? node.id}${reason === undefined ? '' : ` (${reason})`}`;
  const here = isEmpty
    ? `began ${first.isShipped ? 'with the shipped files' : 'empty'} here`
    : 'is older here';
  return {
    ...task,
    status: { ...task.status, error: `data is on ${place}: volume ${first.name} ${here}` },
  };
}

/** Finds the data of a service that was created again while its node was away. */
function absentNodeWith(name: string, view: ReadView, places: VolumePlaces): Id | undefined {
  for (const nodeId of places.nodesWith(name)) {
    const node = view.get('node', nodeId);
    if (node !== undefined && absence(node) !== undefined) {
      return nodeId;
    }
  }
  return undefined;
}
