// What a leader knows about one follower's log, and how it may send to that follower. `probe` sends one message at a time,
// until the leader knows where the logs match. `replicate` sends ahead of the answers, within a window. `snapshot` sends
// nothing.
import { Inflights } from './inflights.ts';
import type { CoreOptions } from './types.ts';

export type ProgressState = 'probe' | 'replicate' | 'snapshot';

export class Progress {
  state: ProgressState = 'probe';
  /** Up to here, the follower's log equals the leader's and is on the follower's disk. */
  match = 0;
  /** The next entry to send. */
  next: number;
  /** In state `snapshot`: the index of the snapshot on its way. */
  pendingSnapshot = 0;
  /**
   * In state `probe`: one message is out, so wait for its answer or for the next heartbeat response. In state
   * `replicate`: the window is full.
   */
  paused = false;
  /** True when the follower was heard from since the last quorum check. */
  active = false;
  /** The newest read that its heartbeat responses confirm. */
  readSequence = 0;
  /** The highest commit index that was sent to the follower. */
  sentCommit = 0;
  readonly inflights: Inflights;

  constructor(next: number, options: CoreOptions) {
    this.next = next;
    this.inflights = new Inflights(options.maxInflightMessages, options.maxInflightBytes);
  }

  mayNotSend(): boolean {
    switch (this.state) {
      case 'probe':
        return this.paused;
      case 'replicate':
        return this.paused || this.inflights.full();
      case 'snapshot':
        return true;
    }
  }

  becomeProbe(): void {
    if (this.state === 'snapshot') {
      const pending = this.pendingSnapshot;
      this.enter('probe');
      this.next = Math.max(this.match + 1, pending + 1);
    } else {
      this.enter('probe');
      this.next = this.match + 1;
    }
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
  }

  becomeReplicate(): void {
    this.enter('replicate');
    this.next = this.match + 1;
  }

  becomeSnapshot(index: number): void {
    this.enter('snapshot');
    this.pendingSnapshot = index;
    this.next = index + 1;
  }

  /** Entries up to `lastIndex` were sent. */
  sent(count: number, lastIndex: number, bytes: number): void {
    if (count > 0 && this.state === 'replicate') {
      this.next = lastIndex + 1;
      this.inflights.add(lastIndex, bytes);
      this.paused = this.inflights.full();
    } else if (this.state === 'probe') {
      this.paused = true;
    }
  }

  /** The follower acknowledged `index`. Returns false when that is no news. */
  acknowledge(index: number): boolean {
    this.next = Math.max(this.next, index + 1);
    if (index <= this.match) {
      return false;
    }
    this.match = index;
    this.paused = false;
    return true;
  }

  /** The follower refused an append after `prevIndex`. Returns false for a late answer to an older message. */
  reject(prevIndex: number, hintIndex: number): boolean {
    if (this.state === 'replicate') {
      if (prevIndex <= this.match) {
        return false;
      }
      this.next = this.match + 1;
      this.sentCommit = Math.min(this.sentCommit, this.match);
      return true;
    }
    if (this.next - 1 !== prevIndex) {
      return false;
    }
    this.next = Math.max(Math.min(prevIndex, hintIndex + 1), this.match + 1);
    this.sentCommit = Math.min(this.sentCommit, this.next - 1);
    this.paused = false;
    return true;
  }

  private enter(state: ProgressState): void {
    this.state = state;
    this.paused = false;
    this.pendingSnapshot = 0;
    this.inflights.reset();
  }
}
