// One reader's subscription: which nodes it waits for, what each has sent, and when it ends. The broker owns the
// connections and calls this class.
import { ChildAbort } from '../../../shared/async/child_abort.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { LogMessage, LogOptions, LogSelector, LogSubscription } from '../../../shared/protocol/logs.ts';
import { LogChannel } from './channel.ts';

/** How long a node may be disconnected, or leave an announcement unanswered, ms. */
const NODE_WAIT_MS = 5_000;
/** So many nodes are asked without a pause. */
const ASKED_AT_FIRST = 64;
/** Further nodes are asked in groups. A node's answer costs the leader a millisecond. */
const ASKED_AT_ONCE = 8;
const ASK_GAP_MS = 5;

/** The newest timestamp, and how many lines had it. One write of a container gives many lines the same time. */
interface Position {
  readonly timestamp: number;
  readonly nanos: number;
  readonly lines: number;
}

interface Source {
  /** One selected task of the node. A line about a failure carries its id. */
  readonly task: Task;
  state: 'waiting' | 'sending' | 'done';
  timer: Timer | undefined;
  /** The node's present call. Aborted when the call ends or a newer one replaces it. */
  sender: ChildAbort | undefined;
  /** By task. */
  readonly newest: Map<Id, Position>;
  /** Lines up to here arrived before the connection broke. The node sends them again. */
  readonly seen: Map<Id, Position>;
}

export class Subscription {
  readonly id: Id;
  readonly selector: LogSelector;
  readonly channel = new LogChannel();
  private readonly clock: Clock;
  private readonly options: LogOptions;
  /** The node's name for messages. */
  private readonly nameOf: (nodeId: Id) => string;
  private readonly sources = new Map<Id, Source>();
  /** The asked nodes that have not finished. */
  private readonly unfinished = new Set<Id>();
  private areAllAsked = false;

  constructor(
    dependencies: { readonly clock: Clock; readonly nameOf: (nodeId: Id) => string },
    request: { readonly id: Id; readonly selector: LogSelector; readonly options: LogOptions },
  ) {
    this.clock = dependencies.clock;
    this.nameOf = dependencies.nameOf;
    this.id = request.id;
    this.selector = request.selector;
    this.options = request.options;
  }

  get follows(): boolean {
    return this.options.follow;
  }

  get nodeIds(): readonly Id[] {
    return [...this.sources.keys()];
  }

  /** True while lines of this node are expected. */
  wants(nodeId: Id): boolean {
    const source = this.sources.get(nodeId);
    return source !== undefined && (source.state !== 'done' || this.follows);
  }

  has(nodeId: Id): boolean {
    return this.sources.has(nodeId);
  }

  /**
   * Asks the nodes in turn, and no faster than the reader takes their lines. Thousands of answers at once would stop the
   * leader, and would all wait in its memory.
   * @param nodes each with one selected task
   */
  async askAll(nodes: ReadonlyMap<Id, Task>, ask: (nodeId: Id) => void): Promise<void> {
    let left = ASKED_AT_FIRST;
    for (const [nodeId, task] of nodes) {
      if (left === 0) {
        await this.clock.sleep(ASK_GAP_MS);
        left = this.channel.isFull ? 1 : ASKED_AT_ONCE;
        if (!(await this.channel.turn())) {
          return;
        }
      }
      left -= 1;
      if (!this.has(nodeId)) {
        this.expect(nodeId, task);
        ask(nodeId);
      }
    }
    this.areAllAsked = true;
    this.endIfComplete();
  }

  /** Expects lines from a node with selected tasks. It has `NODE_WAIT_MS` to begin. */
  expect(nodeId: Id, task: Task): void {
    const source: Source = {
      task,
      state: 'waiting',
      timer: undefined,
      sender: undefined,
      newest: new Map(),
      seen: new Map(),
    };
    this.sources.set(nodeId, source);
    this.unfinished.add(nodeId);
    this.wait(nodeId, source);
  }

  /** The request for the node. After a broken connection it asks only for later lines. */
  announcement(nodeId: Id): LogSubscription {
    const source = this.sources.get(nodeId);
    const { id, selector, options } = this;
    if (source === undefined || source.newest.size === 0) {
      return { action: 'open', id, selector, options };
    }
    for (const [taskId, position] of source.newest) {
      source.seen.set(taskId, position);
    }
    const since = Math.min(...[...source.newest.values()].map(({ timestamp }) => timestamp));
    return { action: 'open', id, selector, options: { ...options, tail: -1, since } };
  }

  /** The node sends through this call from now on, and an earlier one ends. The signal aborts when this call ends. */
  begin(nodeId: Id, call: AbortSignal): AbortSignal {
    const sender = new ChildAbort(call);
    const source = this.sources.get(nodeId);
    if (source !== undefined) {
      source.timer?.cancel();
      source.state = 'sending';
      source.sender?.abort();
      source.sender = sender;
    }
    return sender.signal;
  }

  /** Forwards the node's lines when there is room. Resolves with false when the reader or the sender is gone. */
  async take(nodeId: Id, messages: readonly LogMessage[], sender: AbortSignal): Promise<boolean> {
    const source = this.sources.get(nodeId);
    return source !== undefined && (await this.channel.send(sender, () => takeNews(source, messages)));
  }

  /** The node's call ended. If the reader follows, the node may come back. Otherwise its remaining lines are missing. */
  interrupt(nodeId: Id, sender: AbortSignal): void {
    const source = this.sources.get(nodeId);
    if (source?.sender?.signal !== sender) {
      return;
    }
    source.sender.release();
    if (source.state === 'done') {
      return;
    }
    if (this.follows || source.state === 'waiting') {
      source.state = 'waiting';
      this.wait(nodeId, source);
    } else {
      this.finish(nodeId, 'the connection broke before all was sent');
    }
  }

  /** @param error why lines are missing; empty when all were sent */
  finish(nodeId: Id, error: string): void {
    const source = this.sources.get(nodeId);
    if (source === undefined || source.state === 'done') {
      return;
    }
    source.timer?.cancel();
    source.state = 'done';
    this.unfinished.delete(nodeId);
    if (error !== '') {
      this.channel.push([this.complaint(nodeId, source.task, error)]);
    }
    this.endIfComplete();
  }

  /** Ends the reading when all nodes are done. */
  private endIfComplete(): void {
    if (!this.follows && this.areAllAsked && this.unfinished.size === 0) {
      this.channel.close();
    }
  }

  /** The reader is gone. */
  drop(): void {
    for (const source of this.sources.values()) {
      source.timer?.cancel();
    }
    this.sources.clear();
    this.channel.close();
  }

  private wait(nodeId: Id, source: Source): void {
    source.timer?.cancel();
    source.timer = this.clock.after(NODE_WAIT_MS, () => this.finish(nodeId, 'the node is not connected'));
  }

  private complaint(nodeId: Id, task: Task, error: string): LogMessage {
    const text = `error from node ${this.nameOf(nodeId)}: ${error}; its log lines are missing\n`;
    return {
      nodeId,
      serviceId: task.serviceId,
      taskId: task.id,
      timestamp: this.clock.now(),
      nanos: 0,
      stream: 'stderr',
      data: Buffer.from(text),
      isWarning: true,
    };
  }
}

/** Returns the lines that the reader has not got yet, and notes how far each task has come. */
function takeNews(source: Source, messages: readonly LogMessage[]): readonly LogMessage[] {
  const news = messages.filter((message) => isNew(message, source.seen));
  for (const message of news) {
    const newest = source.newest.get(message.taskId);
    const order = newest === undefined ? 1 : compare(message, newest);
    if (order >= 0) {
      const { taskId, timestamp, nanos } = message;
      source.newest.set(taskId, { timestamp, nanos, lines: order === 0 ? (newest?.lines ?? 0) + 1 : 1 });
    }
  }
  return news;
}

/** False for a line that arrived before the connection broke. Lines with the same timestamp are counted. */
function isNew(message: LogMessage, seen: Map<Id, Position>): boolean {
  const position = seen.get(message.taskId);
  const order = position === undefined ? 1 : compare(message, position);
  if (position === undefined || order !== 0) {
    return order > 0;
  }
  seen.set(message.taskId, { ...position, lines: position.lines - 1 });
  return position.lines <= 0;
}

function compare(a: Pick<Position, 'timestamp' | 'nanos'>, b: Position): number {
  return a.timestamp - b.timestamp || a.nanos - b.nanos;
}
