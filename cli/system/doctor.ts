// skein doctor: prints the daemon's findings, and ends with the exit code of a monitoring plugin.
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

interface Finding {
  readonly Severity: keyof typeof EXIT_CODES;
  readonly Check: string;
  readonly Node: string;
  readonly Problem: string;
  readonly Command: string;
  readonly Otherwise?: readonly string[];
}

interface Report {
  readonly Scope: 'cluster' | 'node';
  readonly ExaminedNodes: number;
  readonly Findings: readonly Finding[];
}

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
    const code = report.Findings.reduce((worst, { Severity }) => Math.max(worst, EXIT_CODES[Severity]), 0);
    if (print === undefined) {
      const width = (stdout.isTTY && stdout.columns) || Infinity;
      const blocks = [
        wrapped(`${STATUSES[code]}: ${summaryOf(report)}`, width),
        ...findingBlocks(report, width),
      ];
      stdout.write(`${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`);
    } else {
      print({ Status: STATUSES[code], ...report });
    }
    return code;
  },
});

async function ask(api: Client): Promise<Report> {
  try {
    return await api.post<Report>('/skein/doctor');
  } catch (error) {
    const isOld = error instanceof ApiError && error.status === 404;
    const reason = isOld ? 'this daemon has no doctor: upgrade skeind' : messageOf(error);
    throw new CliError(`UNKNOWN: ${reason}`, { exitCode: EXIT_UNKNOWN, cause: error });
  }
}

function summaryOf({ Scope, ExaminedNodes, Findings }: Report): string {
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

/** Nodes with the same finding share a block, which counts once. */
function grouped(findings: readonly Finding[]) {
  const groups = new Map<string, { readonly finding: Finding; readonly nodes: string[] }>();
  for (const finding of findings) {
    const key = JSON.stringify({ ...finding, Node: '' });
    const group = groups.get(key) ?? { finding, nodes: [] };
    group.nodes.push(finding.Node);
    groups.set(key, group);
  }
  return [...groups.values()];
}

/** Commands are not wrapped, so that they can be copied. */
function findingBlocks({ Findings }: Report, width: number): readonly (readonly string[])[] {
  return grouped(Findings).map(
    ({ finding: { Severity, Check, Node, Problem, Command, Otherwise = [] }, nodes }) => {
      const more = nodes.length > MAX_NAMED_NODES ? ` and ${nodes.length - MAX_NAMED_NODES} more` : '';
      const where = Node === '' ? '' : ` on ${nodes.slice(0, MAX_NAMED_NODES).join(', ')}${more}`;
      return [
        ...wrapped(`${Severity}: ${Check}${where}`, width),
        ...wrapped(Problem, width, '  '),
        `  Run${Node === '' ? '' : ' there'}: ${printable(Command)}`,
        ...Otherwise.map((line) => `  Or run: ${printable(line)}`),
      ];
    },
  );
}
