import { expect, it } from 'vitest';
import { isTerminal, type Task, TASK_STATES } from '../../../shared/model/task.ts';
import { node, service, task } from '../../../test/support/objects.ts';
import { healInstance } from './heal.ts';
import { groupInstances } from './instance.ts';
import { healContext } from './service_plan.ts';

const nodes = (id: string) => (id === 'up' ? node({ id }) : undefined);
const context = healContext(service({ id: 'web' }), { nodes, ties: () => undefined, now: 1_000 }, new Map());
const plain = task({ id: 'lone', meta: { version: 2, createdAt: 2, updatedAt: 2 } });
const ended = task({ id: 'ended', desiredState: 'shutdown', status: { ...plain.status, state: 'shutdown' } });

function decisions(tasks: readonly Task[]) {
  return [...groupInstances(tasks, false).values()].flatMap((instance) =>
    [true, false].map((isDirty) => ({
      ...healInstance(instance, { ...context, isDirty: () => isDirty }),
      instance: undefined,
    })),
  );
}

// A lone task takes a shortcut. With an ended task beside it, it takes the long way.
it.each(TASK_STATES.filter((state) => !isTerminal(state)))(
  'the history of a slot changes no decision for a task that is %s',
  (state) => {
    const lones = (['ready', 'running'] as const).flatMap((desiredState) =>
      ['', 'up', 'removed'].flatMap((nodeId) =>
        ['', 'no suitable node'].map((error) => ({
          ...plain,
          desiredState,
          nodeId,
          status: { ...plain.status, state, error },
        })),
      ),
    );
    expect(lones.map((lone) => decisions([lone]))).toEqual(lones.map((lone) => decisions([lone, ended])));
  },
);
