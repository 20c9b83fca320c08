// Tells the person who creates or updates a service what that does to its data. Pure.
import type { Service } from '../../shared/model/service.ts';
import type { Task } from '../../shared/model/task.ts';
import { BACKUP_LABEL } from '../../shared/model/volumes/backup.ts';
import { dataText, SHARED_WRITES_LABEL, WAIT_LABEL } from '../../shared/model/volumes/volume.ts';
import { labelFlag } from '../../shared/task_data.ts';
import type { ReadView } from '../store/api.ts';
import { excludeWarnings } from './backup_labels.ts';
import { homeClaims, tieOf } from './claims.ts';
import { hostsText } from './waits.ts';
import { type HomeSources, whereabouts } from './whereabouts.ts';

/** The answer speaks of so many replicas. */
const MAX_SLOTS = 100;
const MAX_WARNINGS = 10;

/** @param service as it will be stored */
export function dataWarnings(sources: HomeSources, service: Service): readonly string[] {
  if (service.spec.task.container.mounts.length === 0) {
    return [];
  }
  const tasks = nextTasks(sources.view, service);
  const moves = new Set(tasks.flatMap((task) => moveWarnings(sources, service, task)));
  const all = [
    ...labelWarnings(service),
    ...excludeWarnings(service.spec),
    ...orderWarnings(sources, service, tasks),
    ...moves,
  ];
  return all.length > MAX_WARNINGS
    ? [...all.slice(0, MAX_WARNINGS), 'more data stays behind: see `skein volume ls --cluster`']
    : all;
}

function labelWarnings({ spec }: Service): readonly string[] {
  const { labels, mounts } = spec.task.container;
  const sets = [spec.labels, labels, ...mounts.map(({ volume }) => volume?.labels)];
  return [WAIT_LABEL, SHARED_WRITES_LABEL, BACKUP_LABEL]
    .filter((key) => sets.some((set) => set?.[key] !== undefined && labelFlag(key, set) === undefined))
    .map((key) => `the label ${key} is ignored: its value must be true or false`);
}

function orderWarnings({ view }: HomeSources, { spec }: Service, tasks: readonly Task[]): readonly string[] {
  const startsFirst = spec.update?.order === 'start-first' || spec.rollback?.order === 'start-first';
  return startsFirst && tasks.some((task) => tieOf(view, task, spec)?.mayOverlap === false)
    ? [
        `${spec.name} is updated stop-first where a replica is the only writer of a volume or folder, because two tasks would write it together. The label ${SHARED_WRITES_LABEL}=true allows start-first`,
      ]
    : [];
}

function moveWarnings(sources: HomeSources, service: Service, task: Task): readonly string[] {
  const { spec } = service;
  return homeClaims(sources.view, task, spec)
    .map((claim) => whereabouts({ ...sources, task, service: spec, changed: service }, claim))
    .filter(({ excluded }) => excluded.length > 0)
    .map(({ name, excluded, sites }) => {
      const instead =
        sites.length === 1
          ? `uses the copy on ${hostsText(sites)}, without what was written at the home`
          : 'starts without it';
      return `the constraints exclude ${hostsText(excluded)}, the home of ${dataText(name)}. The data stays there, and ${spec.name} ${instead}`;
    });
}

/** A task of the new spec for each slot, on the node where the slot is now. */
export function nextTasks(view: ReadView, service: Service): readonly Task[] {
  const { mode } = service.spec;
  const replicas = mode.kind === 'replicated' ? Math.max(1, mode.replicas) : 1;
  return Array.from({ length: Math.min(replicas, MAX_SLOTS) }, (_, index) =>
    nextTask(view, service, index + 1),
  );
}

/** A task as the orchestrator would make it. It is for questions, and is never stored. */
export function nextTask(
  view: ReadView,
  { id, meta, spec, specVersion, endpoint }: Service,
  slot: number,
): Task {
  return {
    work: 'container',
    id,
    meta,
    name: spec.name,
    labels: spec.labels,
    serviceId: id,
    serviceName: spec.name,
    slot,
    nodeId: view.tasksBySlot(id, slot).find((task) => task.desiredState === 'running')?.nodeId ?? '',
    spec: spec.task,
    specVersion,
    desiredState: 'running',
    status: { state: 'new', timestamp: 0, message: '', error: '', ports: [] },
    networks: [],
    ...(endpoint && { endpoint }),
  };
}
