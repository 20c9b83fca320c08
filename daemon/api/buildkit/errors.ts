// Errors of BuildKit's protocol.
import { SkeinError } from '../../../shared/errors.ts';

/** A call in the client's session has failed, or the client has broken the protocol. */
export function clientFailed(problem: string): SkeinError {
  return new SkeinError('invalid', 'build-client-failed', `the client of the build failed: ${problem}`);
}

/** The client has cancelled the build, or gone away. */
export function buildCancelled(): SkeinError {
  return new SkeinError('unavailable', 'build-cancelled', 'the build was cancelled');
}
