// One search of logs in the whole cluster. It asks every node, because the managers do not know where removed tasks ran. It
// merges the answers by time, and names each node whose lines are missing.
import type { Readable } from 'node:stream';
import { type FoundLine, type LogRecord, recordsOf } from '../../../shared/api/log_search.ts';
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock } from '../../../shared/clock.ts';
import { readableMessage } from '../../../shared/errors.ts';
import { mergeByTime } from '../../../shared/logging/merge_by_time.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { SearchHead } from '../../../worker/kept_logs/node_search.ts';
import { formatTime } from '../../../worker/runtime/logs/cri_log.ts';
import { type AskedNode, NodeAnswer } from './node_answer.ts';

/** A node may name so many damaged files. */
const MAX_NODE_WARNINGS = 20;
/** A task has one unfinished line on each stream. */
const MAX_OPEN_LINES = 10_000;
/** A node may name any number, and this one is still a date. */
const LATEST_TIME = Date.UTC(9999, 0);

export interface ClusterSearchDependencies {
  readonly clock: Clock;
  /** Why the lines of a node of an earlier release are missing. */
  readonly whyTooOld: string;
  /** Gives the node's answer. The signal ends it. */
  readonly ask: (nodeId: Id, signal: AbortSignal) => Promise<Readable>;
}

export interface Answering {
  readonly node: AskedNode;
  readonly head: SearchHead;
  readonly answer: NodeAnswer;
  readonly over: ChildAbort;
}

export function askedNode({ id, spec, description }: Node): AskedNode {
  return { id, name: spec.name || description?.hostname || id };
}

/** True for a node that is up, and runs a release that cannot search. */
export function isTooOld(node: Node): boolean {
  return node.status.state !== 'down' && node.description !== undefined && !hasFeature(node, 'kept-logs');
}

export function nodeWarning({ name }: AskedNode, warning: string): string {
  return `error from node ${name}: ${warning}; some log lines are missing`;
}

export class ClusterSearch {
  /** Nodes whose lines are missing. */
  readonly missing = new Map<Id, AskedNode>();
  /** Lines that tasks are still writing. A reader that follows gets them whole later. */
  readonly openLines: FoundLine[] = [];
  /** Answers that go on with new requests. */
  readonly following: Answering[] = [];
  /** The time of each node's last line, or of the beginning of its search if that is later. */
  readonly lastTimes = new Map<Id, string>();
  private readonly dependencies: ClusterSearchDependencies;
  private readonly answering: Answering[] = [];
  private readonly warnings: string[] = [];

  constructor(dependencies: ClusterSearchDependencies) {
    this.dependencies = dependencies;
  }

  /** What the nodes that answer have said first. */
  get heads(): ReadonlyMap<Id, SearchHead> {
    return new Map(this.answering.map(({ node, head }) => [node.id, head]));
  }

  /** Resolves when each node has begun its answer, or is given up. The signal ends all answers. */
  async begin(nodes: readonly Node[], signal: AbortSignal): Promise<void> {
    await Promise.all(nodes.map((node) => this.ask(node, signal)));
  }

  async *records(): AsyncGenerator<LogRecord, void, undefined> {
    const sources = this.answering.map((one) => ({ from: '', open: () => this.linesOf(one) }));
    yield* this.takeWarnings();
    for await (const lines of mergeByTime(sources)) {
      yield* recordsOf(lines);
      yield* this.takeWarnings();
    }
    yield* this.takeWarnings();
  }

  private async ask(stored: Node, signal: AbortSignal): Promise<void> {
    const node = askedNode(stored);
    if (stored.description === undefined) {
      // It has never connected, so it has run no task.
      return;
    }
    if (stored.status.state === 'down' || isTooOld(stored)) {
      this.giveUp(node, isTooOld(stored) ? this.dependencies.whyTooOld : 'the node is down');
      return;
    }
    const over = new ChildAbort(signal);
    try {
      const answer = new NodeAnswer(
        this.dependencies.clock,
        node,
        this.dependencies.ask(node.id, over.signal),
      );
      const head = await answer.head();
      this.answering.push({ node, head, answer, over });
    } catch (error) {
      over.abort();
      this.giveUp(node, readableMessage(error));
    }
  }

  private async *linesOf(answering: Answering): AsyncGenerator<readonly FoundLine[], void, undefined> {
    const { node, head, answer, over } = answering;
    let lastTime = formatTime({ timestamp: Math.min(head.FollowAfter, LATEST_TIME), nanos: 0 });
    let warnings = 0;
    try {
      for (let record = await answer.record(); record !== undefined; record = await answer.record()) {
        if (record.isCaughtUp) {
          this.following.push(answering);
          return;
        }
        lastTime = record.lines.findLast(({ Time }) => Time > lastTime)?.Time ?? lastTime;
        if (record.warning !== '' && warnings < MAX_NODE_WARNINGS) {
          warnings += 1;
          this.warnings.push(nodeWarning(node, record.warning));
        }
        const open = record.lines
          .filter(({ IsOpen }) => IsOpen)
          .slice(0, MAX_OPEN_LINES - this.openLines.length);
        this.openLines.push(...open.map(({ Time, Task, Stream }) => ({ Time, Task, Stream, Text: '' })));
        yield record.lines.filter(({ IsOpen }) => !IsOpen);
      }
    } catch (error) {
      this.giveUp(node, `its answer ended early (${readableMessage(error)})`);
    } finally {
      this.lastTimes.set(node.id, lastTime);
      if (!this.following.includes(answering)) {
        over.abort();
      }
    }
  }

  private giveUp(node: AskedNode, reason: string): void {
    this.missing.set(node.id, node);
    this.warnings.push(`error from node ${node.name}: ${reason}; its log lines are missing`);
  }

  private takeWarnings(): readonly LogRecord[] {
    return this.warnings.splice(0).map((text) => ({ Warning: text }));
  }
}
