// Ports as columns show them: `*:8080->80/tcp`, adjacent ones as ranges.
import { addressesOf } from '../../shared/api/port_address.ts';
import type { Port } from '../client/types.ts';

interface Span {
  readonly hosts: readonly string[];
  readonly published: number;
  readonly target: number;
  readonly length: number;
  readonly protocol: string;
}

/** Published ports of a service's endpoint. */
export function servicePorts(ports: readonly Port[] | undefined): string {
  const spans: Span[] = [];
  const sorted = [...(ports ?? [])]
    .filter((port) => port.PublishMode !== 'host')
    .sort(
      (a, b) =>
        (a.Protocol ?? '').localeCompare(b.Protocol ?? '') || (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0),
    );
  for (const port of sorted) {
    const { PublishedPort: published = 0, TargetPort: target = 0, Protocol: protocol = 'tcp' } = port;
    const hosts = hostsOf(port);
    const last = spans.at(-1);
    if (
      last !== undefined &&
      last.hosts.join() === hosts.join() &&
      last.protocol === protocol &&
      last.published + last.length === published &&
      last.target + last.length === target
    ) {
      spans[spans.length - 1] = { ...last, length: last.length + 1 };
    } else {
      spans.push({ hosts, published, target, length: 1, protocol });
    }
  }
  return spans
    .flatMap((span) =>
      span.hosts.map(
        (host) =>
          `${host}:${range(span.published, span.length)}->${range(span.target, span.length)}/${span.protocol}`,
      ),
    )
    .join(', ');
}

function hostsOf({ Name }: Port): readonly string[] {
  return addressesOf(Name)?.map((address) => (address.includes(':') ? `[${address}]` : address)) ?? ['*'];
}

function range(first: number, length: number): string {
  return length === 1 ? String(first) : `${first}-${first + length - 1}`;
}

/** Ports a task holds on its own node (publish mode host). */
export function taskPorts(ports: readonly Port[] | undefined): string {
  return (ports ?? [])
    .flatMap((port) =>
      hostsOf(port).map(
        (host) => `${host}:${port.PublishedPort ?? 0}->${port.TargetPort ?? 0}/${port.Protocol ?? 'tcp'}`,
      ),
    )
    .join(',');
}
