// skein volume ls --cluster: a line for each copy of a volume or bound folder, the home first.
import type { MirrorFactsJson } from '../../shared/api/mirrors.ts';
import { copyShare } from '../../shared/api/mirror_size.ts';
import type { DataCopy, DataList } from '../client/cluster_data.ts';
import type { Context } from '../context.ts';
import { printable } from '../format/cells.ts';
import { type ListOptions, printList } from '../format/list.ts';
import { binarySize, humanSize, naturalOrder } from '../../shared/formats/units.ts';

const COLUMNS = {
  headers: { Name: 'NAME', Node: 'NODE', State: 'STATE', Size: 'SIZE', UsedBy: 'USED BY' },
  table: ['Name', 'Node', 'State', 'Size', 'UsedBy'],
  quiet: 'Name',
};

export async function listClusterVolumes(
  { api, stdout, stderr }: Context,
  options: ListOptions & { readonly node: string | undefined },
): Promise<void> {
  const {
    Copies,
    Omitted,
    SetAside = [],
  } = await api.get<DataList>('/skein/volumes', {
    query: { size: !options.quiet, node: options.node },
  });
  const isForPeople = options.format === undefined || options.format.startsWith('table');
  const rows = Copies.toSorted(
    (a, b) =>
      naturalOrder(a.Name, b.Name) ||
      Number(b.State === 'home') - Number(a.State === 'home') ||
      naturalOrder(a.Hostname, b.Hostname),
  ).map((copy) => ({
    ...copy,
    Name: options.format === 'json' ? copy.Name : printable(copy.Name),
    Node: printable(copy.NodeState === 'active' ? copy.Hostname : `${copy.Hostname} (${copy.NodeState})`),
    ...(isForPeople &&
      copy.State === 'mirror' &&
      copy.Mirror && { State: `mirror, ${mirrorText(copy.Mirror)}` }),
    Size: sizeText(copy),
    UsedBy: copy.Users.join(','),
  }));
  const shown = rows.filter(({ Name }, index) => !options.quiet || Name !== rows[index - 1]?.Name);
  printList(stdout, COLUMNS, options, shown);
  for (const { Hostname, Path, Names, Bytes } of options.quiet ? [] : SetAside) {
    const disk = Names.length === 0 ? 'a disk' : `the disk of ${Names.join(', ')}`;
    stderr.write(`${printable(`${Hostname} has set aside ${disk} in ${Path}: ${binarySize(Bytes)}`)}\n`);
  }
  if (Omitted > 0) {
    stderr.write(`${Omitted} more are not shown: name a node with --node\n`);
  }
}

/** A mirror takes the room of its whole disk, whatever the volumes have. */
function sizeText({ State, Bytes, Mirror }: DataCopy): string {
  if (State === 'mirror' && Mirror !== undefined) {
    return `${binarySize(Mirror.SizeBytes)} disk`;
  }
  return Bytes < 0 ? 'unknown' : humanSize(Bytes);
}

function mirrorText({ State, SizeBytes, LeftBytes, BehindSince }: MirrorFactsJson): string {
  if (State === 'current' || State === 'unknown') {
    return State;
  }
  if (State === 'parting' && LeftBytes === 0) {
    return 'current';
  }
  if (State === 'copying' && (LeftBytes < SizeBytes || BehindSince === undefined)) {
    return `copying ${copyShare(SizeBytes, LeftBytes)}%`;
  }
  return BehindSince === undefined ? 'no copy yet' : `behind since ${BehindSince.replace(/\.\d+Z$/, 'Z')}`;
}
