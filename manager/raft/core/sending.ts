// Messages of a leader: entries for its own log, appends and heartbeats for the others. Progress says what each
// follower may get now. Other files decide when to send.
import type { Progress } from './progress.ts';
import { sendSnapshot } from './snapshot.ts';
import type { RaftState } from './state.ts';
import { entryBytes, type ConfigChange, type RaftId } from './types.ts';

export type NewEntry =
  | { readonly kind: 'noop' }
  | { readonly kind: 'data'; readonly data: Uint8Array }
  | { readonly kind: 'config'; readonly change: ConfigChange };

/** Adds an entry of the leader's term to its log. Returns the size of the entry in bytes. */
export function appendOwn(state: RaftState, entry: NewEntry): number {
  const placed = { term: state.term, index: state.log.lastIndex + 1, ...entry };
  state.log.append(placed);
  return entryBytes(placed);
}

export function broadcastAppend(state: RaftState): void {
  for (const id of state.progress.keys()) {
    if (id !== state.id) {
      sendAppends(state, id);
    }
  }
}

/**
 * Sends a follower all entries that fit its window. The follower learns of a commit from the next append or
 * heartbeat. A message for every commit, with its answer, would double the number of messages. Only changes of
 * membership are reported at once, because a removed member gets no later message.
 */
export function sendAppends(state: RaftState, to: RaftId): void {
  const progress = state.progress.get(to);
  while (progress !== undefined && sendOneAppend(state, to, progress, false)) {
    // Each append fills the window further, so this ends.
  }
}

/**
 * @param evenEmpty send an append without entries too, to learn where the logs match
 * @returns whether more may follow
 */
export function sendOneAppend(state: RaftState, to: RaftId, progress: Progress, evenEmpty: boolean): boolean {
  const { log, options } = state;
  if (progress.mayNotSend()) {
    return false;
  }
  const prevIndex = progress.next - 1;
  const prevTerm = prevIndex === 0 ? 0 : log.termAt(prevIndex);
  if (prevTerm === undefined || progress.next < log.firstIndex) {
    sendSnapshot(state, to, progress);
    return false;
  }
  const entries = log.slice(progress.next, log.lastIndex, options.maxMessageBytes);
  const commitNews = progress.sentCommit < Math.min(state.urgentCommit, prevIndex);
  if (entries.length === 0 && !evenEmpty && !commitNews && progress.state !== 'probe') {
    return false;
  }
  const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
  state.send(to, { kind: 'append', prevIndex, prevTerm, commit: log.committed, entries });
  progress.sentCommit = Math.min(log.committed, prevIndex + entries.length);
  progress.sent(entries.length, prevIndex + entries.length, bytes);
  return entries.length > 0;
}

export function broadcastHeartbeat(state: RaftState): void {
  for (const [id, progress] of state.progress) {
    if (id !== state.id) {
      // Never beyond the entries that the follower is known to have.
      const commit = Math.min(progress.match, state.log.committed);
      state.send(id, { kind: 'heartbeat', commit, readSequence: state.readSequence });
    }
  }
}

/**
 * The window is full, so no entries may be sent. An empty append after the last sent entry makes the follower
 * answer. If the log no longer has that entry, the leader gives the window up and starts again from what was confirmed.
 */
export function askForPosition(state: RaftState, to: RaftId, progress: Progress): void {
  const prevIndex = progress.next - 1;
  const prevTerm = prevIndex === 0 ? 0 : state.log.termAt(prevIndex);
  if (prevTerm === undefined) {
    progress.becomeProbe();
    sendOneAppend(state, to, progress, true);
  } else {
    state.send(to, { kind: 'append', prevIndex, prevTerm, commit: state.log.committed, entries: [] });
  }
}
