// A commit needs only a majority. While writes follow each other closely, the followers beyond it get their entries a
// moment later, joined into one message. That saves them and the leader most of their work. To the core this is a slower
// network, so safety does not depend on it.
import type { Clock, Timer } from '../../shared/clock.ts';
import { entryBytes, type Member, type Message, type MessageOf, type RaftId } from './core/types.ts';

/** A larger message gains nothing from waiting. */
const MAX_HELD_BYTES = 256 * 1024;
/** Well below the core's window of 256 messages. */
const MAX_HELD_ENTRIES = 64;

type Append = MessageOf<'append'>;

/**
 * The voters that the leader does not need for a majority: those that have confirmed least. A needed follower that
 * becomes slow falls behind the spare ones, and so they change places.
 */
export function spareVoters(
  members: readonly Member[],
  leader: RaftId,
  progress: ReadonlyMap<RaftId, { readonly match: number }>,
): readonly RaftId[] {
  const voters = members.filter(({ learner }) => !learner).map(({ raftId }) => raftId);
  const match = (raftId: RaftId) => progress.get(raftId)?.match ?? 0;
  return voters
    .filter((raftId) => raftId !== leader)
    .sort((one, other) => match(other) - match(one))
    .slice(Math.floor(voters.length / 2));
}

export interface SpareAppendsDependencies {
  readonly clock: Clock;
  readonly spare: (leader: RaftId) => readonly RaftId[];
  readonly send: (messages: readonly Message[]) => void;
}

export class SpareAppends {
  private readonly dependencies: SpareAppendsDependencies;
  private readonly holdMs: number;
  private readonly held = new Map<RaftId, Append>();
  /** Runs while writes follow each other closely. A single write goes to all followers at once. */
  private timer: Timer | undefined;

  constructor(dependencies: SpareAppendsDependencies, options: { readonly holdMs: number }) {
    this.dependencies = dependencies;
    this.holdMs = options.holdMs;
  }

  /** Each member gets its messages in this order. */
  send(messages: readonly Message[]): void {
    const write = this.holdMs > 0 ? messages.find(isWrite) : undefined;
    const spare = write === undefined || this.timer === undefined ? [] : this.dependencies.spare(write.from);
    const due: Message[] = [];
    for (const message of messages) {
      const before = this.held.get(message.to);
      this.held.delete(message.to);
      const both = before && joined(before, message);
      if (before !== undefined && both === undefined) {
        due.push(before);
      }
      const next = both ?? message;
      if (spare.includes(next.to) && isWrite(next) && isSmall(next)) {
        this.held.set(next.to, next);
      } else {
        due.push(next);
      }
    }
    this.dependencies.send(due);
    if (write !== undefined && this.timer === undefined) {
      this.releaseLater();
    }
  }

  /** Drops what is held, as a closed connection would. */
  stop(): void {
    this.timer?.cancel();
    this.held.clear();
  }

  private releaseLater(): void {
    this.timer = this.dependencies.clock.after(this.holdMs, () => {
      const due = [...this.held.values()];
      this.held.clear();
      this.timer = undefined;
      if (due.length > 0) {
        this.dependencies.send(due);
        this.releaseLater();
      }
    });
  }
}

/** Elections and changes of members never wait. */
function isWrite(message: Message): message is Append {
  return (
    message.kind === 'append' &&
    message.entries.length > 0 &&
    message.entries.every(({ kind }) => kind === 'data')
  );
}

function isSmall({ entries }: Append): boolean {
  const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
  return entries.length < MAX_HELD_ENTRIES && bytes < MAX_HELD_BYTES;
}

/** One append for both; undefined when the second does not continue the first. */
function joined(first: Append, second: Message): Append | undefined {
  return isWrite(second) &&
    second.term === first.term &&
    second.prevIndex === first.prevIndex + first.entries.length
    ? { ...first, commit: second.commit, entries: [...first.entries, ...second.entries] }
    : undefined;
}
