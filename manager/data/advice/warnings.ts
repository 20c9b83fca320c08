// Tells the person who creates or updates a service what that does to its data. Pure.
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { BACKUP_LABEL } from '../../../shared/model/volumes/backup.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import { dataText, isFolder, SHARED_WRITES_LABEL, WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import type { LeftData } from '../../../shared/protocol/advice.ts';
import { labelFlag } from '../../../shared/task_data.ts';
import { unpinWays, waysText } from './advice.ts';
import { excludeWarnings } from '../backup_status/backup_labels.ts';
import { homeClaims, tieOf } from '../homes/claims.ts';
import { departuresBy } from '../homes/held_data.ts';
import { nextTasks } from '../homes/next_task.ts';
import { departureText } from '../words/left_data.ts';
import { hostsText } from '../words/waits.ts';
import { allows, constraintsOf, type HomeSources, type Site, whereabouts } from '../homes/whereabouts.ts';

const MAX_WARNINGS = 10;
/** Of one service. The doctor names all. */
const MAX_LEFT_DATA = 100;

/** Databases come first. @param service as it will be stored */
export function leftDataOf(sources: HomeSources, service: Service): readonly LeftData[] {
  return departuresBy(sources, service)
    .toSorted((a, b) => Number(b.data.isDatabase) - Number(a.data.isDatabase))
    .slice(0, MAX_LEFT_DATA)
    .map((one) => ({ text: departureText(one), replaced: one.isUncertain ? one.data.holder : '' }));
}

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
    ...new Set(tasks.flatMap((task) => failoverWarnings(sources, service, task))),
  ];
  return all.length > MAX_WARNINGS
    ? [...all.slice(0, MAX_WARNINGS), 'more data stays behind: see `skein volume ls --cluster`']
    : all;
}

function labelWarnings({ spec }: Service): readonly string[] {
  const { labels, mounts } = spec.task.container;
  const sets = [spec.labels, labels, ...mounts.map(({ volume }) => volume?.labels)];
  const unread = [WAIT_LABEL, SHARED_WRITES_LABEL, BACKUP_LABEL]
    .filter((key) => sets.some((set) => set?.[key] !== undefined && labelFlag(key, set) === undefined))
    .map((key) => `the label ${key} is ignored: its value must be true or false`);
  return MIRROR_LABEL in spec.labels || MIRROR_LABEL in labels
    ? [...unread, `the label ${MIRROR_LABEL} is ignored on a service: put it on the volume`]
    : unread;
}

function orderWarnings({ view }: HomeSources, { spec }: Service, tasks: readonly Task[]): readonly string[] {
  const startsFirst = spec.update?.order === 'start-first' || spec.rollback?.order === 'start-first';
  return startsFirst && tasks.some((task) => tieOf(view, task, spec)?.mayOverlap === false)
    ? [
        `${spec.name} is updated stop-first where a replica is the only writer of a volume or folder, because two tasks would write it together. The label ${SHARED_WRITES_LABEL}=true allows start-first`,
      ]
    : [];
}

function failoverWarnings({ view }: HomeSources, { spec }: Service, task: Task): readonly string[] {
  const isAllowed = (site: Site) => allows(view, constraintsOf(task), site);
  return homeClaims(view, task, spec).flatMap(({ name }) =>
    view
      .byName('mirror', name)
      .filter(({ home, mirror }) => isAllowed(home) && mirror !== undefined && !isAllowed(mirror))
      .map(
        ({ mirror }) =>
          `the constraints exclude ${mirror?.hostname}, which has the mirror of ${dataText(name)}. So ${spec.name} does not fail over if its home dies`,
      ),
  );
}

function moveWarnings(sources: HomeSources, service: Service, task: Task): readonly string[] {
  const { spec } = service;
  return homeClaims(sources.view, task, spec)
    .map((claim) => whereabouts({ ...sources, task, service: spec, changed: service }, claim))
    .filter(({ excluded }) => excluded.length > 0)
    .map(({ name, excluded, sites }) => {
      const conflict = unpinWays(sources.view, task);
      if (conflict.length > 0) {
        return `no node meets all constraints, so ${spec.name} stops and waits: ${waysText(conflict)}`;
      }
      const elsewhere = isFolder(name) ? 'gets what its new node has at that path' : 'starts without it';
      const instead =
        sites.length === 1
          ? `uses the copy on ${hostsText(sites)}, without what was written at the home`
          : elsewhere;
      return `the constraints exclude ${hostsText(excluded)}, the home of ${dataText(name)}. The data stays there, and ${spec.name} ${instead}`;
    });
}
