// skein volume ls
import type { Volume } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { naturalOrder } from '../../shared/formats/units.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';
import { listClusterVolumes } from './ls_cluster.ts';
import { NODE_FLAG, onNode } from './place.ts';

const COLUMNS = {
  headers: {
    Name: 'VOLUME NAME',
    Driver: 'DRIVER',
    Scope: 'SCOPE',
    Mountpoint: 'MOUNTPOINT',
    Labels: 'LABELS',
    Links: 'LINKS',
    Size: 'SIZE',
  },
  table: ['Driver', 'Name'],
  quiet: 'Name',
};

export const command = defineCommand({
  usage: 'volume ls [OPTIONS]',
  summary: 'List volumes',
  aliases: ['volume ls', 'volume list'],
  examples: [
    ['volume ls', 'show the volumes of this node'],
    ['volume ls --filter dangling=true', 'show those that no container has'],
    ['volume ls --cluster', 'show the data of all nodes, and its homes'],
  ],
  flags: {
    cluster: toggle('List the volumes and bound folders of all nodes, with home, size and users'),
    filter: filterFlag('Provide filter values (e.g. "dangling=true")', 'f'),
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    node: NODE_FLAG,
    quiet: toggle('Only display volume names', 'q'),
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    if (flags.cluster) {
      if (flags.filter.length > 0) {
        throw new UsageError('--filter works only for the volumes of this node: leave out --cluster');
      }
      await listClusterVolumes(context, flags);
      return 0;
    }
    const { api, stdout } = context;
    const { Volumes: volumes } = await onNode(flags.node, (base, query) =>
      api.get<{ readonly Volumes: readonly Volume[] | null }>(base, {
        query,
        filters: toFilters(flags.filter),
      }),
    );
    const rows = [...(volumes ?? [])]
      .sort((a, b) => naturalOrder(a.Name, b.Name))
      .map((volume) => ({
        Name: volume.Name,
        Driver: volume.Driver,
        Scope: volume.Scope,
        Mountpoint: volume.Mountpoint,
        Labels: Object.entries(volume.Labels ?? {})
          .map(([key, value]) => `${key}=${value}`)
          .join(','),
        Links: 'N/A',
        Size: 'N/A',
        Label: (name: unknown) => volume.Labels?.[String(name)] ?? '',
      }));
    printList(stdout, COLUMNS, flags, rows);
    return 0;
  },
});
