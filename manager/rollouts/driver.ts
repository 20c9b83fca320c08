// Drives a rollout: it waits for the store to change, and commits each turn of `course.ts` together with its cursor. So a
// step happens once, whichever leader makes it.
import type { Clock } from '../../shared/clock.ts';
import { hasEnded } from '../../shared/model/operation.ts';
import { same } from '../../shared/model/same.ts';
import { isContainerTask, isTerminal } from '../../shared/model/task.ts';
import type { Random } from '../../shared/random.ts';
import { askForCopies, mayLeaveFolder } from '../control/checks/copied_folders.ts';
import { endUnlabelledMirrors } from '../data/mirrors/label_ends.ts';
import type { Attempt } from '../operations/attempt.ts';
import type { Driver } from '../operations/driver.ts';
import type { OperationProgress } from '../operations/progress.ts';
import type { ReadView, Store, WriteTransaction } from '../store/api.ts';
import { isOnDownNode } from '../store/lost_task.ts';
import type { VolumePlaces } from '../store/volume_places.ts';
import {
  afterBatch,
  afterFailure,
  afterVerdict,
  cutShort,
  haltedService,
  planOf,
  type RolloutOperation,
  withRollout,
} from './course.ts';
import { faultsAmong, Judge, type Standings } from './judge.ts';
import { finishingSteps, isWait, sendingSteps, specsIn, type Wait } from './steps.ts';

/** Between two looks. A commit brings the next one sooner, but looks take at most a fifth of the leader's time. */
const LOOK = { leastMs: 10, mostMs: 200, atCanaryMs: 1_000, restPerLook: 4 };
/** A follower asks every three seconds. After so long, a rollout counts as left alone. */
const GRACE_MS = 6_000;
/** A command that waits for its turn asks several times in this time. */
const WAITER_MS = 2_000;
/** For a task's end, beyond its grace period. */
const END_SLACK_MS = 120_000;
/** After so long, the service that needs the port gets the refusal. */
const PORT_WAIT_MS = 10_000;
/** The command reads the log of a failed service, which goes with that service. */
const LAST_WORDS_MS = 2_000;

export interface RolloutDependencies {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly volumes: VolumePlaces;
  readonly progress: OperationProgress;
}

type RolloutAttempt = Attempt<RolloutOperation>;

export class RolloutDriver implements Driver<RolloutOperation> {
  /** A rollout mostly waits, at a canary even for days. */
  readonly atOnce = Infinity;
  private readonly dependencies: RolloutDependencies;

  constructor(dependencies: RolloutDependencies) {
    this.dependencies = dependencies;
  }

  async run(attempt: RolloutAttempt): Promise<void> {
    while (!hasEnded(attempt.operation)) {
      const { phase } = attempt.operation.rollout;
      await (phase === 'sending' || phase === 'finishing' ? this.send(attempt) : this.watch(attempt));
    }
  }

  giveUp(operation: RolloutOperation, tx: WriteTransaction): RolloutOperation {
    return cutShort(tx, operation);
  }

  /** A release that succeeds also ends the mirrors whose labels it has removed. */
  private commit(
    attempt: RolloutAttempt,
    turn: (operation: RolloutOperation, tx: WriteTransaction) => RolloutOperation,
  ): Promise<void> {
    const { random, volumes: places } = this.dependencies;
    return attempt.write((operation, tx) => {
      const next = turn(operation, tx);
      if (next.state === 'done' && next.rollout.releaseId !== '') {
        endUnlabelledMirrors({ tx, places, random }, next.rollout.stack, next.author);
      }
      return next;
    });
  }

  /** Makes the steps of the phase. */
  private async send(attempt: RolloutAttempt): Promise<void> {
    const { store, clock, random, volumes } = this.dependencies;
    const { phase, isUndoing } = attempt.operation.rollout;
    const plan = planOf(store.view, attempt.operation);
    const steps = phase === 'sending' ? sendingSteps(plan) : finishingSteps(plan);
    const goesOn = (operation: RolloutOperation) =>
      !hasEnded(operation) && operation.rollout.phase === phase && operation.rollout.isUndoing === isUndoing;
    while (goesOn(attempt.operation)) {
      const step = steps[attempt.operation.rollout.cursor];
      const lingering = step !== undefined && isWait(step) ? await this.wait(attempt, step) : undefined;
      const constrained = specsIn(steps.slice(attempt.operation.rollout.cursor)).filter(mayLeaveFolder);
      if (constrained.length > 0) {
        await askForCopies({ store, clock, places: volumes }, constrained, attempt.signal);
      }
      await this.commit(attempt, (operation, tx) =>
        lingering === undefined
          ? afterBatch({ tx, random, places: volumes }, operation, steps)
          : afterFailure(tx, operation, [
              { kind: 'failed', subject: lingering, text: 'its old tasks do not end', taskId: '' },
            ]),
      );
    }
  }

  /** It does not wait for a node that is down. @returns the name of a service whose tasks do not end */
  private async wait(attempt: RolloutAttempt, { kind, ids }: Wait): Promise<string | undefined> {
    const { store, clock } = this.dependencies;
    const begunAt = clock.monotonic();
    for (;;) {
      const lookedAt = clock.monotonic();
      const waitedMs = lookedAt - begunAt;
      if (kind === 'await-ports') {
        if (waitedMs >= PORT_WAIT_MS || ids.every((id) => hasFreedPorts(store.view, id))) {
          return undefined;
        }
      } else {
        const left = ids
          .flatMap((id) => store.view.tasksByService(id))
          .filter(isContainerTask)
          .filter((task) => task.nodeId !== '' && !isTerminal(task.status.state))
          .filter((task) => !isOnDownNode(store.view, task));
        if (left.every(({ spec }) => waitedMs > (spec.container.stopGracePeriodMs ?? 0) + END_SLACK_MS)) {
          return left[0]?.serviceName;
        }
      }
      await this.untilNextLook(attempt, lookedAt);
    }
  }

  /** Waits for the services, also at a canary, and commits the verdict. */
  private async watch(attempt: RolloutAttempt): Promise<void> {
    const { store, clock, volumes: places } = this.dependencies;
    const judge = new Judge();
    let begunAt = clock.monotonic();
    for (;;) {
      const lookedAt = clock.monotonic();
      const { phase, timeoutMs, watchedSince, releaseId, isUndoing, since } = attempt.operation.rollout;
      const halted = haltedService(store.view, attempt.operation);
      if (halted !== undefined) {
        return interrupt(attempt, `${halted} was stopped before the release was ready`);
      }
      const now = store.now();
      const standings = judge.look({ view: store.view, places }, attempt.operation.rollout, now);
      attempt.show([...standings].map(([name, { state, text }]) => ({ name, state, text })));
      const { isBusy, hasFailed, hasCanary } = summaryOf(standings);
      const isAtCanary = hasCanary && !isBusy && !hasFailed && releaseId !== '' && !isUndoing;
      const isLate = phase === 'watching' && timeoutMs > 0 && now - watchedSince >= timeoutMs;
      const isOpen = isAtCanary || (isBusy && !isLate);
      const givesWay = isOpen && this.mustGiveWay(attempt.operation, begunAt);
      if (givesWay && !hasFailed) {
        return interrupt(attempt, releaseId === '' ? 'nobody follows it' : 'it gave way to a later command');
      }
      if (givesWay || (!isOpen && (!isUndoing || now - since >= LAST_WORDS_MS))) {
        const faults = faultsAmong(store.view, standings);
        return this.commit(attempt, (operation, tx) => afterVerdict(tx, operation, standings, faults));
      }
      if (isAtCanary !== (phase === 'canary')) {
        await attempt.write((operation, tx) =>
          withRollout(operation, { phase: isAtCanary ? 'canary' : 'watching', watchedSince: tx.now }),
        );
        begunAt = clock.monotonic();
      }
      await this.untilNextLook(attempt, Math.max(lookedAt, begunAt));
    }
  }

  /** @param begunAt when this leader began to watch. No follower is known from before */
  private mustGiveWay({ id, rollout }: RolloutOperation, begunAt: number): boolean {
    const { clock, progress } = this.dependencies;
    const now = clock.monotonic();
    const isLeftAlone = now - Math.max(begunAt, progress.followedAt(id) ?? begunAt) >= GRACE_MS;
    const isAwaited = now - (progress.awaitedAt(id) ?? -Infinity) <= WAITER_MS;
    return rollout.releaseId === '' ? isLeftAlone : isAwaited && (isLeftAlone || rollout.phase === 'canary');
  }

  private async untilNextLook({ signal, operation }: RolloutAttempt, lookedAt: number): Promise<void> {
    const { store, clock } = this.dependencies;
    const isAtCanary = operation.rollout.phase === 'canary';
    const restMs = Math.max(LOOK.leastMs, (clock.monotonic() - lookedAt) * LOOK.restPerLook);
    let wake = () => {};
    const woken = new Promise<void>((resolve) => {
      wake = resolve;
    });
    const timer = clock.after(isAtCanary ? LOOK.atCanaryMs : LOOK.mostMs, wake);
    const stopWatching = store.watch((event) => {
      const tables = isAtCanary ? ['service'] : ['service', 'task'];
      if (event.kind === 'restored' || event.commit.changes.some(({ table }) => tables.includes(table))) {
        wake();
      }
    });
    signal.addEventListener('abort', wake);
    try {
      await clock.sleep(restMs, signal);
      await woken;
      signal.throwIfAborted();
    } finally {
      timer.cancel();
      stopWatching();
      signal.removeEventListener('abort', wake);
    }
  }
}

function interrupt(attempt: RolloutAttempt, error: string): Promise<void> {
  return attempt.write((operation, tx) => cutShort(tx, { ...operation, state: 'cancelled', error }));
}

function summaryOf(standings: Standings) {
  const all = [...standings.values()];
  return {
    isBusy: all.some(({ state }) => state === 'busy'),
    hasFailed: all.some(({ state }) => state === 'failed'),
    hasCanary: all.some(({ awaitsPromotion }) => awaitsPromotion),
  };
}

function hasFreedPorts(view: ReadView, id: string): boolean {
  const service = view.get('service', id);
  return same(service?.endpoint?.spec.ports ?? [], service?.spec.endpoint?.ports ?? []) || !service?.endpoint;
}
