// A listed container as the columns of `skein ps`.
import type { RowFields } from '../../format/list.ts';
import { ago, humanSize, shortId, truncateText } from '../../../shared/formats/units.ts';

const COMMAND_LENGTH = 20;
const MOUNT_LENGTH = 15;

export interface ListedPort {
  readonly IP?: string;
  readonly PrivatePort: number;
  readonly PublicPort?: number;
  readonly Type: string;
}

export interface ListedContainer {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly Image: string;
  readonly Command: string;
  readonly Created: number;
  readonly State: string;
  readonly Status: string;
  readonly Ports?: readonly ListedPort[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Mounts?: readonly { readonly Type?: string; readonly Name?: string; readonly Source?: string }[];
  readonly NetworkSettings?: { readonly Networks?: Readonly<Record<string, unknown>> | null };
  readonly SizeRw?: number;
  readonly SizeRootFs?: number;
  /** Hostname of its node, when the command asked for the containers of all nodes. */
  readonly node?: string;
}

export function containerRow(container: ListedContainer, now: number, isWhole: boolean): RowFields {
  const { Id, Names, Image, Command, Created, Labels, Mounts = [], NetworkSettings } = container;
  const short = (value: string, length: number) => (isWhole ? value : truncateText(value, length));
  const mounts = Mounts.map(({ Name = '', Source = '' }) => Name || Source).filter((name) => name !== '');
  return {
    ID: isWhole ? Id : shortId(Id),
    Image: /^sha256:/.test(Image) && !isWhole ? shortId(Image) : Image,
    Command: JSON.stringify(short(Command, COMMAND_LENGTH)),
    CreatedAt: new Date(Created * 1000).toISOString().replace('T', ' ').replace('.000Z', ' +0000 UTC'),
    RunningFor: ago(Created * 1000, now),
    Status: container.Status,
    State: container.State,
    Ports: showPorts(container.Ports ?? []),
    Names: Names.map((name) => name.replace(/^\//, '')).join(','),
    Size: showSize(container),
    Labels: Object.entries(Labels ?? {})
      .map(([key, value]) => `${key}=${value}`)
      .join(','),
    Mounts: mounts.map((name) => short(name, MOUNT_LENGTH)).join(','),
    LocalVolumes: String(Mounts.filter(({ Type }) => Type === 'volume').length),
    Networks: Object.keys(NetworkSettings?.Networks ?? {}).join(','),
    ...(container.node !== undefined && { Node: container.node }),
    Label: (name: unknown) => Labels?.[String(name)] ?? '',
  };
}

function showSize({ SizeRw = 0, SizeRootFs = 0 }: ListedContainer): string {
  const written = humanSize(SizeRw);
  return SizeRootFs === 0 ? written : `${written} (virtual ${humanSize(SizeRootFs)})`;
}

/** Ports that follow each other are one range: `0.0.0.0:8000-8001->80-81/tcp`. */
export function showPorts(ports: readonly ListedPort[]): string {
  const spans: { readonly first: ListedPort; length: number }[] = [];
  const order = (port: ListedPort) =>
    [port.IP ?? '', port.Type, String(port.PrivatePort).padStart(5, '0')].join(' ');
  for (const port of [...ports].sort((one, other) => (order(one) < order(other) ? -1 : 1))) {
    const last = spans.at(-1);
    if (last !== undefined && follows(last.first, last.length, port)) {
      last.length += 1;
    } else {
      spans.push({ first: port, length: 1 });
    }
  }
  return spans.map(({ first, length }) => showSpan(first, length)).join(', ');
}

function follows(first: ListedPort, length: number, port: ListedPort): boolean {
  return (
    first.IP === port.IP &&
    first.Type === port.Type &&
    first.PrivatePort + length === port.PrivatePort &&
    (first.PublicPort === undefined ? undefined : first.PublicPort + length) === port.PublicPort
  );
}

function showSpan({ IP = '', PrivatePort, PublicPort, Type }: ListedPort, length: number): string {
  const range = (from: number) => (length === 1 ? String(from) : `${from}-${from + length - 1}`);
  const target = `${range(PrivatePort)}/${Type}`;
  const address = IP.includes(':') ? `[${IP}]` : IP;
  return PublicPort === undefined ? target : `${address}:${range(PublicPort)}->${target}`;
}
