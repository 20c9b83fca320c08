// skein volume prune
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT } from '../format/object.ts';
import { printPruned } from '../format/pruned.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';
import { NODE_FLAG, onNode } from './place.ts';

interface Pruned {
  readonly VolumesDeleted?: readonly string[] | null;
  readonly SpaceReclaimed?: number;
  readonly VolumesKept?: readonly string[];
  readonly VolumesUnchecked?: readonly string[];
}

export const command = defineCommand({
  usage: 'volume prune [OPTIONS]',
  summary: 'Remove unused local volumes',
  examples: [
    ['volume prune', 'remove volumes without a name that no container has'],
    ['volume prune --all --filter label!=keep', 'remove those with a name too, but for some'],
  ],
  flags: {
    all: toggle('Remove all unused volumes, not just anonymous ones', 'a'),
    filter: filterFlag('Provide filter values (e.g. "label=<label>")'),
    force: toggle('Do not prompt for confirmation', 'f'),
    format: OBJECT_FORMAT,
    node: NODE_FLAG,
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const kind = flags.all ? 'all' : 'anonymous';
    const place = flags.node === undefined ? 'local volumes' : `volumes of ${flags.node}`;
    const warning = `This will remove ${kind} ${place} not used by at least one container.`;
    if (!flags.force && !(await confirm(context, warning))) {
      return 0;
    }
    const filters = { ...(flags.all && { all: ['true'] }), ...toFilters(flags.filter) };
    const pruned = await onNode(flags.node, (base, query) =>
      context.api.post<Pruned>(`${base}/prune`, { query, filters }),
    );
    const deleted = pruned?.VolumesDeleted ?? [];
    printPruned(context.stdout, flags.format, {
      field: 'VolumesDeleted',
      title: 'Deleted Volumes',
      deleted,
      lines: deleted,
      reclaimedBytes: pruned?.SpaceReclaimed ?? 0,
    });
    const kept = pruned?.VolumesKept ?? [];
    if (kept.length > 0) {
      context.stderr.write(
        `These volumes stay, because they have the data of a service. Only \`skein volume rm\` deletes them:\n${kept.join('\n')}\n`,
      );
    }
    const unchecked = pruned?.VolumesUnchecked ?? [];
    if (unchecked.length > 0) {
      context.stderr.write(
        `These volumes stay, because no leader has said whether a service names them. Try again later, or use \`skein volume rm\`:\n${unchecked.join('\n')}\n`,
      );
    }
    return 0;
  },
});
