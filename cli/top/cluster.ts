// `skein top` without a container: live in a terminal, and one picture anywhere else.
import { isFault } from '../../shared/api/findings_reading.ts';
import { FindingsReader } from '../client/findings_reader.ts';
import type { Context } from '../context.ts';
import { fitted } from '../format/cells.ts';
import { objectPrinter } from '../format/object.ts';
import { findingLines, unknownText } from './findings.ts';
import { readCluster } from './read.ts';
import { Session } from './session.ts';
import { tableLines } from './table.ts';
import { arranged, listsOf, type View } from './view.ts';

/** Width of a picture that goes to no terminal. */
const PIPE_COLUMNS = 120;

export async function showCluster(
  context: Context,
  view: View,
  { once, format }: { readonly once: boolean; readonly format: string | undefined },
): Promise<void> {
  const { stdout, stderr, env } = context;
  const print = format === undefined ? undefined : objectPrinter(stdout, format);
  const reader = new FindingsReader(context);
  // Before the terminal is taken, so that ssh can ask for a password, and errors look as in any command.
  const reading = await readCluster(context, reader);
  const { rows, findings, problem } = reading;
  if (!once && print === undefined && stdout.isTTY && env['TERM'] !== 'dumb' && context.stdin.isTTY) {
    await new Session(context, { reader, reading, view }).run();
    return;
  }
  const Findings = view.faultsOnly ? findings.Findings.filter(isFault) : findings.Findings;
  if (print === undefined) {
    const width = (stdout.isTTY && stdout.columns) || PIPE_COLUMNS;
    const tables = listsOf(rows, view).map((list) =>
      tableLines(list, width)
        .map((line) => `${fitted(line, width).trimEnd()}\n`)
        .join(''),
    );
    // These lines are not cut, so that their commands can be copied.
    const list = findingLines({ Findings })
      .map((line) => `${line}\n`)
      .join('');
    stdout.write([...tables, list].filter(Boolean).join('\n'));
  } else {
    print({
      Nodes: arranged(rows.Nodes, view),
      Services: arranged(rows.Services, view),
      Tasks: arranged(rows.Tasks, view),
      Findings,
      FindingsUnknown: findings.Unknown,
    });
  }
  for (const text of [unknownText(findings), problem].filter(Boolean)) {
    stderr.write(`${text}\n`);
  }
}
