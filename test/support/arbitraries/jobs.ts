// fast-check arbitraries for the modes of services, and for what the store keeps of jobs, moves and updates.
import * as fc from 'fast-check';
import type { ServiceMode, ServiceVersion, TaskSpec, UpdateStatus } from '../../../shared/model/service.ts';
import type { JobRun, Move, Rebalance, ScheduleStatus } from '../../../shared/model/service_progress.ts';
import { type Arbitrary, amount, count, id, list, record, text, time } from './values.ts';
import { endpointSpec } from './containers.ts';

export const serviceMode: Arbitrary<ServiceMode> = fc.oneof(
  amount.map((replicas): ServiceMode => ({ kind: 'replicated', replicas })),
  fc.constantFrom<ServiceMode>({ kind: 'global' }, { kind: 'global-job' }),
  fc.tuple(amount, amount).map(
    ([maxConcurrent, totalCompletions]): ServiceMode => ({
      kind: 'replicated-job',
      maxConcurrent,
      totalCompletions,
    }),
  ),
);

export const runs: Arbitrary<readonly JobRun[]> = fc.array(
  record<JobRun>(
    {
      iteration: count,
      cause: fc.constantFrom('request', 'schedule', 'catch-up'),
      state: fc.constantFrom('running', 'complete', 'failed', 'replaced'),
      startedAt: time,
      endedAt: time,
      exitCode: amount,
      error: text,
    },
    ['endedAt', 'exitCode'],
  ),
  { minLength: 1, maxLength: 2 },
);

export const schedule: Arbitrary<ScheduleStatus> = record<ScheduleStatus>(
  { nextAt: time, skippedAt: time, missedAt: time },
  ['skippedAt', 'missedAt'],
);

const move = record<Move>({ taskId: id, slot: count, fromNodeId: id, toNodeId: id });

export const rebalance: Arbitrary<Rebalance> = record<Rebalance>(
  { moves: list(move), endedAt: time, error: text },
  ['endedAt'],
);

export const updateStatus: Arbitrary<UpdateStatus> = record<UpdateStatus>(
  {
    state: fc.constantFrom(
      'updating',
      'paused',
      'completed',
      'rollback_started',
      'rollback_paused',
      'rollback_completed',
    ),
    startedAt: time,
    completedAt: time,
    message: text,
    awaitsPromotion: fc.constant(true),
  },
  ['startedAt', 'completedAt', 'awaitsPromotion'],
);

export function historyOf(task: Arbitrary<TaskSpec>): Arbitrary<readonly ServiceVersion[]> {
  return fc.tuple(
    record<ServiceVersion>({ number: count, createdAt: time, task, endpoint: endpointSpec }, ['endpoint']),
  );
}
