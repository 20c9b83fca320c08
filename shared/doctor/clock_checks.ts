// Judges what a wrong clock has left in the store. `link_checks.ts` compares the clocks themselves. Pure.
import type { Instant } from '../model/meta.ts';
import type { Service } from '../model/service.ts';
import type { Task } from '../model/task.ts';
import { type Finding, spanText } from './finding.ts';

/** The store's time makes up a smaller lead within twenty minutes. */
const NOTED_LEAD_MS = 10 * 60_000;

/** A smaller lead changes no verdict, and is not worth a copy of every task. */
const HARMLESS_LEAD_MS = 5_000;

interface Work {
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
}

/**
 * Nodes date the states of tasks by their clocks, and so does a schedule its skipped time. Beside a store's time that is far
 * ahead, the crash of a moment ago would look years old. So these dates get the same lead.
 */
export function inStoreTime(work: Work, { now, timeOfDay }: Instant): Work {
  const leadMs = now - timeOfDay;
  if (leadMs < HARMLESS_LEAD_MS) {
    return work;
  }
  // The leader has dated some states itself, and these have the lead already.
  const shifted = (time: number) => (time < timeOfDay + leadMs / 2 ? time + leadMs : time);
  return {
    services: work.services.map((service) => {
      const { schedule } = service;
      return schedule?.skippedAt === undefined
        ? service
        : { ...service, schedule: { ...schedule, skippedAt: shifted(schedule.skippedAt) } };
    }),
    tasks: work.tasks.map((task) => ({
      ...task,
      status: { ...task.status, timestamp: shifted(task.status.timestamp) },
    })),
  };
}

/** @param leadMs how far the store's time is ahead of the leader's clock */
export function checkDates(leadMs: number): readonly Finding[] {
  if (leadMs < NOTED_LEAD_MS) {
    return [];
  }
  return [
    {
      kind: 'dates-ahead',
      severity: 'note',
      check: 'clocks',
      node: '',
      aspect: 'dates',
      problem: `Services, tasks and events are dated ${spanText(leadMs)} ahead, because a manager's clock was ahead, or the leader's is behind. Schedules, backups, certificates and alerts follow the leader's clock. Other waits take twice as long, for ${spanText(2 * leadMs)}.`,
      command: 'date --utc',
    },
  ];
}
