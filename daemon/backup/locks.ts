// Gets past the locks that a killed restic has left in the repository.
import { eachOf } from '../../shared/async/each_of.ts';
import { errorMessage } from '../../shared/errors.ts';
import { hasCode } from '../../worker/backup/errors.ts';
import { UNTIL_STALE_MS } from '../../worker/backup/restic.ts';
import { ableNodes, NODES_AT_ONCE, orderFrom, type Run, workOf } from './run.ts';

/**
 * If the repository is locked, the nodes remove their stale locks. The work is then repeated after each pause.
 * @param pausesMs by default they outlast the lock of a host that stays dead
 */
export async function despiteStaleLocks<T>(
  run: Run,
  title: string,
  work: () => Promise<T>,
  pausesMs: readonly number[] = UNTIL_STALE_MS,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!hasCode(error, 'repository-locked')) {
      throw error;
    }
  }
  await unlockEverywhere(run);
  return run.restic.whenUnlocked(workOf(run, title), work, pausesMs);
}

/** For half an hour, only the host of a killed restic can tell that its lock is stale. */
async function unlockEverywhere(run: Run): Promise<void> {
  const jobs = await run.node.backup().plan(run);
  // Other workers must not get the repository's password.
  const trusted = (await ableNodes(run)).filter(
    ({ id, role }) => role === 'manager' || jobs.some(({ nodeId }) => nodeId === id),
  );
  await eachOf(trusted, NODES_AT_ONCE, run.signal, async ({ id }) => {
    // If the lock stays, the next try says so.
    await orderFrom(run, id, 'unlock', 'removing stale locks', { target: run.backups.settings.target }).catch(
      (error: unknown) => run.tell({ Progress: errorMessage(error) }),
    );
  });
}
