// Posts a long call about backups and shows its lines. Progress goes to standard error: in place on a terminal, and now and
// then elsewhere.
import type { BegunJson, WorkLine } from '../../shared/api/backups.ts';
import { jsonLines } from '../client/json_lines.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { fitted, printable } from '../format/cells.ts';
import { followOperation } from '../operation/follow_operation.ts';

const CLEAR_LINE = Buffer.from('\r\u001b[K');
const LOG_GAP_MS = 10_000;

/**
 * Begins an operation, and follows it to its end.
 * @returns its id, or the result of a cluster that has no operations yet
 */
export async function operate<T extends object>(
  context: Context,
  verb: 'now' | 'forget' | 'restore',
  body: object = {},
): Promise<BegunJson | T> {
  const answer = await follow<BegunJson | T>(context, verb, { ...body, Detach: true });
  if (isBegun(answer)) {
    const options = { progress: context.stderr, notes: context.stdout, logGapMs: LOG_GAP_MS };
    const operation = await followOperation(context, answer.Operation, options);
    if (operation.State !== 'done') {
      throw new CliError(operation.Error);
    }
  }
  return answer;
}

export function isBegun(answer: object): answer is BegunJson {
  return 'Operation' in answer;
}

export async function follow<T>(
  { api, stdout, stderr, now }: Context,
  verb: string,
  body: object = {},
): Promise<T> {
  const answer = await api.stream('POST', `/skein/backups/${verb}`, { body, endless: true });
  let loggedAt = now();
  for await (const { Progress, Note, Result, error } of jsonLines<WorkLine<T>>(answer)) {
    if (stderr.isTTY === true) {
      stderr.write(CLEAR_LINE);
      stderr.write(fitted(printable(Progress ?? ''), (stderr.columns || 80) - 1).trimEnd());
    } else if (Progress !== undefined && now() - loggedAt >= LOG_GAP_MS) {
      loggedAt = now();
      stderr.write(`${printable(Progress)}\n`);
    }
    if (Note !== undefined) {
      stdout.write(`${printable(Note)}\n`);
    }
    if (error !== undefined) {
      throw new CliError(error);
    }
    if (Result !== undefined) {
      return Result;
    }
  }
  throw new CliError('the daemon went away before the work had ended: run the command again');
}
