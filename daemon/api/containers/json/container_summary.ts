// A container as one line of `docker ps`: GET /containers/json.
import type { HostPortConfig } from '../../../../worker/network/api.ts';
import { type ContainerView, isUp } from '../../../../worker/plain_container/api.ts';
import { networkMode } from '../../../../worker/plain_container/network_change.ts';
import { type ExposedPort, exposedPorts, portKey } from '../../../../worker/plain_container/exposed_ports.ts';
import type { ImageConfig } from '../../../../worker/image/api.ts';
import { commandOf } from '../../../../worker/runtime/spec/config_json.ts';
import { compact } from '../../fields.ts';
import { type SubnetsOf, writeEndpoints } from './container_endpoints.ts';
import { writeMountPoints } from './container_mounts.ts';

export function writeContainerSummary(
  view: ContainerView,
  image: ImageConfig | undefined,
  now: number,
  subnetsOf: SubnetsOf = () => [],
): Record<string, unknown> {
  const { record, status } = view;
  const { config } = record;
  const { spec } = config;
  const run = isUp(status) ? record.run : undefined;
  return {
    Id: record.id,
    Names: [`/${record.name}`],
    Image: spec.image,
    ImageID: record.imageId,
    Command: image === undefined ? '' : shownCommand(() => commandOf({ spec, image })),
    Created: Math.floor(record.createdAt / 1000),
    Ports: run === undefined ? [] : writePorts(run.ports, exposedPorts(config, image)),
    Labels: { ...image?.labels, ...spec.labels },
    State: status,
    Status: statusText(view, now),
    HostConfig: compact({
      NetworkMode: networkMode(config.networking),
      Annotations: config.host?.annotations,
    }),
    NetworkSettings: { Networks: writeEndpoints(view, subnetsOf) },
    Mounts: writeMountPoints(view),
  };
}

function writePorts(published: readonly HostPortConfig[], exposed: readonly ExposedPort[]) {
  const bound = new Set(published.map(portKey));
  return [
    ...exposed
      .filter((port) => !bound.has(portKey(port)))
      .map(({ target, protocol }) => ({ PrivatePort: target, Type: protocol })),
    ...published.flatMap(({ protocol, target, published: port, hostAddresses = ['0.0.0.0', '::'] }) =>
      hostAddresses.map((ip) => ({ IP: ip, PrivatePort: target, PublicPort: port, Type: protocol })),
    ),
  ];
}

/** Docker's words for how a container stands. */
function statusText({ record, status, health }: ContainerView, now: number): string {
  switch (status) {
    case 'created':
      return 'Created';
    case 'running': {
      const up = `Up ${humanDuration(now - record.startedAt)}`;
      return health === undefined
        ? up
        : `${up} (${health.status === 'starting' ? 'health: starting' : health.status})`;
    }
    case 'paused':
      return `Up ${humanDuration(now - record.startedAt)} (Paused)`;
    case 'restarting':
      return `Restarting (${record.exitCode}) ${humanDuration(now - record.finishedAt)} ago`;
    case 'removing':
      return 'Removal In Progress';
    case 'dead':
      return 'Dead';
    case 'exited':
      return `Exited (${record.exitCode}) ${humanDuration(now - record.finishedAt)} ago`;
  }
}

/** A span as Docker tells it: one unit, rounded down. */
export function humanDuration(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.round(ms / 3_600_000);
  if (seconds < 1) {
    return 'Less than a second';
  }
  if (seconds < 60) {
    return seconds === 1 ? '1 second' : `${seconds} seconds`;
  }
  if (minutes < 60) {
    return minutes === 1 ? 'About a minute' : `${minutes} minutes`;
  }
  if (hours < 48) {
    return hours === 1 ? 'About an hour' : `${hours} hours`;
  }
  const days = Math.floor(hours / 24);
  return days < 14
    ? `${days} days`
    : days < 60
      ? `${Math.floor(days / 7)} weeks`
      : days < 730
        ? `${Math.floor(days / 30)} months`
        : `${Math.floor(days / 365)} years`;
}

function shownCommand(command: () => readonly string[]): string {
  try {
    return command()
      .map((word) => (/\s/.test(word) ? `'${word}'` : word))
      .join(' ');
  } catch {
    return '';
  }
}
