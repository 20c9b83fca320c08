// The error codes of the history.
import { SkeinError } from '../../../shared/errors.ts';

/** `no-room-for-history`: the history leaves the end of the disk to Raft. */
export function noRoomForHistory(directory: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'no-room-for-history',
    `the disk of ${directory} is nearly full: make room there`,
  );
}

/** `bad-history-query`: the parameters of a range contradict each other. */
export function badHistoryQuery(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-history-query', message);
}

/** `no-history`: the cluster has no such service or node, and the range has nothing of one. */
export function noHistory(noun: 'service' | 'node', name: string): SkeinError {
  return new SkeinError(
    'not-found',
    'no-history',
    `${noun} ${name} not found, and this range has no history of it: see \`skein ${noun} ls\``,
  );
}
