// Names what services write and a backup lacks.
import { GAP_REASONS, type GapReason, gapsOf, leftOutLines } from '../../shared/api/backups.ts';
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { UnnamedVolume } from '../../shared/protocol/backup.ts';
import { ableNodes, NODES_AT_ONCE, orderFrom, type Run } from './run.ts';

/** A node only reads its list of volumes. */
const ANSWER_MS = 20_000;
/** A restore speaks of dumps by itself, and the others have lost nothing. */
const NOT_LOST: readonly GapReason[] = ['dump', 'homeless', 'shared'];

export async function tellLeftOut(run: Run): Promise<void> {
  await run.write({ kind: 'change', change: { kind: 'unnamed', volumes: await askNodes(run) } });
  for (const line of leftOutLines(await run.node.backup().getStatus(run))) {
    run.tell({ Note: `Left out ${line}` });
  }
}

/** After the restore of a cluster. No task waits for this data, so nothing else tells of it. */
export async function tellUnrestored(run: Run): Promise<void> {
  const gaps = gapsOf(await run.node.backup().getStatus(run));
  for (const { reason, names } of gaps.filter((gap) => !NOT_LOST.includes(gap.reason))) {
    run.tell({ Note: `Not restored: ${names}. Backups leave it out, because ${GAP_REASONS[reason]}` });
  }
}

async function askNodes(run: Run): Promise<readonly UnnamedVolume[]> {
  const volumes: UnnamedVolume[] = [];
  await eachOf(await ableNodes(run), NODES_AT_ONCE, run.signal, async ({ id, description }) => {
    try {
      const limit = { clock: run.clock, limitMs: ANSWER_MS, signal: run.signal };
      const answer = await withTimeLimit(limit, (signal) =>
        orderFrom({ ...run, signal }, id, 'unnamed', 'looking for volumes without a name', {}),
      );
      volumes.push(...answer.volumes);
    } catch (error) {
      run.signal.throwIfAborted();
      run.tell({
        Note: `${description?.hostname} has not listed its volumes without a name: ${errorMessage(error)}`,
      });
    }
  });
  return volumes;
}
