// skein volume ls --cluster: a line for each copy of a volume or bound folder, the home first.
import type { DataList } from '../client/cluster_data.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import { type ListOptions, printList } from '../format/list.ts';
import { humanSize, naturalOrder } from '../../shared/formats/units.ts';

const COLUMNS = {
  headers: { Name: 'NAME', Node: 'NODE', State: 'STATE', Size: 'SIZE', UsedBy: 'USED BY' },
  table: ['Name', 'Node', 'State', 'Size', 'UsedBy'],
  quiet: 'Name',
};

export async function listClusterVolumes(
  { api, stdout, stderr }: Context,
  options: ListOptions & { readonly node: string | undefined },
): Promise<void> {
  const { Copies, Omitted } = await api.get<DataList>('/skein/volumes', {
    query: { size: !options.quiet, node: options.node },
  });
  const rows = Copies.toSorted(
    (a, b) =>
      naturalOrder(a.Name, b.Name) ||
      Number(b.State === 'home') - Number(a.State === 'home') ||
      naturalOrder(a.Hostname, b.Hostname),
  ).map((copy) => ({
    ...copy,
    Name: options.format === 'json' ? copy.Name : printable(copy.Name),
    Node: printable(copy.NodeState === 'active' ? copy.Hostname : `${copy.Hostname} (${copy.NodeState})`),
    Size: copy.Bytes < 0 ? 'unknown' : humanSize(copy.Bytes),
    UsedBy: copy.Users.join(','),
  }));
  const shown = rows.filter(({ Name }, index) => !options.quiet || Name !== rows[index - 1]?.Name);
  printList(stdout, COLUMNS, options, shown);
  if (Omitted > 0) {
    stderr.write(`${Omitted} more are not shown: name a node with --node\n`);
  }
}
