import { describe, expect, it } from 'vitest';
import { placed, status } from '../../../test/support/dispatcher_agent.ts';
import { StoppingTasks } from './stopping_tasks.ts';

describe('drains', () => {
  it('wait for the version in which the task drained, not for later ones', () => {
    let version = 5;
    let applied = 4;
    const stopping = new StoppingTasks({
      covers: () => true,
      versionOf: () => version,
      isReleased: () => true,
      lowestApplied: () => applied,
    });
    const leaving = placed('t1', 'n1', { status: status('running'), desiredState: 'shutdown' });
    stopping.follow('t1', leaving, 1);
    expect(stopping.settle().next().value).toEqual(new Map());
    version = 9;
    applied = 5;
    expect(stopping.settle().next().value).toEqual(new Map([['n1', ['t1']]]));
    expect(stopping.drainedOn('n1')).toEqual(['t1']);
    stopping.follow('t1', { ...leaving, status: status('shutdown') }, 2);
    expect(stopping.drainedOn('n1')).toEqual([]);
  });

  it('do not count a view that was built before the task began to stop', () => {
    let builtAt = 6;
    const stopping = new StoppingTasks({
      covers: (_id, since) => builtAt >= since,
      versionOf: () => builtAt,
      isReleased: () => true,
      lowestApplied: () => builtAt,
    });
    stopping.follow('t1', placed('t1', 'n1', { status: status('running'), desiredState: 'shutdown' }), 7);
    expect(stopping.settle().next().value).toEqual(new Map());
    builtAt = 7;
    expect(stopping.settle().next().value).toEqual(new Map([['n1', ['t1']]]));
  });
});
