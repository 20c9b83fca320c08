// Lives of tasks as transcripts: events on the left, ordered actions on the right.
import { describe, expect, it } from 'vitest';
import type { TaskState } from '../../shared/model/task.ts';
import { newMachine, type TaskAction, type TaskEvent } from './task_machine.ts';
import { step } from './task_step.ts';

const TERMS = { hasAddresses: true, graceMs: 10_000 };

function transcript(desired: TaskState, events: readonly TaskEvent[], terms = TERMS): readonly string[] {
  let machine = newMachine('assigned', desired, terms);
  return events.map((event) => {
    const next = step(machine, event);
    machine = next.machine;
    const said = next.actions.map(describeAction).join(', ');
    return `${event.kind}${'desired' in event ? `(${event.desired})` : ''} -> ${said === '' ? '-' : said} [${machine.stage}]`;
  });
}

function describeAction(action: TaskAction): string {
  switch (action.kind) {
    case 'report':
      return ['report', action.state, action.errorCode, action.error && `"${action.error}"`]
        .filter((word) => word)
        .join(' ');
    case 'timer':
      return `${action.event} in ${action.afterMs} ms`;
    case 'shut':
    case 'detach':
      return `${action.kind} within ${action.limitMs} ms`;
    case 'finish':
      return `finish within ${action.farewellMs} ms`;
    default:
      return action.kind;
  }
}

const ASSIGNED: TaskEvent = { kind: 'assigned', desired: 'running' };
const SHUTDOWN: TaskEvent = { kind: 'assigned', desired: 'shutdown' };
const STARTED: TaskEvent = { kind: 'started', checksHealth: false };
const RUNNING: readonly TaskEvent[] = [ASSIGNED, { kind: 'prepared' }, STARTED];
const FREED: readonly TaskEvent[] = [{ kind: 'finished' }, { kind: 'detached' }];
const exited = (code: number, oomKilled = false): TaskEvent => ({
  kind: 'exited',
  code,
  oomKilled,
  error: '',
});

describe('a task with data', () => {
  const READY: readonly TaskEvent[] = [
    { kind: 'assigned', desired: 'ready' },
    { kind: 'prepared', hasData: true },
  ];

  it('claims it only when it is to start', () => {
    expect(transcript('ready', [...READY, ASSIGNED, { kind: 'claimed' }]).slice(1)).toEqual([
      'prepared -> report ready [prepared]',
      'assigned(running) -> claim [claiming]',
      'claimed -> report starting, start [starting]',
    ]);
  });

  it('does not start if it is told to end during the claim', () => {
    expect(transcript('ready', [...READY, ASSIGNED, SHUTDOWN, { kind: 'claimed' }]).at(-1)).toBe(
      'claimed -> finish within 0 ms [finishing]',
    );
  });

  it('is rejected if the data has changed since it was prepared', () => {
    const failure: TaskEvent = { kind: 'claim-failed', error: 'gone' };
    expect(transcript('ready', [...READY, ASSIGNED, failure, ...FREED]).at(-1)).toBe(
      'detached -> report rejected "gone", release [releasing]',
    );
  });
});

describe('a task', () => {
  it.each(['starting', 'running'] as const)(
    'that only the leader knows as %s fails, and does not run again',
    (state) => {
      expect(transcript('running', [{ kind: 'assigned', desired: 'running', state }, ...FREED])).toEqual([
        'assigned(running) -> finish within 0 ms [finishing]',
        'finished -> detach within 3000 ms [detaching]',
        'detached -> report failed container-lost "the node no longer has the container of this task", release [releasing]',
      ]);
    },
  );

  it('runs, drains, stops, and is forgotten', () => {
    const life: readonly TaskEvent[] = [
      ...RUNNING,
      SHUTDOWN,
      { kind: 'drained' },
      { kind: 'settled' },
      { kind: 'grace-over' },
      exited(137),
      ...FREED,
      { kind: 'released' },
      { kind: 'unassigned' },
    ];
    expect(transcript('running', life)).toEqual([
      'assigned(running) -> report accepted, report preparing, prepare [preparing]',
      'prepared -> report ready, report starting, start [starting]',
      'started -> report running [running]',
      'assigned(shutdown) -> drain-overdue in 1000 ms [draining]',
      'drained -> settled in 100 ms [settling]',
      'settled -> stop, grace-over in 10000 ms [stopping]',
      'grace-over -> kill, stuck in 30000 ms [stopping]',
      'exited -> finish within 3000 ms [finishing]',
      'finished -> detach within 3000 ms [detaching]',
      'detached -> report shutdown, release [releasing]',
      'released -> - [ended]',
      'unassigned -> forget [ended]',
    ]);
  });

  it('waits in state ready until it should run', () => {
    const life: readonly TaskEvent[] = [
      { kind: 'assigned', desired: 'ready' },
      { kind: 'prepared' },
      ASSIGNED,
    ];
    expect(transcript('ready', life)).toEqual([
      'assigned(ready) -> report accepted, report preparing, prepare [preparing]',
      'prepared -> report ready [prepared]',
      'assigned(running) -> report starting, start [starting]',
    ]);
  });

  it.each([
    [exited(0), 'report complete'],
    [exited(3), 'report failed "task: non-zero exit (3)"'],
    [
      exited(137, true),
      'report failed "task: non-zero exit (137): out of memory: killed by the kernel (OOM)"',
    ],
  ])('ends by itself: %j', (exit, said) => {
    const life = transcript('running', [...RUNNING, exit, ...FREED]);
    expect(life.slice(3)).toEqual([
      'exited -> finish within 0 ms [finishing]',
      'finished -> detach within 3000 ms [detaching]',
      `detached -> ${said}, release [releasing]`,
    ]);
  });

  it('is rejected when it cannot be prepared', () => {
    const error = 'No such image: nothing:latest';
    const life = transcript('running', [
      ASSIGNED,
      { kind: 'prepare-failed', error, errorCode: 'image-not-found' },
      ...FREED,
    ]);
    expect(life.at(-1)).toContain(`report rejected image-not-found "${error}"`);
  });

  it('runs once it is healthy and ready, and runs on when it is no longer ready', () => {
    const ready = (isReady: boolean): TaskEvent => ({ kind: 'readiness', isReady });
    const begin = [...RUNNING.slice(0, 2), { ...STARTED, checksHealth: true, checksReadiness: true }];
    const life = [
      ready(true),
      ready(false),
      { kind: 'healthy' } as const,
      ...[true, true, false, true].map(ready),
    ];
    expect(transcript('running', [...begin, ...life]).slice(3)).toEqual([
      'readiness -> report starting [checking]',
      'readiness -> report starting "readiness check fails" [checking]',
      'healthy -> - [checking]',
      'readiness -> report running [running]',
      'readiness -> - [running]',
      'readiness -> report running "readiness check fails" [running]',
      'readiness -> report running [running]',
    ]);
  });

  it('is running only once it is healthy, and fails when it becomes unhealthy', () => {
    const life: readonly TaskEvent[] = [
      ASSIGNED,
      { kind: 'prepared' },
      { kind: 'started', checksHealth: true },
      { kind: 'healthy' },
      { kind: 'unhealthy' },
      exited(143),
      ...FREED,
    ];
    expect(transcript('running', life).slice(2)).toEqual([
      'started -> check-health [checking]',
      'healthy -> report running [running]',
      'unhealthy -> report running "unhealthy container", stop, grace-over in 10000 ms [stopping]',
      'exited -> finish within 3000 ms [finishing]',
      'finished -> detach within 3000 ms [detaching]',
      'detached -> report failed "unhealthy container", release [releasing]',
    ]);
  });

  it('fails once it has ended, if it never became healthy', () => {
    const life: readonly TaskEvent[] = [
      ASSIGNED,
      { kind: 'prepared' },
      { kind: 'started', checksHealth: true },
      { kind: 'unhealthy' },
      exited(0),
      ...FREED,
    ];
    const said = transcript('running', life);
    expect(said[3]).toContain('report starting "unhealthy container", stop');
    expect(said.at(-1)).toContain('report failed "unhealthy container"');
  });

  it('with data is stopped for its health check only after it has passed once', () => {
    const unhealthy: TaskEvent = { kind: 'unhealthy', lastLine: 'refused', mayBeLoading: true };
    const life: readonly TaskEvent[] = [
      ASSIGNED,
      { kind: 'prepared' },
      { kind: 'started', checksHealth: true },
      unhealthy,
      { kind: 'healthy' },
      unhealthy,
    ];
    expect(transcript('running', life).slice(3)).toEqual([
      'unhealthy -> report starting "health check has not passed yet: refused" [checking]',
      'healthy -> report running [running]',
      'unhealthy -> report running "unhealthy container", stop, grace-over in 10000 ms [stopping]',
    ]);
  });

  it('is replaced even if its killed container does not end', () => {
    const life: readonly TaskEvent[] = [
      ...RUNNING,
      { kind: 'unhealthy' },
      { kind: 'grace-over' },
      { kind: 'stuck' },
      ...FREED,
      exited(137),
    ];
    expect(transcript('running', life).slice(5)).toEqual([
      'stuck -> finish within 3000 ms [finishing]',
      'finished -> detach within 3000 ms [detaching]',
      'detached -> report failed "unhealthy container", release [releasing]',
      'exited -> - [releasing]',
    ]);
  });

  it.each<[string, readonly TaskEvent[], string]>([
    ['while preparing', [], 'abort-prepare [preparing]'],
    ['while ready', [{ kind: 'prepared' }], 'finish within 0 ms [finishing]'],
    ['while running', [{ kind: 'prepared' }, STARTED], 'drain-overdue in 1000 ms [draining]'],
  ])('removed %s', (_when, before, said) => {
    const desired = before.length === 1 ? 'ready' : 'running';
    const life = transcript(desired, [{ kind: 'assigned', desired }, ...before, { kind: 'unassigned' }]);
    expect(life.at(-1)).toBe(`unassigned -> ${said}`);
  });

  it('is stopped as soon as it runs if it should end by then', () => {
    const life = transcript('running', [ASSIGNED, { kind: 'prepared' }, SHUTDOWN, STARTED]);
    expect(life.slice(2)).toEqual([
      'assigned(shutdown) -> - [starting]',
      'started -> stop, grace-over in 10000 ms [stopping]',
    ]);
  });

  it('never reports a second end', () => {
    const end: readonly TaskEvent[] = [...FREED, { kind: 'released' }, SHUTDOWN, { kind: 'unassigned' }];
    const life = transcript('running', [...RUNNING, exited(1), ...end]).join();
    expect(life.match(/report (complete|failed|shutdown|rejected)/g)).toHaveLength(1);
  });
});

describe('the drain of a task', () => {
  const OVERDUE: readonly TaskEvent[] = [{ kind: 'drain-overdue' }, { kind: 'shut' }, { kind: 'settled' }];
  const cases: readonly [string, readonly TaskEvent[], readonly string[]][] = [
    [
      'is short if the leader has already confirmed it',
      [{ kind: 'drained' }, SHUTDOWN],
      ['drained -> - [running]', 'assigned(shutdown) -> settled in 100 ms [settling]'],
    ],
    [
      'shuts the task if nodes do not confirm in time, and the task lingers until they have freed its callers',
      [SHUTDOWN, ...OVERDUE, exited(0), { kind: 'finished' }, { kind: 'drained' }, { kind: 'drained' }],
      [
        'assigned(shutdown) -> drain-overdue in 1000 ms [draining]',
        'drain-overdue -> shut within 2000 ms [shutting]',
        'shut -> settled in 100 ms [settling]',
        'settled -> stop, grace-over in 10000 ms [stopping]',
        'exited -> finish within 3000 ms [finishing]',
        'finished -> linger-over in 5000 ms [lingering]',
        'drained -> linger-over in 2000 ms [lingering]',
        'drained -> - [lingering]',
      ],
    ],
    [
      'is confirmed while the task is being shut',
      [SHUTDOWN, { kind: 'drain-overdue' }, { kind: 'drained' }, { kind: 'shut' }],
      [
        'assigned(shutdown) -> drain-overdue in 1000 ms [draining]',
        'drain-overdue -> shut within 2000 ms [shutting]',
        'drained -> settled in 100 ms [settling]',
        'shut -> - [settling]',
      ],
    ],
    [
      'is over when the container ends',
      [SHUTDOWN, exited(0)],
      [
        'assigned(shutdown) -> drain-overdue in 1000 ms [draining]',
        'exited -> finish within 0 ms [finishing]',
      ],
    ],
  ];
  it.each(cases)('%s', (_title, events, said) => {
    expect(transcript('running', [...RUNNING, ...events]).slice(3)).toEqual(said);
  });

  it('is skipped for a task without addresses', () => {
    const terms = { hasAddresses: false, graceMs: 200 };
    expect(transcript('running', [...RUNNING, SHUTDOWN], terms).at(-1)).toBe(
      'assigned(shutdown) -> stop, grace-over in 200 ms [stopping]',
    );
  });

  it('keeps the network of a shut task a little longer, also if the nodes confirm before its end', () => {
    const end: readonly TaskEvent[] = [{ kind: 'drained' }, exited(0), { kind: 'finished' }];
    expect(transcript('running', [...RUNNING, SHUTDOWN, ...OVERDUE, ...end]).at(-1)).toBe(
      'finished -> linger-over in 2000 ms [lingering]',
    );
  });

  it('has a time limit, so that silent nodes do not keep the addresses', () => {
    const life = [...RUNNING, SHUTDOWN, ...OVERDUE, exited(0), { kind: 'finished' } as const];
    expect(transcript('running', [...life, { kind: 'linger-over' }]).at(-1)).toBe(
      'linger-over -> detach within 3000 ms [detaching]',
    );
  });
});

it('tries five times to free the mounts of a task', () => {
  const again: readonly TaskEvent[] = [{ kind: 'release-failed' }, { kind: 'release-due' }];
  const tries = [...again, ...again, ...again, ...again, { kind: 'release-failed' } as const];
  const said = transcript('running', [...RUNNING, exited(0), ...FREED, ...tries]).slice(6);
  expect(said.slice(0, 2)).toEqual([
    'release-failed -> release-due in 2000 ms [releasing]',
    'release-due -> release [releasing]',
  ]);
  expect(said.at(-1)).toBe('release-failed -> - [ended]');
});
