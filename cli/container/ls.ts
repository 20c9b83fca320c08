// skein ps, and skein container ls
import { defineCommand } from '../command.ts';
import { integer, text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { filterFlag, toFilters } from '../opts/filter.ts';
import { clusterContainers } from './lists/cluster_containers.ts';
import { containerRow, type ListedContainer } from './lists/container_row.ts';

const HEADERS = {
  ID: 'CONTAINER ID',
  Image: 'IMAGE',
  Command: 'COMMAND',
  CreatedAt: 'CREATED AT',
  RunningFor: 'CREATED',
  Status: 'STATUS',
  State: 'STATE',
  Ports: 'PORTS',
  Names: 'NAMES',
  Node: 'NODE',
  Size: 'SIZE',
  Labels: 'LABELS',
  Mounts: 'MOUNTS',
  LocalVolumes: 'LOCAL VOLUMES',
  Networks: 'NETWORKS',
};
const TABLE = ['ID', 'Image', 'Command', 'RunningFor', 'Status', 'Ports', 'Names'];

export const command = defineCommand({
  usage: 'container ls [OPTIONS]',
  summary: 'List containers',
  aliases: ['container ls', 'container list', 'container ps', 'ps'],
  examples: [
    ['ps --all', 'show those that have ended too'],
    ['ps --filter publish=8080', 'find the one that holds a port of this host'],
    ['ps --cluster', 'show the containers of all nodes'],
  ],
  flags: {
    all: toggle('Show all containers (default shows just running)', 'a'),
    cluster: toggle('Show the containers of all nodes (a manager knows them)'),
    filter: filterFlag('Filter output based on conditions provided', 'f'),
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    last: integer('Show n last created containers (includes all states) (default -1)', 'n'),
    latest: toggle('Show the latest created container (includes all states)', 'l'),
    'no-trunc': toggle("Don't truncate output"),
    quiet: toggle('Only display container IDs', 'q'),
    size: toggle('Display total file sizes', 's'),
  },
  args: { min: 0, max: 0 },
  async run(context, { flags }) {
    const size = flags.size || /\.Size\b/.test(flags.format ?? '');
    const last = flags.latest ? 1 : Math.max(flags.last ?? 0, 0);
    const call = {
      query: { all: flags.all, size, limit: last === 0 ? undefined : last },
      filters: toFilters(flags.filter),
    };
    const { containers, missing } = flags.cluster
      ? await clusterContainers(context, call, last)
      : {
          containers: await context.api.get<readonly ListedContainer[]>('/containers/json', call),
          missing: [],
        };
    const rows = containers.map((container) => containerRow(container, context.now(), flags['no-trunc']));
    const table = [...TABLE, ...(flags.cluster ? ['Node'] : []), ...(flags.size ? ['Size'] : [])];
    printList(context.stdout, { headers: HEADERS, table, quiet: 'ID' }, flags, rows);
    for (const line of missing) {
      context.stderr.write(`${line}\n`);
    }
    return missing.length === 0 ? 0 : 1;
  },
});
