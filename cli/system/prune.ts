// skein system prune: removes what nothing uses, by the prune call of each kind of object.
import type { Filters } from '../client/client.ts';
import type { Context } from '../context.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { UsageError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { totalSize } from '../../shared/formats/units.ts';
import type { Removed } from '../image/rm.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';

interface Answer {
  readonly ContainersDeleted?: readonly string[] | null;
  readonly NetworksDeleted?: readonly string[] | null;
  readonly VolumesDeleted?: readonly string[] | null;
  readonly ImagesDeleted?: readonly Removed[] | null;
  readonly CachesDeleted?: readonly string[] | null;
  readonly SpaceReclaimed?: number;
}

interface Step {
  readonly path: string;
  readonly warning: string;
  readonly title: string;
  readonly filters?: Filters;
}

export const command = defineCommand({
  usage: 'system prune [OPTIONS]',
  summary: 'Remove unused data',
  examples: [
    ['system prune', 'remove stopped containers, unused networks and images without a name'],
    ['system prune --all --volumes --force', 'remove all unused images and anonymous volumes too'],
  ],
  flags: {
    all: toggle('Remove all unused images not just dangling ones', 'a'),
    filter: filterFlag('Provide filter values (e.g. "label=<key>=<value>")'),
    force: toggle('Do not prompt for confirmation', 'f'),
    format: OBJECT_FORMAT,
    volumes: toggle('Prune anonymous volumes'),
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const filters = toFilters(flags.filter);
    if (flags.volumes && filters['until'] !== undefined) {
      throw new UsageError('the "until" filter is not supported with "--volumes"');
    }
    const steps = stepsOf(flags);
    if (!flags.force && !(await confirm(context, question(steps, flags.filter)))) {
      return 0;
    }
    const answers: Answer[] = [];
    for (const { path, title, filters: own } of steps) {
      const answer = (await context.api.post<Answer>(path, { filters: { ...own, ...filters } })) ?? {};
      answers.push(answer);
      if (flags.format === undefined) {
        printDeleted(context, title, answer);
      }
    }
    const reclaimed = answers.reduce((bytes, { SpaceReclaimed = 0 }) => bytes + SpaceReclaimed, 0);
    if (flags.format === undefined) {
      context.stdout.write(`Total reclaimed space: ${totalSize(reclaimed)}\n`);
    } else {
      objectPrinter(
        context.stdout,
        flags.format,
      )({
        ...Object.assign({}, ...answers),
        SpaceReclaimed: reclaimed,
      });
    }
    return 0;
  },
});

/** In docker's order: an image is free when its containers are gone. */
function stepsOf({ all, volumes }: { readonly all: boolean; readonly volumes: boolean }): readonly Step[] {
  return [
    { path: '/containers/prune', warning: 'all stopped containers', title: 'Containers' },
    {
      path: '/networks/prune',
      warning: 'all networks not used by at least one container',
      title: 'Networks',
    },
    ...(volumes
      ? [
          {
            path: '/volumes/prune',
            warning: 'all anonymous volumes not used by at least one container',
            title: 'Volumes',
          },
        ]
      : []),
    {
      path: '/images/prune',
      warning: all ? 'all images without at least one container associated to them' : 'all dangling images',
      title: 'Images',
      filters: { dangling: [String(!all)] },
    },
    { path: '/build/prune', warning: 'unused build cache', title: 'build cache objects' },
  ];
}

function question(steps: readonly Step[], filters: readonly string[]): string {
  const list = (lines: readonly string[]): string => lines.map((line) => `  - ${line}\n`).join('');
  const filtered =
    filters.length === 0 ? '' : `\n  Items to be pruned will be filtered with:\n${list(filters)}`;
  return `This will remove:\n${list(steps.map(({ warning }) => warning))}${filtered}`;
}

function printDeleted({ stdout }: Context, title: string, answer: Answer): void {
  const images = (answer.ImagesDeleted ?? []).map(({ Untagged: untagged, Deleted: deleted }) =>
    deleted === undefined ? `untagged: ${untagged}` : `deleted: ${deleted}`,
  );
  const lines = [
    ...(answer.ContainersDeleted ?? []),
    ...(answer.NetworksDeleted ?? []),
    ...(answer.VolumesDeleted ?? []),
    ...images,
    ...(answer.CachesDeleted ?? []),
  ];
  if (lines.length > 0) {
    stdout.write(`Deleted ${title}:\n${lines.join('\n')}\n\n`);
  }
}
