// Clients take a 404 for a new container as a missing image, and pull it. So a missing volume or driver gets another status.
import { SkeinError } from '../../../shared/errors.ts';

export function refuseMissingVolume(error: unknown): never {
  throw error instanceof SkeinError && ['volume-driver-missing', 'volume-not-found'].includes(error.code)
    ? new SkeinError('invalid', error.code, error.message)
    : error;
}
