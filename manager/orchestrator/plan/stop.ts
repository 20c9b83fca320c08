// Plans a service that a person has stopped. Its tasks end, but stay in the store with their slots and logs. They get the
// service's label, so that each is replaced after the start, whatever its restart policy says. Pure.
import { isStoppedByUser } from '../../../shared/api/stack_labels.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { readSchedule } from '../../../shared/schedule/labels.ts';
import { orphanChanges, shutDown } from './heal.ts';
import { groupInstances, isWanted } from './instance.ts';
import type { Change, Step } from './plan.ts';
import type { ServiceSnapshot } from './service_snapshot.ts';

export function stopSteps({ spec }: Service, { tasks, nodes }: ServiceSnapshot): readonly Step[] {
  const isScheduled = readSchedule(spec).schedule !== undefined;
  // Work that is complete is not done again, and scheduled work waits for its time.
  const isToResume = (task: Task) =>
    task.status.state !== 'complete' && task.jobIteration === undefined && !isScheduled;
  const steps: Step[] = [];
  for (const instance of groupInstances(tasks, isPerNode(spec.mode)).values()) {
    const [newest] = instance.tasks;
    const changes: Change[] = [
      ...instance.tasks.filter(isWanted).map(shutDown),
      ...orphanChanges(instance.tasks, nodes),
    ];
    if (newest !== undefined && isToResume(newest) && !isStoppedByUser(newest)) {
      changes.push({ kind: 'mark-stopped', taskId: newest.id });
    }
    if (changes.length > 0) {
      steps.push({ reason: 'service stopped', changes, isLasting: true });
    }
  }
  return steps;
}
