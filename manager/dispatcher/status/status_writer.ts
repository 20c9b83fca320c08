// Writes the task states that agents report, many in one transaction. It tells each session when its reports are committed,
// or that they were lost.
import type { Clock, Timer } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { PassLoop } from '../../../shared/async/pass_loop.ts';
import type { StatusUpdate } from '../../../shared/protocol/dispatcher.ts';
import { hasStarted } from '../../data/homes/records.ts';
import { noteStart } from '../../data/homes/settle.ts';
import { MAX_CHANGES_PER_TRANSACTION, type Store } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { WriteBudget } from '../../store/commit/write_budget.ts';
import { managersKnowDomains } from '../../store/routes.ts';
import { acceptStatus, bearable, withoutExposedPort } from './task_status.ts';
import { PASSING_MS, PassingStates, type TaskReport } from './passing_states.ts';

/** Reports are collected for this long after a write, ms. Users do not notice it, and disks need about as long. */
const GAP_MS = 25;
/** The states of two tasks that start together. */
const BURST = 4;
const RETRY_MS = 200;
/** Waiting reports of all nodes. A rollout of 10,000 tasks with all their states fits. */
const MAX_WAITING = 100_000;
/** Waiting reports of one node. An agent leaves at most 1,600 unanswered, and a new session may repeat them. */
const MAX_WAITING_PER_NODE = 4_096;
/** Waiting reports of a node over its `REPEATS`: as many as an honest agent leaves unanswered. */
const MAX_HELD = 1_600;
/**
 * Writes for one node that repeat a task's state. An honest agent repeats a state only when a task becomes unhealthy. New
 * states need no limit, because a task has few.
 */
const REPEATS = { burst: 500, perSecond: 10 };

interface Report extends TaskReport {
  /** Called after the commit, with the error if the report was lost. Set on the last report of a message. */
  readonly done?: ((error?: unknown) => void) | undefined;
}

export class StatusWriter {
  private readonly store: Store;
  private readonly clock: Clock;
  private readonly places: VolumePlaces;
  private readonly passing = new PassingStates();
  private passingTimer: Timer | undefined;
  private readonly loop: PassLoop;
  private waiting: Report[] = [];
  /** Number of waiting reports by node. */
  private readonly waitingOf = new Map<Id, number>();
  private readonly repeats: WriteBudget;
  /** Nodes over their `REPEATS`, whose reports wait. */
  private readonly held = new Set<Id>();
  private readonly over = new AbortController();

  constructor(dependencies: {
    readonly store: Store;
    readonly clock: Clock;
    readonly log: Logger;
    readonly volumes: VolumePlaces;
  }) {
    this.places = dependencies.volumes;
    this.store = dependencies.store;
    this.clock = dependencies.clock;
    this.repeats = new WriteBudget(dependencies.clock, REPEATS);
    this.loop = new PassLoop(
      { clock: dependencies.clock, log: dependencies.log, pass: () => this.writeAll() },
      { gapMs: GAP_MS, burst: BURST, retryMs: RETRY_MS },
    );
  }

  /** False when too many reports of this node or of all nodes wait. */
  add(nodeId: Id, updates: readonly StatusUpdate[], done: (error?: unknown) => void): boolean {
    const ofNode = (this.waitingOf.get(nodeId) ?? 0) + updates.length;
    const ofNodeAtMost = this.held.has(nodeId) ? MAX_HELD : MAX_WAITING_PER_NODE;
    if (this.waiting.length - this.heldBack() + updates.length > MAX_WAITING || ofNode > ofNodeAtMost) {
      return false;
    }
    this.waitingOf.set(nodeId, ofNode);
    for (const [index, update] of updates.entries()) {
      const { taskId, status } = bearable(update);
      this.waiting.push({ nodeId, taskId, status, done: index === updates.length - 1 ? done : undefined });
    }
    if (updates.length === 0) {
      done();
    }
    this.loop.wake();
    return true;
  }

  async stop(): Promise<void> {
    this.over.abort();
    await this.loop.stop();
    this.passingTimer?.cancel();
    this.waiting = [];
    this.waitingOf.clear();
  }

  /** Reports that wait for their node's budget. They take no room from other nodes. */
  private heldBack(): number {
    return Array.from(this.held, (nodeId) => this.waitingOf.get(nodeId) ?? 0).reduce((a, b) => a + b, 0);
  }

  /** Writes the waiting reports. Those that arrive meanwhile wait for the next pass. */
  private async writeAll(): Promise<void> {
    const reports = this.waiting.filter(({ nodeId }) => !this.held.has(nodeId));
    this.waiting = this.waiting.filter(({ nodeId }) => this.held.has(nodeId));
    const repeated = new Map<Id, Id>();
    for (let start = 0; start < reports.length && !this.loop.stopped; start += MAX_CHANGES_PER_TRANSACTION) {
      await this.write(reports.slice(start, start + MAX_CHANGES_PER_TRANSACTION), repeated);
    }
    const writes = new Map<Id, number>();
    for (const nodeId of repeated.values()) {
      writes.set(nodeId, (writes.get(nodeId) ?? 0) + 1);
    }
    for (const [nodeId, count] of writes) {
      void this.hold(nodeId, count);
    }
    await this.writeLasting();
  }

  /** Writes the passing states that have lasted. One transaction a pass, so that other reports go first. */
  private async writeLasting(): Promise<void> {
    const due = this.passing.due(this.clock.monotonic(), MAX_CHANGES_PER_TRANSACTION);
    if (due.length > 0 && !this.loop.stopped) {
      await this.commit(due, new Map(), (part, error) => {
        // The loop retries, unless that would fail too.
        if (error !== undefined && !isTooLarge(error)) {
          throw error;
        }
        this.passing.forget(part);
      });
      this.loop.wake();
    }
    this.passingTimer?.cancel();
    this.passingTimer = this.passing.isEmpty
      ? undefined
      : this.clock.after(PASSING_MS, () => this.loop.wake());
  }

  /** Holds the node's reports until its budget allows more writes. */
  private async hold(nodeId: Id, writes: number): Promise<void> {
    this.held.add(nodeId);
    // It rejects when this manager stops leading, and then nothing is written.
    await this.repeats.spend(nodeId, writes, this.over.signal).catch(() => undefined);
    this.held.delete(nodeId);
    this.loop.wake();
  }

  private async write(batch: readonly Report[], repeated: Map<Id, Id>): Promise<void> {
    const now = this.clock.monotonic();
    const urgent = batch.filter(
      (report) => !this.passing.keep(report, this.store.view.get('task', report.taskId), now),
    );
    const lost = new Map<Id, unknown>();
    if (urgent.length > 0) {
      await this.commit(urgent, repeated, (part, error) => {
        for (const { nodeId } of error === undefined ? [] : part) {
          lost.set(nodeId, error);
        }
      });
    }
    this.settle(batch, lost);
  }

  /** Splits reports that are too large for one transaction, and calls `ended` for each part. */
  private async commit(
    reports: readonly TaskReport[],
    repeated: Map<Id, Id>,
    ended: (part: readonly TaskReport[], error: unknown) => void,
  ): Promise<void> {
    const error = await this.update(reports, repeated).catch((cause: unknown) => cause);
    if (isTooLarge(error) && reports.length > 1) {
      await this.commit(reports.slice(0, reports.length >> 1), repeated, ended);
      await this.commit(reports.slice(reports.length >> 1), repeated, ended);
    } else {
      ended(reports, error);
    }
  }

  /** @param repeated receives the tasks whose state was repeated, each with its node */
  private update(reports: readonly TaskReport[], repeated: Map<Id, Id>): Promise<void> {
    return this.store.update((tx) => {
      const keepsPorts = managersKnowDomains(this.store.view);
      for (const { taskId, nodeId, status } of reports) {
        const task = tx.get('task', taskId);
        const accepted = acceptStatus(task, nodeId, keepsPorts ? status : withoutExposedPort(status));
        if (task !== undefined && accepted !== undefined) {
          const reported = { ...task, status: accepted };
          tx.update('task', reported);
          if (hasStarted(reported) && !hasStarted(task)) {
            noteStart({ tx, places: this.places }, reported);
          }
          if (accepted.state === task.status.state) {
            repeated.set(taskId, nodeId);
          }
        }
      }
    });
  }

  /** @param lost the error for each node that lost a report */
  private settle(batch: readonly Report[], lost: ReadonlyMap<Id, unknown>): void {
    for (const { nodeId, done } of batch) {
      const left = (this.waitingOf.get(nodeId) ?? 0) - 1;
      if (left > 0) {
        this.waitingOf.set(nodeId, left);
      } else {
        this.waitingOf.delete(nodeId);
      }
      done?.(lost.get(nodeId));
    }
  }
}

function isTooLarge(error: unknown): boolean {
  return error instanceof SkeinError && error.code === 'transaction-too-large';
}
