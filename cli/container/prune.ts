// skein container prune
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT } from '../format/object.ts';
import { printPruned } from '../format/pruned.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';

interface Pruned {
  readonly ContainersDeleted?: readonly string[] | null;
  readonly SpaceReclaimed?: number;
}

export const command = defineCommand({
  usage: 'container prune [OPTIONS]',
  summary: 'Remove all stopped containers',
  examples: [['container prune --filter until=24h', 'remove those that were made more than a day ago']],
  flags: {
    filter: filterFlag('Provide filter values (e.g. "until=<timestamp>")'),
    force: toggle('Do not prompt for confirmation', 'f'),
    format: OBJECT_FORMAT,
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    if (!flags.force && !(await confirm(context, 'This will remove all stopped containers.'))) {
      return 0;
    }
    const pruned = await context.api.post<Pruned>('/containers/prune', {
      filters: toFilters(flags.filter),
      endless: true,
    });
    const deleted = pruned?.ContainersDeleted ?? [];
    printPruned(context.stdout, flags.format, {
      field: 'ContainersDeleted',
      title: 'Deleted Containers',
      deleted,
      lines: deleted,
      reclaimedBytes: pruned?.SpaceReclaimed ?? 0,
    });
    return 0;
  },
});
