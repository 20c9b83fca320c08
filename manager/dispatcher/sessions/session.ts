// One agent's session at the leader: what waits to be sent, what the node has applied, and how much it may send. It never
// writes to the store.
import type { Clock } from '../../../shared/clock.ts';
import type { ClaimRefusal } from '../../../shared/model/networks/address_claim.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { same } from '../../../shared/model/same.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import type { AgentMessage, DispatcherMessage, HeldView } from '../../../shared/protocol/dispatcher.ts';
import { AsyncQueue } from '../../../shared/async/queue.ts';
import type { Slice } from '../../../shared/async/slices.ts';
import { chunks } from '../assignments/chunks.ts';
import { sessionFlooded } from '../errors.ts';
import { isOtherPeriod, unansweredBeats } from '../liveness/heartbeat.ts';
import { Marks, NodeAssignments, type NodeSources } from '../assignments/node_assignments.ts';

/** Messages that may wait for a slow agent. With more, the session fails, and the next one begins with a full set. */
const MAX_QUEUED_MESSAGES = 512;
/** With this many waiting messages, changes are collected instead of queued, so the agent gets only the newest. */
const BACKLOG_MESSAGES = 16;
/** Changes are also collected while this many bytes wait. One later revision of a view is smaller than several. */
const BACKLOG_BYTES = 256 * 1024;
/** Messages that an agent may send at once, after a restart. */
const MESSAGE_BURST = 1_000;
const MESSAGES_PER_SECOND = 200;
/** What it takes to encode, encrypt and write a message after it was queued. */
const MS_PER_MESSAGE = 0.1;
const BYTES_PER_MS = 200_000;

/** What the agent's release understands, and what it need not be sent again. */
export interface AgentAbilities {
  readonly takesRevisions: boolean;
  readonly takesChannels?: boolean;
  readonly takesRareAnswers?: boolean;
  readonly heldViews?: readonly HeldView[];
}

export class Session {
  /** The IP address from which the session comes. */
  peerAddress = '';
  /** Tells a host from its clone. See twins.ts. */
  host = '';
  readonly id: Id;
  readonly nodeId: Id;
  /** The agent follows revisions of views. */
  readonly takesRevisions: boolean;
  /** The agent joins channels that it is told of. */
  readonly takesChannels: boolean;
  readonly queue = new AsyncQueue<DispatcherMessage>(MAX_QUEUED_MESSAGES);
  readonly marks = new Marks();
  /** Versions of views that the node's kernel matches. */
  readonly applied = new Map<Id, number>();
  /** Of the ACME challenges that the node's proxy answers. Not stored, because each order would write every node twice. */
  tokens: readonly string[] = [];
  /** True once the node is ready in the store. Before, only `registered` is sent. */
  isReady = false;
  /** The node has left the cluster, or its machine stops. */
  hasLeft = false;
  /** When the last message of the node arrived, monotonic ms. */
  heardAt: number;
  /** The heartbeat period that the node was told last, ms. */
  periodMs = 0;
  /** The number of the last message with assignments. */
  sequence = 0;
  /** Only for the first full set. An agent that asks for another one gets whole views. */
  heldViews: readonly HeldView[];
  private readonly clock: Clock;
  private readonly takesRareAnswers: boolean;
  /** So many of the next heartbeats get no answer. */
  private unanswered = 0;
  private set: NodeAssignments;
  private wantsFull = true;
  private told: DispatcherMessage | undefined;
  /** Estimated bytes of the assignments since the queue was last found empty. */
  private queuedBytes = 0;
  private budget = MESSAGE_BURST;
  private budgetAt: number;

  constructor(
    { clock }: { readonly clock: Clock },
    options: AgentAbilities & { readonly id: Id; readonly nodeId: Id },
  ) {
    this.id = options.id;
    this.nodeId = options.nodeId;
    this.takesRevisions = options.takesRevisions;
    this.takesChannels = options.takesChannels === true;
    this.takesRareAnswers = options.takesRareAnswers === true;
    this.heldViews = options.heldViews ?? [];
    this.clock = clock;
    this.set = new NodeAssignments(this.nodeId);
    this.budgetAt = clock.monotonic();
    this.heardAt = this.budgetAt;
  }

  /** Counts a message; throws `session-flooded` when there were too many. */
  spend(): void {
    const now = this.clock.monotonic();
    const earned = ((now - this.budgetAt) * MESSAGES_PER_SECOND) / 1_000;
    this.budget = Math.min(MESSAGE_BURST, this.budget + earned) - 1;
    this.budgetAt = now;
    if (this.budget < 0) {
      throw sessionFlooded(`more than ${MESSAGES_PER_SECOND} messages a second`);
    }
  }

  /**
   * Answers a heartbeat if that is due. A busy agent sends no heartbeats, so any message is answered when the period changed.
   * @param nodes of the cluster
   */
  answer({ kind }: AgentMessage, heartbeatPeriodMs: number, nodes: number): void {
    if ((kind === 'heartbeat' && this.unanswered === 0) || isOtherPeriod(this.periodMs, heartbeatPeriodMs)) {
      this.periodMs = heartbeatPeriodMs;
      this.unanswered = this.takesRareAnswers ? unansweredBeats(nodes) : 0;
      this.queue.push({ kind: 'heartbeat', heartbeatPeriodMs, unanswered: this.unanswered });
    } else if (kind === 'heartbeat') {
      this.unanswered -= 1;
    }
  }

  /** Estimated bytes of the assignments that the connection may not have taken yet. */
  get unsentBytes(): number {
    return this.queue.isAwaited ? 0 : this.queuedBytes;
  }

  /** True while the agent reads too slowly to get more assignments. */
  get hasBacklog(): boolean {
    const { size } = this.queue;
    return size >= BACKLOG_MESSAGES || (size > 0 && this.queuedBytes >= BACKLOG_BYTES);
  }

  sentView(networkId: Id): NetworkView | undefined {
    return this.set.sentView(networkId);
  }

  /** See `NodeAssignments.absorb`. */
  absorb(previous: Task, task: Task): boolean {
    return this.set.absorb(previous, task);
  }

  /** The next flush sends everything. */
  resync(): void {
    this.wantsFull = true;
  }

  get needsFull(): boolean {
    return this.wantsFull;
  }

  /** Sends the message if it differs from the last one. */
  tell(message: DispatcherMessage, slice: Slice): void {
    if (!same(message, this.told)) {
      this.told = message;
      this.push(message, slice);
    }
  }

  /** For a message that many sessions may get in one turn. */
  push(message: DispatcherMessage, slice: Slice): void {
    this.queue.push(message);
    slice.charge(MS_PER_MESSAGE);
  }

  /** Tells of claims that cannot be served. */
  refuse(refusals: readonly ClaimRefusal[]): void {
    if (refusals.length > 0) {
      this.queue.push({ kind: 'claims-refused', refusals });
    }
  }

  /**
   * Sends the marked changes, or a full set if one is due. False when the agent is slow, and then the marks stay.
   * @param all marks everything that the node may have, for a full set
   * @param slice is charged with the work that the messages cause later
   */
  flush(sources: NodeSources, all: () => Marks, slice: Slice): boolean {
    if (this.queue.size === 0) {
      this.queuedBytes = 0;
    }
    if (this.hasBacklog) {
      return false;
    }
    const isFull = this.wantsFull;
    if (isFull) {
      this.wantsFull = false;
      this.set = new NodeAssignments(this.nodeId);
      this.set.assume(this.heldViews, sources);
      this.heldViews = [];
      this.send('full', this.set.changes(all(), sources), slice);
    } else if (!this.marks.isEmpty) {
      const changes = this.set.changes(this.marks, sources);
      if (changes.length > 0) {
        this.send('increment', changes, slice);
      }
    }
    this.forgetLeftNetworks(isFull ? this.applied.keys() : this.marks.views);
    this.marks.clear();
    return true;
  }

  private forgetLeftNetworks(networkIds: Iterable<Id>): void {
    for (const networkId of networkIds) {
      if (this.sentView(networkId) === undefined) {
        this.applied.delete(networkId);
      }
    }
  }

  private send(mode: 'full' | 'increment', changes: Parameters<typeof chunks>[0], slice: Slice): void {
    let kind = mode;
    const { parts, bytes } = chunks(changes, mode);
    this.queuedBytes += bytes;
    slice.charge(bytes / BYTES_PER_MS);
    for (const [index, part] of parts.entries()) {
      const base = kind === 'full' ? 0 : this.sequence;
      const more = mode === 'full' && index < parts.length - 1;
      this.sequence += 1;
      this.push(
        { kind: 'assignments', mode: kind, base, sequence: this.sequence, changes: part, more },
        slice,
      );
      kind = 'increment';
    }
  }
}
