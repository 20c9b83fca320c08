// `skein system df --verbose`: a table of images, one of containers and one of volumes, as docker prints them.
// A table of logs follows, the largest first.
import type { DiskUsage, UsedContainer, UsedImage, UsedVolume } from '../client/disk_usage.ts';
import type { Output } from '../context.ts';
import { alignColumns } from '../format/table.ts';
import { ago, humanSize, shortId, totalSize, truncateText } from '../../shared/formats/units.ts';
import { splitReference } from '../image/reference.ts';

const NONE = '<none>';
/** Characters of a container's command that docker shows. */
const COMMAND_LENGTH = 20;

export function printDetails(out: Output, usage: DiskUsage, now: number): void {
  const table = (title: string, headers: readonly string[], rows: readonly (readonly string[])[]): void => {
    const lines = [headers, ...rows].map((cells) => cells.join('\t'));
    out.write(`${title}:\n\n${alignColumns(lines)}\n`);
  };
  table(
    'Images space usage',
    ['REPOSITORY', 'TAG', 'IMAGE ID', 'CREATED', 'SIZE', 'SHARED SIZE', 'UNIQUE SIZE', 'CONTAINERS'],
    (usage.Images ?? []).map((image) => imageCells(image, now)),
  );
  table(
    'Containers space usage',
    ['CONTAINER ID', 'IMAGE', 'COMMAND', 'LOCAL VOLUMES', 'SIZE', 'CREATED', 'STATUS', 'NAMES'],
    (usage.Containers ?? []).map((container) => containerCells(container, now)),
  );
  table(
    'Local Volumes space usage',
    ['VOLUME NAME', 'LINKS', 'SIZE'],
    (usage.Volumes ?? []).map(volumeCells),
  );
  const cacheBytes = (usage.BuildCache ?? []).reduce((bytes, { Size }) => bytes + Size, 0);
  out.write(`Build cache usage: ${totalSize(cacheBytes)}\n`);
  const logs = (usage.Containers ?? [])
    .map((container) => ({ container, bytes: container.SizeLog ?? 0 }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ container, bytes }) => [shortId(container.Id), humanSize(bytes), namesOf(container)]);
  if (logs.length > 0) {
    out.write('\n');
    table('Logs space usage', ['CONTAINER ID', 'SIZE', 'NAMES'], logs);
  }
}

function imageCells(image: UsedImage, now: number): readonly string[] {
  const [name] = (image.RepoTags ?? []).filter((one) => one !== '<none>:<none>');
  const { repository, tag } = name === undefined ? { repository: NONE, tag: NONE } : splitReference(name);
  return [
    repository,
    tag,
    shortId(image.Id),
    ago(image.Created * 1000, now),
    humanSize(image.Size),
    totalSize(image.SharedSize),
    totalSize(image.Size - image.SharedSize),
    String(image.Containers),
  ];
}

function containerCells(container: UsedContainer, now: number): readonly string[] {
  const volumes = (container.Mounts ?? []).filter(({ Type }) => Type === 'volume').length;
  return [
    shortId(container.Id),
    container.Image,
    `"${truncateText(container.Command, COMMAND_LENGTH)}"`,
    String(volumes),
    humanSize(container.SizeRw ?? 0),
    ago(container.Created * 1000, now),
    container.Status,
    namesOf(container),
  ];
}

function namesOf({ Names }: UsedContainer): string {
  return Names.map((name) => name.replace(/^\//, '')).join(',');
}

function volumeCells({ Name: name, UsageData: usage }: UsedVolume): readonly string[] {
  const size = usage === undefined || usage === null || usage.Size === -1 ? 'N/A' : totalSize(usage.Size);
  return [name, String(usage?.RefCount ?? 0), size];
}
