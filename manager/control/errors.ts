// The error codes of the control API. The messages are Docker's, because operators and scripts know them. Each kind maps to
// Docker's HTTP status.
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';

/** `bad-spec` (400): a field of the request has a wrong value. The message names the field. */
export function invalid(message: string, data: Readonly<Record<string, string>> = {}): SkeinError {
  return new SkeinError('invalid', 'bad-spec', message, { data });
}

/** `not-found` (404): no object of that id, name or id prefix. */
export function notFound(noun: string, ref: string): SkeinError {
  return new SkeinError('not-found', 'not-found', `${noun} ${ref} not found`, { data: { noun, ref } });
}

/** `ambiguous` (400): several objects match the reference. */
export function ambiguous(noun: string, ref: string, matches: number): SkeinError {
  return new SkeinError('invalid', 'ambiguous', `${noun} ${ref} is ambiguous (${matches} matches found)`, {
    data: { noun, ref, matches: String(matches) },
  });
}

/** `name-taken` (409). */
export function nameTaken(message: string): SkeinError {
  return new SkeinError('already-exists', 'name-taken', message);
}

/** `in-use` (400): the object cannot be removed while others refer to it. */
export function inUse(message: string): SkeinError {
  return new SkeinError('invalid', 'in-use', message);
}

/** `precondition` (400): the call needs another state of the cluster. */
export function precondition(message: string): SkeinError {
  return new SkeinError('invalid', 'precondition', message);
}

/** `second-server` (400): the service would be a second server on a database's files, or on an empty twin of them. */
export function secondServer(message: string): SkeinError {
  return new SkeinError('invalid', 'second-server', message);
}

/** `quorum-loss` (400): the call would leave the managers without a majority. */
export function quorumLoss(message: string): SkeinError {
  return new SkeinError('invalid', 'quorum-loss', message);
}

/** `not-permitted` (403): Docker always forbids it. */
export function notPermitted(message: string): SkeinError {
  return new SkeinError('denied', 'not-permitted', message);
}

/** `not-supported` (501): Swarm refuses it too (renames, changes of mode), or it is not built. */
export function notSupported(message: string): SkeinError {
  return new SkeinError('not-implemented', 'not-supported', message);
}

/** `out-of-sequence` (409): the object has changed since the caller read it. */
export function outOfSequence(noun: string, id: Id): SkeinError {
  return new SkeinError('conflict', 'out-of-sequence', 'update out of sequence', { data: { noun, id } });
}

/** `stack-changed` (409): another command has changed the stack since the plan was made, or still does. Plan again. */
export function stackChanged(stack: string): SkeinError {
  return new SkeinError('conflict', 'stack-changed', `another command changes stack ${stack}: try again`);
}

/** Makes a change that checks before it writes. @returns the reason if it is refused for good */
export function refusalOf(change: () => void): SkeinError | undefined {
  try {
    change();
    return undefined;
  } catch (error) {
    if (error instanceof SkeinError && !error.retryable) {
      return error;
    }
    throw error;
  }
}

/** Like `refusalOf`. @returns true if the change was made */
export function unlessRefused(change: () => void): boolean {
  return refusalOf(change) === undefined;
}

/** `list-too-long`: the caller asks for the list in slices instead. */
export function listTooLong(most: number): SkeinError {
  return new SkeinError(
    'exhausted',
    'list-too-long',
    `the list has more than ${most} entries, or large ones`,
  );
}

/** `deadline` (504): no majority answered in time. A change may still be committed later. */
export function deadlineExceeded(waitedMs: number): SkeinError {
  return new SkeinError(
    'timeout',
    'deadline',
    `the managers did not agree within ${waitedMs / 1000} s: is a majority of them online? A change may still take effect`,
  );
}

/** `events-lost` (503): this manager missed events. The client must list the objects and watch again. */
export function eventsLost(): SkeinError {
  return new SkeinError(
    'unavailable',
    'events-lost',
    'the state was replaced by a snapshot and events were missed: watch again',
  );
}
