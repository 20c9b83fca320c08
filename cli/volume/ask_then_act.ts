// For the commands whose question and result the leader words. A dry run of the call gives the question.
import { confirm } from '../confirm.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { printable } from '../format/cells.ts';

interface Action {
  readonly path: string;
  readonly body: object;
  /** No question is asked. */
  readonly force: boolean;
  /** The error if the person says no. */
  readonly declined: string;
}

export async function askThenAct(context: Context, { path, body, force, declined }: Action): Promise<number> {
  const call = async (dryRun: boolean) => {
    const { Notes } = await context.api.post<{ readonly Notes: readonly string[] }>(path, {
      query: { dryRun },
      body,
    });
    return Notes.map(printable).join('\n');
  };
  if (!force && !(await confirm(context, await call(true)))) {
    throw new CliError(declined);
  }
  context.stdout.write(`${await call(false)}\n`);
  return 0;
}
