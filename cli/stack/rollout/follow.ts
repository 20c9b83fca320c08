// Follows a rollout that the cluster drives, and explains its faults with the logs of their tasks.
import { stripVTControlCharacters } from 'node:util';
import type { OperationJson } from '../../../shared/api/operations.ts';
import type { FaultJson, RolloutJson, SubmittedJson } from '../../../shared/api/stacks.ts';
import { truncateText } from '../../../shared/formats/units.ts';
import { type Client, readBytes } from '../../client/client.ts';
import type { Task } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { printable } from '../../format/cells.ts';
import { followOperation } from '../../operation/follow_operation.ts';
import { demultiplex } from '../../service/frames.ts';
import { SILENT } from '../model.ts';
import { stackPath } from '../read_cluster.ts';

const LOG = { services: 10, lines: 15, lineLength: 500, bytes: 16 * 1024 * 1024, waitMs: 5_000 };
const VERDICTS = { refused: '', failed: ' failed', late: ' is not ready in time (see --timeout)' };

export interface Outcome {
  /** `sent`: the services have their specs, and nobody waits for them. */
  readonly state: 'ready' | 'sent' | 'canary' | 'failed' | 'cancelled';
  /** Why it has failed. */
  readonly lines: readonly string[];
  /** The time limit came while a service was still on its way. */
  readonly isLate: boolean;
  /** The services run as before. */
  readonly isUndone: boolean;
}

const SOUND = { lines: [], isLate: false, isUndone: false };

export async function followRollout(
  context: Context,
  stack: string,
  id: string,
  isDetached: boolean,
): Promise<Outcome> {
  const outputs = { progress: isDetached ? SILENT : context.stdout, notes: context.stderr };
  const pauses = isDetached ? ['watching', 'canary', 'finishing', 'undoing'] : ['canary', 'undoing'];
  const first = await followOperation(context, id, {
    ...outputs,
    until: ({ Phase }) => pauses.includes(Phase),
  });
  if (first.State === 'done' || (isOpen(first) && first.Phase !== 'undoing')) {
    const waiting = first.Phase === 'canary' ? 'canary' : 'ready';
    return { ...SOUND, state: isDetached ? 'sent' : waiting };
  }
  const read = () => context.api.get<RolloutJson>(`${stackPath(stack)}/rollouts/${id}`);
  let rollout = await read();
  // The logs come first, because the way back removes new services.
  const lines = await explain(context, rollout.Faults);
  if (isOpen(first)) {
    outputs.progress.write(`Rolling ${stack} back.\n`);
    await followOperation(context, id, outputs);
    rollout = await read();
  }
  return {
    state: first.State === 'cancelled' ? 'cancelled' : 'failed',
    lines: lines.length > 0 ? lines : [`the rollout has ended early: ${printable(first.Error)}`],
    isLate: !rollout.Undone && rollout.Faults.some(({ Kind }) => Kind === 'late'),
    isUndone: rollout.Undone,
  };
}

interface Watch {
  /** Each comes after those that it depends on. */
  readonly Watched: readonly { readonly Name: string; readonly Changed: boolean }[];
  /** In nanoseconds. 0 means no limit. */
  readonly Timeout: number;
  /** Of a deploy that has found nothing to change. */
  readonly Commits?: readonly string[];
}

/** Lets the cluster judge services, and makes no release. @returns the id of the rollout */
export async function submitWatch(api: Client, stack: string, body: Watch): Promise<string> {
  return (await api.post<SubmittedJson>(`${stackPath(stack)}/rollouts`, { body })).OperationID;
}

function isOpen({ State }: OperationJson): boolean {
  return State === 'waiting' || State === 'running';
}

async function explain(context: Context, faults: readonly FaultJson[]): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [index, { Kind, Subject, Text, TaskID }] of faults.entries()) {
    lines.push(...`${Subject}${VERDICTS[Kind]}: ${Text}`.split('\n'));
    if (TaskID !== '' && index < LOG.services) {
      const limit = new AbortController();
      void context.sleep(LOG.waitMs, limit.signal).then(() => limit.abort());
      lines.push(
        ...(await lastWords(context.api, TaskID, limit.signal).catch(() => [
          '  Its log cannot be read now.',
        ])),
      );
      limit.abort();
    }
  }
  return lines.map(printable);
}

async function lastWords(api: Client, taskId: string, signal: AbortSignal): Promise<readonly string[]> {
  const { Spec } = await api.get<Task>(`/tasks/${taskId}`, { signal });
  const query = { stdout: true, stderr: true, tail: LOG.lines };
  const body = await api.stream('GET', `/tasks/${taskId}/logs`, { query, signal });
  const log = await readBytes(Spec.ContainerSpec.TTY ? body : unframed(body), LOG.bytes);
  const lines = stripVTControlCharacters(log.toString()).split(/\r?\n/).filter(Boolean);
  return lines.map((line) => `  | ${truncateText(line, LOG.lineLength)}`);
}

async function* unframed(body: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  for await (const { data } of demultiplex(body)) {
    yield data;
  }
}
