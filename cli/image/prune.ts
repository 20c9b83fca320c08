// skein image prune
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT } from '../format/object.ts';
import { printPruned } from '../format/pruned.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';
import type { Removed } from './rm.ts';
import { type Pruned, pruneCluster } from './prune_cluster.ts';

export const command = defineCommand({
  usage: 'image prune [OPTIONS]',
  summary: 'Remove unused images',
  examples: [
    ['image prune', 'remove images without a name that no container uses'],
    ['image prune --all --filter until=240h', 'remove unused images older than ten days'],
    ['image prune --all --cluster', 'on every node, remove what no container or service needs'],
  ],
  flags: {
    all: toggle('Remove all unused images, not just dangling ones', 'a'),
    cluster: toggle('Prune every node, and keep what services run or could roll back to'),
    filter: filterFlag('Provide filter values (e.g. "until=<timestamp>")'),
    force: toggle('Do not prompt for confirmation', 'f'),
    format: OBJECT_FORMAT,
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const warning = flags.all
      ? 'This will remove all images without at least one container associated to them.'
      : 'This will remove all dangling images.';
    const everywhere = `This will remove all ${flags.all ? '' : 'dangling '}images that no container or service needs, on every node.\nImages that were built or loaded there are removed too.`;
    if (!flags.force && !(await confirm(context, flags.cluster ? everywhere : warning))) {
      return 0;
    }
    const filters = { dangling: [String(!flags.all)], ...toFilters(flags.filter) };
    if (flags.cluster) {
      return pruneCluster(context, filters, flags.format);
    }
    const pruned = await context.api.post<Pruned>('/images/prune', { filters });
    const deleted = pruned?.ImagesDeleted ?? [];
    printPruned(context.stdout, flags.format, {
      field: 'ImagesDeleted',
      title: 'Deleted Images',
      deleted,
      lines: deleted.map(line),
      reclaimedBytes: pruned?.SpaceReclaimed ?? 0,
    });
    return 0;
  },
});

function line({ Untagged: untagged, Deleted: deleted }: Removed): string {
  return deleted === undefined ? `untagged: ${untagged}` : `deleted: ${deleted}`;
}
