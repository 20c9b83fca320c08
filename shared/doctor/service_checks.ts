// Judges services by their updates and replicas. A replica that merely starts is no fault. Pure.
import { isStoppedByUser, SKIPPED_JOBS_LABEL } from '../api/stack_labels.ts';
import { counted } from '../formats/amount_text.ts';
import { isJob } from '../model/job.ts';
import type { Node } from '../model/node.ts';
import type { Service } from '../model/service.ts';
import { type ContainerTask, isContainerTask, type Task } from '../model/task.ts';
import { wantedReplicas } from '../model/wanted_replicas.ts';
import type { DataCopy } from '../protocol/data.ts';
import { shellWord } from '../text.ts';
import { globalWait, waitCommands } from './data_checks.ts';
import { type Finding, spanText } from './finding.ts';
import {
  endOf,
  hasFailed,
  healthCommand,
  isHindered,
  isLooping,
  isOverdue,
  isRunning,
  loopMsOf,
  type Replica,
  reasonOf,
  replicasOf,
  waitsForData,
  wasLostInReboot,
} from './replicas.ts';
import { checkSchedule } from './schedule_checks.ts';

export interface JudgedService {
  readonly service: Service;
  readonly replicas: readonly Replica[];
  /** The most telling one comes first. */
  readonly findings: readonly Finding[];
  /** The command that undoes its failed update. `withWayBack` sets it. */
  readonly wayBack?: string;
}

export function judgeServices(
  services: readonly Service[],
  tasks: readonly Task[],
  nodes: readonly Node[],
  now: number,
  copies: readonly DataCopy[] = [],
): readonly JudgedService[] {
  const tasksOf = new Map<string, ContainerTask[]>(services.map(({ id }) => [id, []]));
  for (const task of tasks.filter(isContainerTask)) {
    tasksOf.get(task.serviceId)?.push(task);
  }
  const skipped = new Set(services.flatMap(({ spec }) => spec.labels[SKIPPED_JOBS_LABEL]?.split(',') ?? []));
  return services.map((service) => {
    const replicas = replicasOf(tasksOf.get(service.id) ?? []);
    if (isStoppedByUser(service.spec)) {
      return { service, replicas, findings: globalWait(service, copies) };
    }
    const current = replicas.flatMap((replica) => replica.current);
    const wanted = wantedReplicas(service, nodes);
    const ofSchedule = checkSchedule(service, current, now);
    const failing = ofSchedule.length > 0 ? ofSchedule : checkEnds(service, replicas, wanted, now);
    const findings = [
      ...globalWait(service, copies),
      ...checkDataWait(service, current, copies),
      ...checkUpdate(service),
      ...checkCurrent(service, current, now),
      ...(skipped.has(service.spec.name) ? failing.map(afterRollback) : failing),
      ...(failing.length > 0 ? [] : checkNumber(service, wanted - current.length)),
    ];
    return { service, replicas, findings };
  });
}

/** A crash loop shows in turn as each fault of replicas, so these share one identity. */
function fault({ spec: { name } }: Service, problem: string, verb = 'ps --no-trunc'): Finding {
  return {
    severity: 'warning',
    kind: 'service-fault',
    check: 'services',
    node: '',
    subject: { kind: 'service', name },
    aspect: 'replicas',
    problem,
    command: `skein service ${verb} ${shellWord(name)}`,
  };
}

/** The failed job stays for its logs, but nothing is left to mend in the cluster. */
function afterRollback(finding: Finding): Finding {
  const problem = `${finding.problem} Its stack was rolled back, and the next deploy runs the job again.`;
  return { ...finding, severity: 'note', problem };
}

function checkDataWait(
  service: Service,
  current: readonly ContainerTask[],
  copies: readonly DataCopy[],
): readonly Finding[] {
  const { name } = service.spec;
  const waiting = current.filter(waitsForData);
  const which = waiting.length === 1 ? 'It' : 'One';
  return waiting.slice(0, 1).map((task) => ({
    ...fault(
      service,
      `${name} has ${counted(waiting.length, 'task')} waiting for data. ${which} ${reasonOf(task)}.`,
    ),
    ...waitCommands(name, copies),
    severity: 'critical',
    kind: 'data-awaited',
    check: 'data',
  }));
}

function checkUpdate(service: Service): readonly Finding[] {
  const { spec, updateStatus } = service;
  if (!updateStatus?.state.endsWith('paused')) {
    return [];
  }
  const { state, message, awaitsPromotion } = updateStatus;
  const verb = state === 'paused' && !awaitsPromotion ? 'rollback' : undefined;
  const finding = fault(service, `${spec.name}: ${message}.`, verb);
  return [{ ...finding, kind: awaitsPromotion ? 'canary-waits' : 'update-failed', aspect: 'update' }];
}

function checkCurrent(service: Service, current: readonly ContainerTask[], now: number): readonly Finding[] {
  const { name } = service.spec;
  const others = current.filter((task) => !waitsForData(task));
  const stuck = others.filter((task) => !isRunning(task) && (isHindered(task) || isOverdue(task, now)));
  const unhealthy = others.filter((task) => isRunning(task) && isHindered(task));
  return [
    ...stuck.slice(0, 1).map(({ status }) => {
      const reason = status.error || `its start does not end, and is at the step "${status.state}"`;
      // A task that starts has its node, so there is no placement to explain.
      const verb = status.state === 'starting' ? undefined : 'ps --explain';
      return fault(service, `${name} has ${counted(stuck.length, 'task')} waiting: ${reason}.`, verb);
    }),
    ...unhealthy
      .slice(0, 1)
      .map((task) =>
        fault(service, `${name} has ${counted(unhealthy.length, 'unhealthy replica')}: ${reasonOf(task)}.`),
      ),
  ];
}

/** Its restart condition lets a replica end with 0 for good. */
function mayEnd({ spec }: Service): boolean {
  return isJob(spec.mode) || (spec.task.restart?.condition ?? 'any') !== 'any';
}

/** Finds the replicas that have ended unasked, and do not run again or keep ending. */
function checkEnds(
  service: Service,
  replicas: readonly Replica[],
  wanted: number,
  now: number,
): readonly Finding[] {
  const { spec, schedule } = service;
  const isCrash = (task: ContainerTask) =>
    hasFailed(task) || (task.status.state === 'complete' && !mayEnd(service));
  const running = replicas.filter(({ current }) => current.some(isRunning));
  const newestEnd = replicas.reduce(
    (newest, { past: [last] }) => Math.max(newest, last ? endOf(last) : 0),
    0,
  );
  const isFailing = (replica: Replica, last: ContainerTask): boolean => {
    const { current } = replica;
    const isBackFromReboot = wasLostInReboot(last) && current.length > 0;
    if (!isCrash(last) || isBackFromReboot || current.some(waitsForData)) {
      return false;
    }
    if (current.some(isRunning)) {
      // On a schedule, the next run proves nothing until it has ended well.
      return schedule !== undefined || isLooping(replica, isCrash, now);
    }
    // The task of a job counts until a later one ends. A replica counts while the service misses it.
    return isJob(spec.mode) ? endOf(last) === newestEnd : running.length < wanted;
  };
  const ends = replicas
    .flatMap((replica) => replica.past.slice(0, 1).map((last) => ({ replica, last })))
    .filter(({ replica, last }) => isFailing(replica, last))
    .sort((a, b) => endOf(b.last) - endOf(a.last));
  return ends.slice(0, 1).map(({ replica, last }) => {
    const loopMs = loopMsOf(replica, isCrash, now);
    const rhythm =
      loopMs === undefined ? '' : ` That repeats about every ${spanText(Math.max(loopMs, 2_000))}.`;
    const problem = `${spec.name} has ${counted(ends.length, 'failing replica')}: ${reasonOf(last)}.${rhythm}`;
    if (last.status.unhealthy) {
      return { ...fault(service, problem), command: healthCommand(spec.name, last) };
    }
    const hasLog = loopMs !== undefined && last.status.state !== 'rejected';
    return fault(service, problem, hasLog ? 'logs --tail 20' : undefined);
  });
}

/** An update leaves replicas without a task for a moment. */
function checkNumber(service: Service, missing: number): readonly Finding[] {
  const { spec, updateStatus } = service;
  const isSettled = updateStatus === undefined || updateStatus.state.endsWith('completed');
  if (missing <= 0 || !isSettled || mayEnd(service)) {
    return [];
  }
  return [
    fault(service, `${spec.name} has ${counted(missing, 'replica')} that ended and did not start again yet.`),
  ];
}
