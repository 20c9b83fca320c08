// The one way in which commands wait for an operation and show its progress. Ctrl-C ends only the wait.
import type { OperationJson } from '../../shared/api/operations.ts';
import { shortId } from '../../shared/formats/units.ts';
import { ApiError } from '../client/client.ts';
import type { Context, Output } from '../context.ts';
import { CliError, EXIT_INTERRUPTED } from '../errors.ts';
import { printable } from '../format/cells.ts';
import { Board } from './board.ts';
import { isOpen } from './result.ts';
import { operationPath } from './path.ts';

/** An election or a restart of the daemon is over by then. */
const OUTAGE_MS = 60_000;
const RETRY_MS = 500;

export interface FollowOptions {
  /** For the parts, and for what the operation waits for. */
  readonly progress: Output;
  readonly notes: Output;
  /** For parts that change every second. Without a terminal, they are printed at most so often. */
  readonly logGapMs?: number;
  /** Ends the wait before the operation has ended. */
  readonly until?: (operation: OperationJson) => boolean;
}

/** @returns the operation in its last state, whatever the result */
export async function followOperation(
  context: Context,
  id: string,
  { progress, notes, until, logGapMs = 0 }: FollowOptions,
): Promise<OperationJson> {
  const board = new Board(progress, context.env['TERM']);
  let last: OperationJson | undefined;
  let shownAt = context.now();
  for (;;) {
    const operation = await nextLook(context, last?.ID ?? id, last?.Revision ?? '');
    if (operation.WaitsFor !== '' && operation.WaitsFor !== last?.WaitsFor) {
      board.tell(
        progress,
        `Waiting for operation ${shortId(operation.WaitsFor)}: see \`skein operation ls\``,
      );
    }
    if (isOpen(operation) && operation.Error !== '' && operation.Error !== last?.Error) {
      board.tell(progress, `Trying again: ${printable(operation.Error)}`);
    }
    // A new leader knows no parts at first.
    if (
      operation.Parts.length > 0 &&
      (board.isLive || logGapMs === 0 || context.now() - shownAt >= logGapMs)
    ) {
      shownAt = context.now();
      board.show(operation.Parts);
    }
    for (const note of operation.Notes.slice(last?.Notes.length ?? 0)) {
      board.tell(notes, printable(note));
    }
    if (!isOpen(operation) || until?.(operation)) {
      return operation;
    }
    last = operation;
  }
}

async function nextLook(
  { api, now, sleep, interrupt }: Context,
  id: string,
  after: string,
): Promise<OperationJson> {
  const signal = interrupt.signal();
  const goesOn = `The cluster goes on: see \`skein operation follow ${shortId(id)}\`, or end it with \`skein operation cancel ${shortId(id)}\``;
  const begunAt = now();
  while (!signal.aborted) {
    try {
      return await api.get<OperationJson>(operationPath(id), {
        query: { after },
        signal,
      });
    } catch (error) {
      if (signal.aborted) {
        break;
      }
      if (!(error instanceof CliError) || (error instanceof ApiError && !mayPass(error))) {
        throw error;
      }
      if (now() - begunAt >= OUTAGE_MS) {
        throw new CliError(`${error.message}\n${goesOn}`, { cause: error });
      }
      await sleep(RETRY_MS, signal);
    }
  }
  throw new CliError(`interrupted. ${goesOn}`, { exitCode: EXIT_INTERRUPTED });
}

function mayPass({ status }: ApiError): boolean {
  return status >= 500 && status !== 501;
}
