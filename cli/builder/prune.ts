// skein builder prune
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT } from '../format/object.ts';
import { printPruned } from '../format/pruned.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';

interface Pruned {
  readonly CachesDeleted?: readonly string[] | null;
  readonly SpaceReclaimed?: number;
}

export const command = defineCommand({
  usage: 'builder prune [OPTIONS]',
  summary: 'Remove build cache',
  examples: [['builder prune --force', 'forget the steps of earlier builds, and do not ask']],
  flags: {
    all: toggle('Remove all unused build cache, not just dangling ones', 'a'),
    filter: filterFlag('Provide filter values (e.g. "unused-for=24h")'),
    force: toggle('Do not prompt for confirmation', 'f'),
    format: OBJECT_FORMAT,
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const warning = `This will remove all ${flags.all ? '' : 'dangling '}build cache.`;
    if (!flags.force && !(await confirm(context, warning))) {
      return 0;
    }
    const pruned = await context.api.post<Pruned>('/build/prune', {
      query: { all: flags.all },
      filters: toFilters(flags.filter),
    });
    const deleted = pruned?.CachesDeleted ?? [];
    printPruned(context.stdout, flags.format, {
      field: 'CachesDeleted',
      title: 'Deleted build cache objects',
      deleted,
      lines: deleted,
      reclaimedBytes: pruned?.SpaceReclaimed ?? 0,
    });
    return 0;
  },
});
