// The error codes of the transport. Errors of the services pass unchanged.
import { SkeinError } from '../errors.ts';

/** `unreachable` (unavailable): nothing answers at the address. */
export function unreachable(address: string, reason: string, cause?: unknown): SkeinError {
  return new SkeinError(
    'unavailable',
    'unreachable',
    `cannot reach ${address}: ${reason}. Check the address, that the daemon there runs, and that no firewall is between`,
    { data: { address }, cause },
  );
}

/** `connection-lost` (unavailable): the connection broke during the call; the call may have been carried out. */
export function connectionLost(address: string, reason: string, cause?: unknown): SkeinError {
  return new SkeinError('unavailable', 'connection-lost', `lost the connection to ${address}: ${reason}`, {
    data: { address },
    cause,
  });
}

/** `deadline-exceeded` (timeout): the call may have been carried out. */
export function deadlineExceeded(address: string): SkeinError {
  return new SkeinError('timeout', 'deadline-exceeded', `no answer from ${address} in time`, {
    data: { address },
  });
}

/** `cancelled` (unavailable): the caller gave up or went away. */
export function cancelled(): SkeinError {
  return new SkeinError('unavailable', 'cancelled', 'the call was cancelled by its caller', {
    retryable: false,
  });
}

/** `caller-not-allowed` (denied): the method is not for this kind of caller. */
export function callerNotAllowed(path: string, caller: string): SkeinError {
  return new SkeinError('denied', 'caller-not-allowed', `${path} may not be called by a ${caller}`, {
    data: { caller },
  });
}

/** `forward-untrusted` (denied): only a manager may speak for another caller. */
export function forwardUntrusted(): SkeinError {
  return new SkeinError('denied', 'forward-untrusted', 'only a manager may pass on the call of another');
}

/** `message-too-large` (exhausted): the text says which limit it is above. */
export function messageTooLarge(problem: string): SkeinError {
  return new SkeinError('exhausted', 'message-too-large', problem);
}

/** `reading-too-much` (exhausted): the unfinished calls of this caller use all the memory that they may. */
export function readingTooMuch(): SkeinError {
  return new SkeinError(
    'exhausted',
    'reading-too-much',
    'too many bytes in unfinished calls of this caller: let some be answered first',
  );
}

/**
 * `compression-refused` (not-implemented): skein never compresses, and a small compressed message could fill the
 * memory.
 */
export function compressionRefused(): SkeinError {
  return new SkeinError('not-implemented', 'compression-refused', 'compressed messages are not taken');
}

/** `too-many-messages` (invalid): the call takes exactly one message. */
export function tooManyMessages(): SkeinError {
  return new SkeinError('invalid', 'too-many-messages', 'the request has more than its one message');
}

/** `too-many-calls` (exhausted): one worker has more calls open than any needs. */
export function tooManyCalls(limit: number): SkeinError {
  return new SkeinError('exhausted', 'too-many-calls', `more than ${limit} calls of this node are open`, {
    retryable: true,
  });
}

/** What an operator does about managers that cannot decide. */
export const MAJORITY_HINT =
  'make sure that more than half of the managers are online. If they are lost for good, run ' +
  '`skein swarm init --force-new-cluster` on one that is left';

/** `no-leader` (unavailable): the managers have no leader at the moment. */
export function noLeader(): SkeinError {
  return new SkeinError(
    'unavailable',
    'no-leader',
    `the managers have no leader: an election is going on, or too few managers are online. Try again, and ${MAJORITY_HINT}`,
  );
}

/** `leader-moved` (unavailable): a forwarded call found no leader there. Nothing was done. */
export function leaderMoved(leaderAddress: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'leader-moved',
    'the managers changed their leader while this call was on its way: try again',
    { data: leaderAddress === '' ? {} : { leaderAddress } },
  );
}
