// Repeats an update that was refused because its object has changed since it was read. The managers also write services,
// for example their status.
import { ApiError } from './client.ts';

/** The managers write a service a few times in a row at most. */
const MAX_TRIES = 10;

export function isOutOfSequence(error: unknown): boolean {
  return error instanceof ApiError && error.message.includes('out of sequence');
}

/** @param change reads the object and writes it back. Not for a rollback, because the other change may have been one too */
export async function untilInSequence<T>(change: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await change();
    } catch (error) {
      if (!isOutOfSequence(error) || tries === MAX_TRIES) {
        throw error;
      }
    }
  }
}
