// Reads the schedule of a service from its labels: skein's own, or those of swarm-cronjob. A schedule is no field of the spec,
// because stack files could not set one, and the docker command would drop it with every update.
import { memo } from '../memo.ts';
import { isJob } from '../model/job.ts';
import type { Labels } from '../model/meta.ts';
import type { RestartPolicy, ServiceSpec, TaskSpec } from '../model/service.ts';
import { type Times, timesProblem } from './times.ts';

const OWN = 'skein.schedule';
const OWN_OPTIONS = ['time-zone', 'overlap', 'catch-up'].map((option) => `${OWN}.${option}`);
const CRONJOB = 'swarm.cronjob';
const OVERLAPS = ['skip', 'replace', 'allow'] as const;
/** What Go takes for true. */
const TRUE = ['1', 't', 'T', 'true', 'TRUE', 'True'];
const NO_RESTART: RestartPolicy = { condition: 'none', delayMs: 5_000, maxAttempts: 0 };

export interface Schedule extends Times {
  readonly source: 'skein' | 'swarm-cronjob';
  /** What a time does while an earlier run has not ended. */
  readonly overlap: (typeof OVERLAPS)[number];
  /** Whether one run makes up for the times that an outage of the managers has missed. */
  readonly catchesUp: boolean;
  /** swarm-cronjob scales a replicated service to this number for each run. */
  readonly replicas: number;
}

/** Empty when the labels ask for no schedule. */
interface Reading {
  readonly schedule?: Schedule;
  readonly problem?: string;
}

/** Specs never change in place, and checking an expression takes about a millisecond. */
export const readSchedule = memo(
  (spec: ServiceSpec): Reading => (hasOwnLabels(spec) ? readOwn(spec) : readCronjob(spec.labels)),
);

export function hasOwnLabels({ labels }: ServiceSpec): boolean {
  return ownKeys(labels).length > 0;
}

/** Unless its restart policy says otherwise, a scheduled job fails and waits for its next time, as with cron. */
export function taskSpecToRun(spec: ServiceSpec): TaskSpec {
  const failsOnce = isJob(spec.mode) && spec.task.restart === undefined && OWN in spec.labels;
  return failsOnce ? { ...spec.task, restart: NO_RESTART } : spec.task;
}

function ownKeys(labels: Labels): readonly string[] {
  return Object.keys(labels).filter((key) => key === OWN || key.startsWith(`${OWN}.`));
}

function readOwn({ labels, mode }: ServiceSpec): Reading {
  const expression = labels[OWN];
  const unknown = ownKeys(labels).find((key) => key !== OWN && !OWN_OPTIONS.includes(key));
  const overlap = OVERLAPS.find((one) => one === (labels[`${OWN}.overlap`] ?? 'skip'));
  const catchUp = labels[`${OWN}.catch-up`] ?? 'none';
  if (unknown !== undefined) {
    return { problem: `unknown label ${JSON.stringify(unknown)}: a schedule has ${OWN_OPTIONS.join(', ')}` };
  }
  if (expression === undefined) {
    return {
      problem: `time zone, overlap and catch-up need a schedule: add --schedule, or the label ${OWN}`,
    };
  }
  if (!isJob(mode)) {
    return { problem: 'only a job can have a schedule: use mode replicated-job or global-job' };
  }
  if (isTrue(labels, 'enable')) {
    return { problem: `the job would run twice: remove ${OWN} or ${CRONJOB}.enable` };
  }
  if (overlap === undefined) {
    return { problem: 'invalid overlap of a schedule: use skip, replace or allow' };
  }
  if (catchUp !== 'none' && catchUp !== 'once') {
    return { problem: 'invalid catch-up of a schedule: use none or once' };
  }
  const timeZone = labels[`${OWN}.time-zone`] ?? 'UTC';
  return checked({
    source: 'skein',
    expression,
    timeZone,
    overlap,
    catchesUp: catchUp === 'once',
    replicas: 1,
  });
}

function readCronjob(labels: Labels): Reading {
  if (!isTrue(labels, 'enable')) {
    return {};
  }
  const replicas = labels[`${CRONJOB}.replicas`] ?? '1';
  if (!/^[1-9]\d{0,3}$/.test(replicas)) {
    return { problem: `${CRONJOB}.replicas must be between 1 and 9999` };
  }
  return checked({
    source: 'swarm-cronjob',
    expression: labels[`${CRONJOB}.schedule`] ?? '',
    timeZone: 'UTC',
    overlap: isTrue(labels, 'skip-running') ? 'skip' : 'replace',
    catchesUp: false,
    replicas: Number(replicas),
  });
}

function isTrue(labels: Labels, option: string): boolean {
  return TRUE.includes(labels[`${CRONJOB}.${option}`] ?? '');
}

function checked(schedule: Schedule): Reading {
  const problem = timesProblem(schedule);
  return problem === undefined ? { schedule } : { problem };
}
