// The life of one task on its node as a pure machine: an event comes in, the next stage and the work to do come out. It
// decides every step and every time limit. task_runner.ts does the work and reports the results as events.
import {
  PASSING_WAIT,
  CONTAINER_LOST,
  isTerminal,
  type TaskState,
  taskStateRank,
  type TaskStatus,
  UNHEALTHY_ERROR,
} from '../../shared/model/task.ts';
import { DATA_IN_USE, WAITS_FOR_DATA } from '../../shared/model/volumes/volume.ts';
import type {
  Failure,
  Report,
  Stage,
  Step,
  TaskAction,
  TaskEvent,
  TaskMachine,
  TimerEvent,
} from './task_machine.ts';

/** A node that does not confirm the drain must not hold up a stop longer than this. */
const DRAIN_LIMIT_MS = 1_000;
/** The same for proxies, besides their wait for requests. A proxy cannot change while its skeind restarts. */
const PROXY_LIMIT_MS = 10_000;
/** The kernel needs milliseconds to drop new connections, and many of them on a busy node. */
const SHUT_LIMIT_MS = 2_000;
/**
 * Time for connections that are already on their way. The server still accepts them. If it closed its socket earlier, they
 * would be reset.
 */
const SETTLE_MS = 100;
/** The kernel frees even much memory in less. A process that is left after this is stuck, for example in I/O. */
const STUCK_MS = 30_000;
/** The last bytes need as long as a packet travels. A client that reads slowly does not hold up the stop for longer. */
const FAREWELL_LIMIT_MS = 3_000;
/** Nodes that have not confirmed the drain still send clients here. These get no answer and try again. A refusal would reach the user. */
const LINGER_MS = 5_000;
/** After it has confirmed, a node needs up to a second to send retries elsewhere (worker/network/namespace/late_callers.ts). */
const LAST_LINGER_MS = 2_000;
/** Freeing a namespace takes milliseconds. The end of a task is reported after this in any case. */
const DETACH_LIMIT_MS = 3_000;
/** A mount may be busy for a moment, so freeing it is tried again, but not for ever. */
const RELEASE_TRIES = 5;
const RELEASE_PAUSE_MS = 2_000;

const SHUTDOWN: Report = { state: 'shutdown', message: 'shutdown', error: '' };
const UNHEALTHY: Report = { state: 'failed', message: 'started', error: UNHEALTHY_ERROR, unhealthy: true };
const NEVER_HEALTHY_ERROR = 'health check has not passed yet';
const LOST: Report = {
  state: 'failed',
  message: 'started',
  error: 'the node no longer has the container of this task',
  errorCode: CONTAINER_LOST,
};
const UNREADY_ERROR = 'readiness check fails';

/** The stages that wait for an event. In any other stage the event comes too late and is ignored. */
const AWAITED_IN: Partial<Record<TaskEvent['kind'], readonly Stage[]>> = {
  progressed: ['preparing'],
  'awaits-data': ['preparing'],
  prepared: ['preparing'],
  'prepare-failed': ['preparing'],
  held: ['claiming'],
  claimed: ['claiming'],
  'claim-failed': ['claiming'],
  started: ['starting'],
  'start-failed': ['starting'],
  'hook-retried': ['starting'],
  'stop-delayed': ['stopping'],
  signalled: ['stopping'],
  healthy: ['checking'],
  unhealthy: ['checking', 'running'],
  readiness: ['checking', 'running'],
  'drain-overdue': ['draining'],
  shut: ['shutting'],
  settled: ['settling'],
  'grace-over': ['stopping'],
  stuck: ['stopping'],
  finished: ['finishing'],
  'linger-over': ['lingering'],
  detached: ['detaching'],
  released: ['releasing'],
  'release-failed': ['releasing'],
  'release-due': ['releasing'],
};

export function step(machine: TaskMachine, event: TaskEvent): Step {
  if (AWAITED_IN[event.kind]?.includes(machine.stage) === false) {
    return stay(machine);
  }
  switch (event.kind) {
    case 'assigned': {
      // A task is never called back to life: desired states only move forward.
      const desired = later(machine.desired, event.desired);
      const next = { ...machine, desired, terms: event.terms ?? machine.terms };
      return isLost(next, event.state) ? failed(next, LOST) : steer(next);
    }
    case 'unassigned':
      return steer({ ...machine, removed: true, desired: 'remove' });
    case 'progressed':
      return { machine, actions: [report('preparing', event.message)] };
    case 'awaits-data':
      return {
        machine,
        actions: [dataReport(event.reason, event.isPassing ? PASSING_WAIT : WAITS_FOR_DATA)],
      };
    case 'prepared':
      return afterPrepare({ ...machine, hasData: event.hasData === true });
    case 'held': {
      const errorCode = event.isPassing ? PASSING_WAIT : DATA_IN_USE;
      return {
        machine,
        actions: [{ kind: 'report', state: 'ready', message: 'prepared', error: event.reason, errorCode }],
      };
    }
    case 'claimed':
      return wantsEnd(machine) ? finish(machine, SHUTDOWN) : start(machine);
    case 'prepare-failed':
    case 'claim-failed':
      return failed(machine, { ...failureOf(event), state: 'rejected', message: 'preparing' });
    case 'started':
      return afterStart({ ...machine, isHealthy: !event.checksHealth, isReady: !event.checksReadiness });
    case 'start-failed':
      return failed(machine, { ...failureOf(event), state: 'failed', message: 'starting' });
    case 'hook-retried':
      return {
        machine,
        actions: [{ kind: 'report', state: 'starting', message: 'starting', error: event.error }],
      };
    case 'healthy':
      return runIfChecked({ ...machine, isHealthy: true });
    case 'readiness':
      return afterReadiness(machine, event.isReady);
    case 'unhealthy':
      return event.mayBeLoading && !machine.isHealthy
        ? awaitHealth(machine, event.lastLine)
        : failUnhealthy(machine, event.lastLine);
    case 'exited':
      return afterExit(machine, event);
    case 'drained':
      // Each new session repeats it.
      return machine.isDrained ? stay(machine) : afterDrain({ ...machine, isDrained: true });
    case 'drain-overdue':
      return {
        machine: { ...machine, stage: 'shutting', isShut: true },
        actions: [{ kind: 'shut', limitMs: SHUT_LIMIT_MS }],
      };
    case 'shut':
      return settle(machine);
    case 'settled':
      return stop(machine, SHUTDOWN);
    case 'stop-delayed':
      return { machine, actions: [timer(event.limitMs + machine.terms.graceMs, 'grace-over')] };
    case 'signalled':
      return { machine, actions: [timer(machine.terms.graceMs, 'grace-over')] };
    case 'grace-over':
      return { machine, actions: [{ kind: 'kill' }, timer(STUCK_MS, 'stuck')] };
    case 'stuck':
      // The replacement must not wait for the kernel.
      return finish(machine, machine.outcome);
    case 'finished':
      return machine.isShut ? linger(machine) : detach(machine);
    case 'linger-over':
      return detach(machine);
    case 'detached':
      return afterDetach(machine);
    case 'released':
      return conclude({ ...machine, stage: 'ended' });
    case 'release-failed':
      return afterFailedRelease(machine);
    case 'release-due':
      return { machine, actions: [{ kind: 'release' }] };
  }
}

/** The error of an exit, in Swarm's words; empty for a clean one. */
export function exitError(code: number, oomKilled: boolean, error: string): string {
  if (code === 0 && error === '') {
    return '';
  }
  const reasons = [oomKilled ? 'out of memory: killed by the kernel (OOM)' : '', error].filter(
    (r) => r !== '',
  );
  return [`task: non-zero exit (${code})`, ...reasons].join(': ');
}

/** True when the last daemon was stopping the task because it failed its health check. */
export function wasUnhealthy({ state, unhealthy }: TaskStatus): boolean {
  return !isTerminal(state) && unhealthy === true;
}

/**
 * True if the leader says that the task has started, and the node knows nothing of that. The state was restored, or the
 * node lost the task's file. A task runs only once, so the restart policy decides what follows.
 */
function isLost(machine: TaskMachine, stored: TaskState = machine.state): boolean {
  return machine.stage === 'idle' && (stored === 'starting' || stored === 'running');
}

/** The desired state or the assignment changed: go on from where the task is. */
function steer(machine: TaskMachine): Step {
  const end = wantsEnd(machine);
  switch (machine.stage) {
    case 'idle':
      return end ? finish(machine, SHUTDOWN) : begin(machine);
    case 'preparing':
    case 'claiming':
      return end ? { machine, actions: [{ kind: 'abort-prepare' }] } : stay(machine);
    case 'prepared':
      return end ? finish(machine, SHUTDOWN) : startIfWanted(machine);
    case 'checking':
      // It took no traffic yet: there is nothing to drain.
      return end ? stop(machine, SHUTDOWN) : stay(machine);
    case 'running':
      return end ? drain(machine) : stay(machine);
    case 'ended':
      return conclude(machine);
    default:
      return stay(machine);
  }
}

function begin(machine: TaskMachine): Step {
  if (isTerminal(machine.state)) {
    return finish(machine, undefined);
  }
  return {
    machine: { ...machine, stage: 'preparing', state: 'preparing' },
    actions: [report('accepted', 'accepted'), report('preparing', 'preparing'), { kind: 'prepare' }],
  };
}

function afterPrepare(machine: TaskMachine): Step {
  if (wantsEnd(machine)) {
    return finish(machine, SHUTDOWN);
  }
  const next = startIfWanted({ ...machine, stage: 'prepared', state: 'ready' });
  return { machine: next.machine, actions: [report('ready', 'prepared'), ...next.actions] };
}

function startIfWanted(machine: TaskMachine): Step {
  if (taskStateRank(machine.desired) < taskStateRank('running')) {
    return stay(machine);
  }
  return machine.hasData
    ? { machine: { ...machine, stage: 'claiming' }, actions: [{ kind: 'claim' }] }
    : start(machine);
}

function start(machine: TaskMachine): Step {
  return {
    machine: { ...machine, stage: 'starting', state: 'starting' },
    actions: [report('starting', 'starting'), { kind: 'start' }],
  };
}

function afterStart(machine: TaskMachine): Step {
  if (wantsEnd(machine)) {
    return stop(machine, SHUTDOWN);
  }
  return machine.isHealthy && machine.isReady
    ? becomeRunning(machine)
    : { machine: { ...machine, stage: 'checking' }, actions: [{ kind: 'check-health' }] };
}

function runIfChecked(machine: TaskMachine): Step {
  return machine.isHealthy && machine.isReady ? becomeRunning(machine) : stay(machine);
}

/** A task stays `starting` until it is ready for the first time. Later it stays `running`, because states never go back. */
function afterReadiness(before: TaskMachine, isReady: boolean): Step {
  const machine = { ...before, isReady };
  const failing = { kind: 'report', state: machine.state, error: UNREADY_ERROR } as const;
  if (machine.stage === 'running') {
    if (isReady === before.isReady) {
      return stay(machine);
    }
    return isReady
      ? becomeRunning(machine)
      : { machine, actions: [{ ...failing, message: 'started', unready: true }] };
  }
  return isReady && machine.isHealthy
    ? becomeRunning(machine)
    : { machine, actions: [isReady ? report('starting', 'starting') : { ...failing, message: 'starting' }] };
}

function becomeRunning(machine: TaskMachine): Step {
  return {
    machine: { ...machine, stage: 'running', state: 'running' },
    actions: [report('running', 'started')],
  };
}

/** A task that was told to end meanwhile has not failed. */
function failed(machine: TaskMachine, outcome: Report): Step {
  return finish(machine, wantsEnd(machine) ? SHUTDOWN : outcome);
}

/** The task runs on without traffic. A deploy's time limit reports it. */
function awaitHealth(machine: TaskMachine, lastLine = ''): Step {
  const error = lastLine === '' ? NEVER_HEALTHY_ERROR : `${NEVER_HEALTHY_ERROR}: ${lastLine}`;
  return { machine, actions: [{ kind: 'report', state: 'starting', message: 'starting', error }] };
}

/**
 * The managers hear of it at once, so that no new connection comes. It has failed only when it has ended: its replacement
 * must find volumes and ports free.
 */
function failUnhealthy(machine: TaskMachine, lastLine = ''): Step {
  // Only the last report has the line, because a leader of the first release knows a running unhealthy task by the exact text.
  const error = lastLine === '' ? UNHEALTHY_ERROR : `${UNHEALTHY_ERROR}: ${lastLine}`;
  const next = stop(machine, { ...UNHEALTHY, error });
  return { ...next, actions: [{ kind: 'report', ...UNHEALTHY, state: machine.state }, ...next.actions] };
}

function drain(machine: TaskMachine): Step {
  if (!machine.terms.hasAddresses) {
    return stop(machine, SHUTDOWN);
  }
  const { requestsMs } = machine.terms;
  const limitMs = requestsMs === undefined ? DRAIN_LIMIT_MS : requestsMs + PROXY_LIMIT_MS;
  return machine.isDrained
    ? settle(machine)
    : { machine: { ...machine, stage: 'draining' }, actions: [timer(limitMs, 'drain-overdue')] };
}

function afterDrain(machine: TaskMachine): Step {
  switch (machine.stage) {
    case 'draining':
    case 'shutting':
      return settle(machine);
    case 'lingering':
      return linger(machine);
    default:
      return stay(machine);
  }
}

function settle(machine: TaskMachine): Step {
  return { machine: { ...machine, stage: 'settling' }, actions: [timer(SETTLE_MS, 'settled')] };
}

function stop(machine: TaskMachine, outcome: Report): Step {
  return {
    machine: { ...machine, stage: 'stopping', outcome, wasStopped: true },
    actions: [{ kind: 'stop' }, timer(machine.terms.graceMs, 'grace-over')],
  };
}

function afterExit(machine: TaskMachine, exit: Extract<TaskEvent, { kind: 'exited' }>): Step {
  switch (machine.stage) {
    case 'starting':
    case 'checking':
    case 'running': {
      const error = exitError(exit.code, exit.oomKilled, exit.error);
      const outcome: Report =
        error === ''
          ? { state: 'complete', message: 'finished', error: '' }
          : { state: 'failed', message: 'started', error, ...(exit.isLost && { errorCode: CONTAINER_LOST }) };
      return failed(machine, outcome);
    }
    case 'draining':
    case 'shutting':
    case 'settling':
      return finish(machine, SHUTDOWN);
    case 'stopping':
      return finish(machine, machine.outcome);
    default:
      return stay(machine);
  }
}

function finish(machine: TaskMachine, outcome: Report | undefined): Step {
  const farewellMs = machine.wasStopped ? FAREWELL_LIMIT_MS : 0;
  return { machine: { ...machine, stage: 'finishing', outcome }, actions: [{ kind: 'finish', farewellMs }] };
}

function linger(machine: TaskMachine): Step {
  const lingerMs = machine.isDrained ? LAST_LINGER_MS : LINGER_MS;
  return { machine: { ...machine, stage: 'lingering' }, actions: [timer(lingerMs, 'linger-over')] };
}

function detach(machine: TaskMachine): Step {
  return {
    machine: { ...machine, stage: 'detaching' },
    actions: [{ kind: 'detach', limitMs: DETACH_LIMIT_MS }],
  };
}

function afterDetach(machine: TaskMachine): Step {
  const { outcome } = machine;
  const fresh = outcome !== undefined && !isTerminal(machine.state);
  const state = fresh ? outcome.state : machine.state;
  return {
    machine: { ...machine, stage: 'releasing', state, outcome: undefined },
    actions: [...(fresh ? [{ kind: 'report', ...outcome } as const] : []), { kind: 'release' }],
  };
}

function afterFailedRelease(machine: TaskMachine): Step {
  const failedReleases = machine.failedReleases + 1;
  return failedReleases < RELEASE_TRIES
    ? { machine: { ...machine, failedReleases }, actions: [timer(RELEASE_PAUSE_MS, 'release-due')] }
    : conclude({ ...machine, failedReleases, stage: 'ended' });
}

function conclude(machine: TaskMachine): Step {
  return { machine, actions: machine.removed ? [{ kind: 'forget' }] : [] };
}

export function wantsEnd(machine: TaskMachine): boolean {
  return machine.removed || taskStateRank(machine.desired) > taskStateRank('running');
}

function later(one: TaskState, other: TaskState): TaskState {
  return taskStateRank(other) > taskStateRank(one) ? other : one;
}

function report(state: TaskState, message: string): TaskAction {
  return { kind: 'report', state, message, error: '' };
}

function dataReport(reason: string, errorCode: string): TaskAction {
  return reason === ''
    ? report('preparing', 'found its data')
    : { kind: 'report', state: 'preparing', message: 'preparing', error: reason, errorCode };
}

function failureOf({ error, errorCode }: Failure): Failure {
  return { error, ...(errorCode !== undefined && { errorCode }) };
}

function timer(afterMs: number, event: TimerEvent): TaskAction {
  return { kind: 'timer', afterMs, event };
}

function stay(machine: TaskMachine): Step {
  return { machine, actions: [] };
}
