// `--dry-run`: sends a command's request to the path that changes nothing, and prints the difference, the placement and what
// would fail.
import { hasCode, type Call } from '../client/client.ts';
import type { NodeVerdict } from '../../shared/api/explain.ts';
import type { Service, ServiceSpec } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_FAILURE } from '../errors.ts';
import { printable, wrapped } from '../format/cells.ts';
import { alignColumns } from '../format/table.ts';
import { naturalOrder } from '../../shared/formats/units.ts';
import { verdictLines } from '../task/explanation.ts';
import { specDifference } from './spec/spec_difference.ts';

/** Nodes whose reasons are printed. */
const MAX_REFUSALS = 20;
/** Every new service has these. */
const NO_NEWS = ['+ Isolation: default', '+ ForceUpdate: 0', '+ Runtime: container'];

interface DryRun {
  readonly Spec: ServiceSpec;
  readonly Warnings: readonly string[];
  readonly Nodes: readonly {
    readonly Hostname: string;
    readonly Before: number;
    readonly Stopped: number;
    readonly Started: number;
  }[];
  readonly Waiting: number;
  readonly Obstacle: string;
  readonly Refusals: readonly NodeVerdict[];
  readonly OmittedRefusals: number;
  readonly Notes: readonly string[];
}

/** @param service undefined for a new one @returns the exit code */
export async function dryRun(
  { api, stdout, stderr }: Context,
  service: Service | undefined,
  call: Call,
): Promise<number> {
  const path = `/skein/dry-run/services/${service === undefined ? 'create' : `${service.ID}/update`}`;
  const run = await api.post<DryRun>(path, call).catch((error: unknown) => {
    const isOld = hasCode(error, 'page-not-found', (text) => text.endsWith(': page not found'));
    throw isOld ? new CliError('this daemon has no --dry-run: upgrade skeind. Nothing was changed') : error;
  });
  for (const warning of run.Warnings) {
    stderr.write(`${printable(warning)}\n`);
  }
  const width = (stdout.isTTY && stdout.columns) || Infinity;
  const difference = specDifference(service?.Spec, run.Spec)
    .filter((line) => !NO_NEWS.includes(line))
    .flatMap((line) => wrapped(line.slice(2), width, `  ${line[0]} `));
  const verb = service === undefined ? 'be created:' : difference.length > 0 ? 'change:' : 'keep its spec.';
  const blocks = [
    [`${run.Spec.Name} would ${verb}`, ...difference],
    placementLines(run),
    run.Notes.flatMap((note) => wrapped(note, width)),
    waitingLines(run, width),
    ['Dry run: nothing was changed.'],
  ];
  stdout.write(
    `${blocks
      .filter((lines) => lines.length > 0)
      .map((lines) => lines.join('\n'))
      .join('\n\n')}\n`,
  );
  return run.Waiting > 0 ? EXIT_FAILURE : 0;
}

function placementLines({ Nodes }: DryRun): readonly string[] {
  if (Nodes.every(({ Stopped, Started }) => Stopped + Started === 0)) {
    return ['No task would start or stop.'];
  }
  const rows = Nodes.toSorted((a, b) => naturalOrder(a.Hostname, b.Hostname)).map(
    ({ Hostname, Before, Stopped, Started }) =>
      [printable(Hostname), Before, Stopped, Started, Before - Stopped + Started].join('\t'),
  );
  return [alignColumns(['NODE\tNOW\tSTOP\tSTART\tAFTER', ...rows]).trimEnd()];
}

function waitingLines(
  { Waiting, Obstacle, Refusals, OmittedRefusals }: DryRun,
  width: number,
): readonly string[] {
  return Waiting === 0
    ? []
    : [
        ...wrapped(`${Waiting} ${Waiting === 1 ? 'task' : 'tasks'} would wait: ${Obstacle}`, width),
        ...verdictLines(
          { Nodes: Refusals, OmittedNodes: OmittedRefusals },
          { width, maxNodes: MAX_REFUSALS },
        ),
      ];
}
