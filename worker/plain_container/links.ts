// Links between containers (`--link`). On the default network a container gets the others' addresses in /etc/hosts and their
// ports in its environment when it starts, as in Docker. On other networks its name server knows the alias.
import { hostOf } from '../../shared/model/networks/cidr.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { ImageStore } from '../image/api.ts';
import type { ContainerLink } from '../network/api.ts';
import { shortId } from '../runtime/desired_container.ts';
import { type ContainerConfig, type ContainerNetworking, type ContainerRecord, isUp } from './api.ts';
import { exposedPorts } from './exposed_ports.ts';
import type { JoinDependencies } from './joined_containers.ts';

/** Variables that Docker keeps from linked containers. */
const OWN_VARIABLES: ReadonlySet<string> = new Set(['HOME', 'PATH']);

export interface LinkDependencies {
  readonly images: Pick<ImageStore, 'find'>;
  readonly neighbour: JoinDependencies['neighbour'];
}

/** `CONTAINER:ALIAS`, or the container's name alone. */
export function parseLink(text: string): ContainerLink {
  const [container = '', alias = container] = text.replace(/^\//, '').split(':');
  // Docker itself writes `/CONTAINER:/OWN-NAME/ALIAS`.
  return { container, alias: alias.slice(alias.lastIndexOf('/') + 1) };
}

/** For the name server: links on networks that have names. */
export function linksByName({ config: { networking } }: ContainerRecord): readonly ContainerLink[] {
  return networking.kind === 'overlay'
    ? networking.networks
        .filter(({ target }) => target !== 'bridge')
        .flatMap(({ links = [] }) => links.map(parseLink))
    : [];
}

/** Links on the default network. */
export function defaultLinks(networking: ContainerNetworking): readonly ContainerLink[] {
  const networks = networking.kind === 'overlay' ? networking.networks : [];
  return networks.flatMap(({ target, links = [] }) => (target === 'bridge' ? links.map(parseLink) : []));
}

/** `rm --link`. It counts from the container's next start. @throws SkeinError `no-such-link` */
export function withoutLink({ name, config }: ContainerRecord, alias: string): ContainerConfig {
  const { networking } = config;
  if (networking.kind !== 'overlay' || !defaultLinks(networking).some((link) => link.alias === alias)) {
    throw new SkeinError('not-found', 'no-such-link', `container ${name} has no link ${alias}`);
  }
  const networks = networking.networks.map((network) =>
    network.target === 'bridge'
      ? { ...network, links: (network.links ?? []).filter((text) => parseLink(text).alias !== alias) }
      : network,
  );
  return { ...config, networking: { ...networking, networks } };
}

/** The container's spec with what it is told of the containers that it is linked with on the default network. */
export function withLinks(on: LinkDependencies, { name, config }: ContainerRecord): ContainerSpec {
  const { spec, networking } = config;
  const told = defaultLinks(networking).map((link) => tellOf(on, name, link));
  return told.length === 0
    ? spec
    : {
        ...spec,
        env: [...told.flatMap(({ env }) => env), ...spec.env],
        hosts: [...spec.hosts, ...told.map(({ host }) => host)],
      };
}

function tellOf(on: LinkDependencies, own: string, { container, alias }: ContainerLink) {
  const { record, status } = on.neighbour(container);
  const { run, config, imageId } = record;
  const attachment = run?.attachments.find(({ networkId }) => networkId === 'bridge');
  const address = hostOf(attachment?.addresses[0] ?? '');
  if (!isUp(status) || address === '') {
    throw new SkeinError(
      'conflict',
      'cannot-link',
      `Cannot link to a non running container: /${record.name} AS /${own}/${alias}`,
    );
  }
  const image = on.images.find(imageId)?.config;
  const prefix = alias.toUpperCase().replaceAll('-', '_');
  const ports = exposedPorts(config, image).map(({ protocol, target }) => ({
    protocol,
    target,
    url: `${protocol}://${address}:${target}`,
    key: `${prefix}_PORT_${target}_${protocol.toUpperCase()}`,
  }));
  const variables = [...(image?.env ?? []), ...config.spec.env].filter(
    (line) => line.includes('=') && !OWN_VARIABLES.has(line.slice(0, line.indexOf('='))),
  );
  return {
    host: `${address} ${[...new Set([alias, shortId(record.id), record.name])].join(' ')}`,
    env: [
      `${prefix}_NAME=/${own}/${alias}`,
      ...ports.slice(0, 1).map(({ url }) => `${prefix}_PORT=${url}`),
      ...ports.flatMap(({ key, url, target, protocol }) => [
        `${key}=${url}`,
        `${key}_ADDR=${address}`,
        `${key}_PORT=${target}`,
        `${key}_PROTO=${protocol}`,
      ]),
      ...variables.map((line) => `${prefix}_ENV_${line}`),
    ],
  };
}
