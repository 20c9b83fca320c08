// Names what services write and a backup lacks.
import { leftOutLines } from '../../shared/api/backups.ts';
import { eachOf } from '../../shared/async/each_of.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { UnnamedVolume } from '../../shared/protocol/backup.ts';
import { ableNodes, NODES_AT_ONCE, orderFrom, type Run } from './run.ts';

/** A node only reads its list of volumes. */
const ANSWER_MS = 20_000;

export async function tellLeftOut(run: Run): Promise<void> {
  const manager = run.node.backup();
  await manager.change({ kind: 'unnamed', volumes: await askNodes(run) }, run);
  for (const line of leftOutLines(await manager.getStatus(run))) {
    run.tell({ Note: `Left out ${line}` });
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
      for (const one of answer.objects('Volumes')) {
        volumes.push({ taskId: one.string('TaskID'), target: one.string('Target') });
      }
    } catch (error) {
      run.signal.throwIfAborted();
      run.tell({
        Note: `${description?.hostname} has not listed its volumes without a name: ${errorMessage(error)}`,
      });
    }
  });
  return volumes;
}
