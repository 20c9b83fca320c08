// Repeats an update that was refused because its object has changed since it was read. The managers also write services,
// nodes and the swarm, for example their status.
import { type Client, hasCode } from './client.ts';
import type { Service } from './types.ts';

/** The managers write a service a few times in a row at most. */
const MAX_TRIES = 10;

function isOutOfSequence(error: unknown): boolean {
  return hasCode(error, 'out-of-sequence', (text) => text.includes('out of sequence'));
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

export function atNewestVersion<T>(
  api: Client,
  service: Service,
  call: (version: number) => Promise<T>,
): Promise<T> {
  let isFirst = true;
  return untilInSequence(async () => {
    const { Version } = isFirst ? service : await api.get<Service>(`/services/${service.ID}`);
    isFirst = false;
    return call(Version.Index);
  });
}
