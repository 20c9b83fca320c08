// Hands an attempt at a backup or a restore to the daemon of this host, through a channel.
import type { Duplex } from 'node:stream';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { AttemptId } from '../../../shared/protocol/backup.ts';
import { type BackupMethods, backupSteps } from '../../../shared/wire/methods/backup_steps.ts';
import { postToNode } from '../../channels/node_calls.ts';

/** @returns why the work has failed for good, or nothing */
export async function workAtDaemon(
  channel: Duplex,
  attempt: AttemptId,
  signal: AbortSignal,
): Promise<string> {
  try {
    const order: BackupMethods['work']['request'] = attempt;
    return backupSteps.readAnswer(
      'work',
      await postToNode(channel, '/skein/backups/node/work', order, signal),
    ).failure;
  } catch (error) {
    throw new SkeinError('unavailable', 'backup-interrupted', `the leader's daemon: ${errorMessage(error)}`);
  }
}
