// What skeind does with an error that nobody has caught.
import type { Logger } from '../shared/log.ts';

/** Each ends the process with a line in the log, except a forgotten file. */
export function watchUnhandledErrors(log: Pick<Logger, 'error'>): void {
  const onError = (reason: unknown): void => {
    const error = reason instanceof Error ? (reason.stack ?? reason.message) : String(reason);
    if (isForgottenFile(reason)) {
      log.error({ error }, 'a file was left open');
      return;
    }
    log.error({ error }, 'stopping after an unhandled error');
    process.exit(1);
  };
  process.on('unhandledRejection', onError).on('uncaughtException', onError);
}

/** The garbage collector has found an open file, and closed it. No work was interrupted. */
function isForgottenFile(reason: unknown): boolean {
  return (
    reason instanceof Error &&
    'code' in reason &&
    reason.code === 'ERR_INVALID_STATE' &&
    reason.message.includes('FileHandle object was closed during garbage collection')
  );
}
