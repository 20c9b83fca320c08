// The calls on stacks. They record a release and its plan. `manager/rollouts` carries the plan out.
import { SkeinError } from '../../../shared/errors.ts';
import { newId } from '../../../shared/ids.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { stackClaim } from '../../../shared/model/operation.ts';
import type { Config } from '../../../shared/model/secret.ts';
import type { Release, Rollout } from '../../../shared/model/stack.ts';
import type { Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import type {
  GetStackRequest,
  NewRelease,
  RemoveStackRequest,
  StackView,
  SubmitRolloutRequest,
  SubmittedRollout,
} from '../../../shared/protocol/stacks.ts';
import type { OperationProgress } from '../../operations/progress.ts';
import { beginOperation } from '../../operations/records.ts';
import { noteCommits } from '../../stacks/commits.ts';
import { cancelRollout, isBusy, isDrivenByClient, openRollout, putStack } from '../../stacks/records.ts';
import { allReleases, configSpecOf, releasesOf, setReleaseState } from '../../stacks/release_configs.ts';
import { WaitingLines } from '../../stacks/waiting_lines.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { CallRunner } from '../call_runner.ts';
import { checkedPlan, validateRollout } from '../checks/rollout_plan.ts';
import { invalid, notFound, notSupported, outOfSequence, stackChanged, unlessRefused } from '../errors.ts';
import { resolve } from '../reference.ts';
import { CONFIGS, createData, removeData, SECRETS } from './data_objects.ts';

const NO_ORIGIN = { folder: '', repository: '', commit: '', isModified: false };

export class StackCalls {
  private readonly calls: CallRunner;
  private readonly progress: OperationProgress;
  private readonly lines = new WaitingLines();

  constructor(calls: CallRunner, progress: OperationProgress) {
    this.calls = calls;
    this.progress = progress;
  }

  /** Those that have a release or a service. */
  list(context: CallContext): Promise<readonly StackView[]> {
    return this.calls.read(context, (view) => {
      const newest = new Map(
        allReleases(view)
          .toReversed()
          .map((release) => [release.stack, [release]]),
      );
      const ofServices = [...view.all('service')].map(({ spec }) => spec.labels[STACK_LABEL] ?? '');
      return [...new Set([...newest.keys(), ...ofServices])]
        .filter((name) => name !== '')
        .sort()
        .map((name) => this.viewOf(view, name, newest.get(name) ?? []));
    });
  }

  /** Any name is a stack, which may have no release yet. */
  get(request: GetStackRequest, context: CallContext): Promise<StackView> {
    const { name, isAwaited, place, isLeaving } = request;
    return this.calls.read(context, (view) => {
      const stack = this.viewOf(view, name, releasesOf(view, name));
      if (isAwaited && stack.isBusy && stack.operationId !== '') {
        // A rollout gives way to a waiter.
        this.calls.wardenOf(context, view)?.requireStack('this', name);
        this.progress.noteWaiter(stack.operationId, this.calls.clock.monotonic());
      }
      // A caller that may not deploy the stack holds up nobody. Its plan tells it why.
      if (
        place === '' ||
        !unlessRefused(() => this.calls.wardenOf(context, view)?.requireStack('this', name))
      ) {
        return stack;
      }
      if (isLeaving) {
        this.lines.leave(request);
        return stack;
      }
      return { ...stack, isBehind: !this.lines.stand(request, this.calls.clock.monotonic()) };
    });
  }

  getRollout({ ref }: Reference, context: CallContext): Promise<Rollout> {
    return this.calls.read(context, (view) => {
      const operation = resolve(view, 'operation', ref);
      if (operation.kind !== 'rollout') {
        throw notFound('rollout', ref);
      }
      return operation.rollout;
    });
  }

  async submit(request: SubmitRolloutRequest, context: CallContext): Promise<SubmittedRollout> {
    validateRollout(request);
    try {
      return await this.calls.write(context, (tx) => this.begin(tx, request));
    } catch (error) {
      if (error instanceof SkeinError && error.code === 'transaction-too-large') {
        throw invalid('the changed services do not fit into one rollout: deploy some first, with --service');
      }
      throw error;
    }
  }

  /** The client removes the services and the other objects. */
  remove({ name, author, isUnderWay }: RemoveStackRequest, context: CallContext): Promise<void> {
    return this.calls.write(context, (tx) => {
      const releases = releasesOf(tx, name);
      if (isDrivenByClient(releases[0], tx.now)) {
        throw stackChanged(name);
      }
      cancelRollout(tx, name, `the removal of the stack by ${author || 'somebody'}`);
      if (!isUnderWay) {
        for (const { id } of releases) {
          removeData(tx, CONFIGS, id);
        }
      } else if (releases.length > 0 && upgradeProblemOf(tx) === undefined) {
        putStack(tx, { id: name, operationId: '', removingAt: tx.now });
      }
    });
  }

  /**
   * The command of 1.1.0 takes over a release whose config does not change. It must wait for a rollout instead.
   * @throws SkeinError `out-of-sequence`
   */
  guardConfig(view: ReadView, { id }: Config): void {
    const release = view.get('release', id);
    if (release?.state === 'deploying') {
      this.progress.noteWaiter(release.operationId, this.calls.clock.monotonic());
      throw outOfSequence('config', id);
    }
  }

  private begin(tx: WriteTransaction, request: SubmitRolloutRequest): SubmittedRollout {
    const { stack, author, release, wish, timeoutMs } = request;
    const problem = upgradeProblemOf(tx);
    if (problem !== undefined) {
      throw notSupported(problem);
    }
    const operationId = newId(this.calls.random);
    const recorded = release && this.record(tx, request, release, operationId);
    noteCommits(tx, request);
    beginOperation(tx, {
      id: operationId,
      subject: recorded === undefined ? stack : `${stack}, release ${recorded.number}`,
      claims: recorded === undefined ? [] : [stackClaim(stack)],
      author,
      kind: 'rollout',
      rollout: {
        stack,
        releaseId: recorded?.id ?? '',
        phase: recorded === undefined ? 'watching' : 'sending',
        isUndoing: false,
        cursor: 0,
        since: tx.now,
        timeoutMs,
        watchedSince: tx.now,
        watched: recorded === undefined ? wish.watched : [],
        faults: [],
        isUndone: false,
      },
    });
    return { operationId, release: recorded?.number ?? 0 };
  }

  private record(
    tx: WriteTransaction,
    { stack, author, wish }: SubmitRolloutRequest,
    { specs, foundSpecs, after, dropped, ...described }: NewRelease,
    operationId: Id,
  ): Release {
    const [newest] = releasesOf(tx, stack);
    if ((newest?.number ?? 0) !== after || isBusy(tx, stack, newest, tx.now)) {
      throw stackChanged(stack);
    }
    const plan = checkedPlan(tx, stack, wish);
    cancelRollout(tx, stack, author);
    if (newest?.state === 'deploying' && newest.operationId === '') {
      setReleaseState(tx, newest.id, 'interrupted');
    }
    const isTakeover = newest === undefined && foundSpecs.length > 0;
    if (isTakeover) {
      const found = { cause: 'another program', changes: '', author: '', origin: NO_ORIGIN, images: [] };
      this.add(tx, { ...found, stack, number: 1, state: 'found', operationId: '' }, foundSpecs);
    }
    const number = isTakeover ? 2 : after + 1;
    const release = this.add(
      tx,
      { ...described, stack, number, state: 'deploying', author, operationId },
      specs,
    );
    putStack(tx, { id: stack, operationId, plan, removingAt: 0 });
    for (const id of dropped) {
      for (const noun of [SECRETS, CONFIGS]) {
        if (tx.get(noun.table, id)?.spec.labels[STACK_LABEL] === stack) {
          unlessRefused(() => removeData(tx, noun, id));
        }
      }
    }
    return release;
  }

  private add(tx: WriteTransaction, fields: Omit<Release, 'id' | 'meta'>, specs: Uint8Array): Release {
    const release = {
      ...fields,
      id: newId(this.calls.random),
      meta: { version: 0, createdAt: 0, updatedAt: 0 },
    };
    createData(tx, CONFIGS, configSpecOf(release, specs), release.id);
    tx.create('release', release);
    return release;
  }

  private viewOf(view: ReadView, name: string, releases: readonly Release[]): StackView {
    return {
      name,
      operationId: openRollout(view, name)?.id ?? '',
      isBusy: isBusy(view, name, releases[0], this.calls.store.now()),
      isBehind: false,
      releases,
    };
  }
}

function upgradeProblemOf(view: ReadView): string | undefined {
  return managerUpgradeProblem(view.managers(), 'operations', 'a rollout');
}
