// skein doctor: prints the daemon's findings, and ends with the exit code of a monitoring plugin.
import type { FindingJson, FindingList } from '../../shared/api/findings.ts';
import { ApiError, type Client } from '../client/client.ts';
import { defineCommand } from '../command.ts';
import { CliError, messageOf } from '../errors.ts';
import { printable, wrapped } from '../format/cells.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';

/** By exit code, as Nagios and its successors read it. */
const STATUSES = ['OK', 'WARNING', 'CRITICAL'];
const EXIT_CODES = { note: 0, warning: 1, critical: 2 };
const EXIT_UNKNOWN = 3;
/** Nodes that are named before a finding that they share. */
const MAX_NAMED_NODES = 10;

export const command = defineCommand({
  usage: 'doctor [OPTIONS]',
  summary: 'Find what is wrong or will be, and say how to mend it',
  examples: [
    ['doctor', 'on a manager: every node and the cluster; elsewhere: this node'],
    ['doctor --format json', 'exit code 0 ok, 1 warning, 2 critical, 3 no answer'],
  ],
  flags: { format: OBJECT_FORMAT },
  args: { min: 0, max: 0 },
  async run({ api, stdout, stderr }, { flags: { format } }) {
    const print = format === undefined ? undefined : objectPrinter(stdout, format);
    const progress = (text: string) => stderr.isTTY && stderr.write(Buffer.from(`${text.padEnd(12)}\r`));
    progress('Examining...');
    const report = await ask(api).finally(() => progress(''));
    const code = exitCodeOf(report);
    if (print === undefined) {
      stdout.write(doctorText(report, (stdout.isTTY && stdout.columns) || Infinity));
    } else {
      print({ Status: STATUSES[code], ...report });
    }
    return code;
  },
});

export function doctorText(report: FindingList, width = Infinity): string {
  const blocks = [
    wrapped(`${STATUSES[exitCodeOf(report)]}: ${summaryOf(report)}`, width),
    ...grouped(report.Findings).map((block) => blockLines(block, width)),
  ];
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

function exitCodeOf({ Findings }: FindingList): number {
  return Findings.reduce((worst, { Severity }) => Math.max(worst, EXIT_CODES[Severity]), 0);
}

async function ask(api: Client): Promise<FindingList> {
  try {
    return await api.post<FindingList>('/skein/doctor');
  } catch (error) {
    const isOld = error instanceof ApiError && error.status === 404;
    const reason = isOld ? 'this daemon has no doctor: upgrade skeind' : messageOf(error);
    throw new CliError(`UNKNOWN: ${reason}`, { exitCode: EXIT_UNKNOWN, cause: error });
  }
}

function summaryOf({ Scope, ExaminedNodes, Findings }: FindingList): string {
  const counts = ['critical', 'warning', 'note'].flatMap((severity) => {
    const { length } = grouped(Findings).filter(({ finding }) => finding.Severity === severity);
    return length === 0 ? [] : [`${length} ${severity}${length === 1 || severity === 'critical' ? '' : 's'}`];
  });
  const scope =
    Scope === 'node'
      ? 'this node only. A working manager examines all nodes'
      : `the cluster and ${ExaminedNodes} ${ExaminedNodes === 1 ? 'node' : 'nodes'}`;
  return `${counts.join(', ') || 'nothing found'}. Examined ${scope}.`;
}

interface Block {
  readonly finding: FindingJson;
  readonly nodes: Set<string>;
  readonly titles: Set<string>;
}

/** Nodes with the same finding share a block, which counts once. */
function grouped(findings: readonly FindingJson[]): readonly Block[] {
  const blocks = new Map<string, Block>();
  for (const finding of findings) {
    const { Severity, Check, Problem, Command, Otherwise } = finding;
    const key = JSON.stringify([Severity, Check, Problem, Command, Otherwise]);
    const block = blocks.get(key) ?? { finding, nodes: new Set(), titles: new Set() };
    block.nodes.add(finding.Node);
    // A daemon before 1.3.0 sends no title, and the text about a site begins with it.
    if (finding.Title && !Problem.startsWith(finding.Title)) {
      block.titles.add(finding.Title);
    }
    blocks.set(key, block);
  }
  return [...blocks.values()];
}

/** Commands are not wrapped, so that they can be copied. */
function blockLines({ finding, nodes, titles }: Block, width: number): readonly string[] {
  const { Severity, Check, Node, Problem, Command, Otherwise = [] } = finding;
  const more = nodes.size > MAX_NAMED_NODES ? ` and ${nodes.size - MAX_NAMED_NODES} more` : '';
  const where = Node === '' ? '' : ` on ${[...nodes].slice(0, MAX_NAMED_NODES).join(', ')}${more}`;
  return [
    ...wrapped(`${Severity}: ${Check}${where}`, width),
    ...[...titles].slice(0, MAX_NAMED_NODES).flatMap((title) => wrapped(title, width, '  ')),
    ...wrapped(Problem, width, '  '),
    `  Run${Node === '' ? '' : ' there'}: ${printable(Command)}`,
    ...Otherwise.map((line) => `  Or run: ${printable(line)}`),
  ];
}
