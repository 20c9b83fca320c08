// The types of a task's life on its node: its stages, its events, and the actions that a step orders.
import { isOneOff } from '../../shared/api/one_off.ts';
import { DEFAULT_STOP_GRACE_MS } from '../../shared/model/container.ts';
import { firstSpecOf, hasDomains } from '../../shared/model/networks/domains.ts';
import { requestWaitMs } from '../../shared/model/networks/entry.ts';
import {
  type ContainerTask,
  isTerminal,
  type Task,
  type TaskState,
  taskStateRank,
  type TaskStatus,
} from '../../shared/model/task.ts';
import { sourceOf } from '../../shared/task_data.ts';

/** What is under way now. The reported state says how far the task has come. */
export type Stage =
  | 'idle'
  | 'preparing'
  | 'prepared'
  /** It waits while another server has its database. Then its data is checked for the last time, and gets its mark. */
  | 'claiming'
  | 'starting'
  | 'checking'
  | 'running'
  /** Every node of its networks stops sending new connections, and confirms it. */
  | 'draining'
  /** Some nodes have not confirmed in time: the kernel starts to drop new connections. */
  | 'shutting'
  /** The last connections arrive. */
  | 'settling'
  | 'stopping'
  /** The container has ended. Its last bytes are delivered. */
  | 'finishing'
  /** The task keeps its addresses for clients that other nodes still send here. */
  | 'lingering'
  | 'detaching'
  | 'releasing'
  | 'ended';

/** What the end of a task depends on. */
export interface EndTerms {
  /** Without an address no other node sends connections here, so there is nothing to drain. */
  readonly hasAddresses: boolean;
  /** Between the stop signal and SIGKILL. */
  readonly graceMs: number;
  /** How long proxies wait for the task's requests. Absent: its stop waits for no proxy. */
  readonly requestsMs?: number;
}

export interface TaskMachine {
  readonly stage: Stage;
  /** Last state reported, or the one it was assigned in. */
  readonly state: TaskState;
  readonly desired: TaskState;
  /** No longer in the assignments: end it and forget it. */
  readonly removed: boolean;
  /** What to report when the network is released; undefined when it was reported already. */
  readonly outcome: Report | undefined;
  readonly terms: EndTerms;
  /** It claims its data before the start. A task that is only ready must not, because a mark says that it may have written. */
  readonly hasData: boolean;
  /** Every node of its networks has confirmed that it sends no new connections. */
  readonly isDrained: boolean;
  /** The kernel drops new connections. */
  readonly isShut: boolean;
  /** It has passed its health check, or has none. */
  readonly isHealthy: boolean;
  /** It passes its readiness check now, or has none. */
  readonly isReady: boolean;
  readonly wasStopped: boolean;
  readonly failedReleases: number;
}

/** An error as the managers get it. */
export type Failure = Pick<TaskStatus, 'error' | 'errorCode'>;

export type Report = Failure & Pick<TaskStatus, 'state' | 'message' | 'unhealthy' | 'unready'>;

export type TimerEvent =
  | 'drain-overdue'
  | 'settled'
  | 'grace-over'
  /** Killed long ago, and still there. */
  | 'stuck'
  | 'linger-over'
  | 'release-due';

export type TaskEvent =
  | {
      readonly kind: 'assigned';
      readonly desired: TaskState;
      /** The state that the leader has. */
      readonly state?: TaskState;
      readonly terms?: EndTerms;
    }
  | { readonly kind: 'unassigned' }
  /** More of the image has arrived. */
  | { readonly kind: 'progressed'; readonly message: string }
  /** Its data is missing, older or another. An empty reason: the data is there now. */
  | { readonly kind: 'awaits-data'; readonly reason: string; readonly isPassing?: boolean }
  | { readonly kind: 'prepared'; readonly hasData?: boolean }
  /** Another server has its database. */
  | { readonly kind: 'held'; readonly reason: string; readonly isPassing: boolean }
  | { readonly kind: 'claimed' }
  | { readonly kind: 'started'; readonly checksHealth: boolean; readonly checksReadiness?: boolean }
  | ({ readonly kind: 'prepare-failed' | 'claim-failed' | 'start-failed' } & Failure)
  /** A hook after the start has failed, and is tried again. */
  | { readonly kind: 'hook-retried'; readonly error: string }
  /** The stop signal waits for guests or hooks. */
  | { readonly kind: 'stop-delayed'; readonly limitMs: number }
  /** The delayed signal is sent, so the grace period begins. */
  | { readonly kind: 'signalled' }
  | { readonly kind: 'healthy' }
  | {
      readonly kind: 'unhealthy';
      readonly lastLine?: string;
      /** A stop could cut the first import or the recovery of its data. */
      readonly mayBeLoading?: boolean;
    }
  | { readonly kind: 'readiness'; readonly isReady: boolean }
  | {
      readonly kind: 'exited';
      /** Nobody saw the container end. */
      readonly isLost?: boolean;
      readonly code: number;
      readonly oomKilled: boolean;
      readonly error: string;
    }
  /** The leader says that every node has confirmed the drain. It may say so at any time. */
  | { readonly kind: 'drained' }
  | { readonly kind: 'shut' | 'finished' | 'detached' | 'released' | 'release-failed' }
  | { readonly kind: TimerEvent };

export type TaskAction =
  | ({ readonly kind: 'report' } & Report)
  /** Each task has one timer: a new one replaces the last. */
  | { readonly kind: 'timer'; readonly afterMs: number; readonly event: TimerEvent }
  /** Let the kernel drop new connections. */
  | { readonly kind: 'shut'; readonly limitMs: number }
  /** End what is left of its processes, and deliver the last bytes; 0: there are none to deliver. */
  | { readonly kind: 'finish'; readonly farewellMs: number }
  /** Free the network, so that addresses and ports can be used again. */
  | { readonly kind: 'detach'; readonly limitMs: number }
  | {
      readonly kind:
        | 'prepare'
        | 'abort-prepare'
        | 'claim'
        | 'start'
        | 'check-health'
        | 'stop'
        | 'kill'
        /** Free what is left: mounts, image hold. */
        | 'release'
        | 'forget';
    };

export interface Step {
  readonly machine: TaskMachine;
  readonly actions: readonly TaskAction[];
}

/** @param isRouted as the leader says. A restarted daemon has only the task's own labels. */
export function endTermsOf(task: ContainerTask, isRouted = false): EndTerms {
  const { networks, spec, desiredState } = task;
  const awaitsProxies = isTerminal(desiredState) && (isRouted || hasDomains(firstSpecOf(task)));
  return {
    hasAddresses: networks.some(({ addresses }) => addresses.length > 0),
    graceMs: spec.container.stopGracePeriodMs ?? DEFAULT_STOP_GRACE_MS,
    ...(awaitsProxies && { requestsMs: requestWaitMs(task) }),
  };
}

/** A one-off command stays ready until its client has attached and starts it, so that no output is lost. */
export function desiredOnNode(task: ContainerTask): TaskState {
  return isOneOff(task) && task.desiredState === 'running' ? 'ready' : task.desiredState;
}

/** True if a task with marks ends before its start. Its report names no container, so that the leader makes no home for it. */
export function endsUnstarted({ data, status }: Task, state: TaskState): boolean {
  return data !== undefined && isTerminal(state) && taskStateRank(status.state) < taskStateRank('starting');
}

/** A folder of the system, such as one in /tmp, gets no home. But two servers could still meet there. */
export function claimsData({ spec }: ContainerTask): boolean {
  return spec.container.mounts.some((mount) => mount.type === 'bind' || sourceOf(mount) !== undefined);
}

export function newMachine(state: TaskState, desired: TaskState, terms: EndTerms): TaskMachine {
  return {
    stage: 'idle',
    state,
    desired,
    terms,
    hasData: false,
    removed: false,
    outcome: undefined,
    isHealthy: true,
    isReady: true,
    isDrained: false,
    isShut: false,
    wasStopped: false,
    failedReleases: 0,
  };
}
