// Tells from specs alone whether two services run the same program, and whether a mount is where a database keeps its
// files. It knows neither the store nor what nodes see. Pure.
import { parseNameIfValid } from '../../../shared/image_reference.ts';
import { memo } from '../../../shared/memo.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { same } from '../../../shared/model/same.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import { runsDefault, serverKind } from '../../../shared/server_command.ts';

/** The last part of the names of images that are database servers. */
const SERVER_IMAGES =
  /^(?:postgres|postgresql|postgis|pgvector|timescaledb|mysql|mysql-server|mariadb|percona-server|mongo|mongodb|redis|valkey)$/;
/** Where the usual images of databases keep their files. */
const DATABASE_TARGETS = [
  /^\/var\/lib\/postgresql(?:\/data|\/\d+\/(?:docker|main|data))?(?:\/pgdata)?$/,
  /^\/var\/lib\/(?:mysql|mongodb|redis|clickhouse|influxdb2?)$/,
  /^\/bitnami\/(?:postgresql|mysql|mariadb|mongodb|redis)(?:\/data)?$/,
  /^\/data\/db$/,
];
/** These keep their files in /data, which many other programs use too. */
const DATA_IMAGES = /^(?:redis|valkey)$/;

/** Without tag and digest, because another version of a server is still that server. */
const repositoryOf = memo(({ image }: ContainerSpec): string => {
  const name = parseNameIfValid(image);
  return name === undefined ? image : `${name.registry}/${name.path}`;
});

export function isSameImage(a: ContainerSpec, b: ContainerSpec): boolean {
  const hasSameFiles = a.imagePin !== undefined && a.imagePin.likeness === b.imagePin?.likeness;
  return hasSameFiles || repositoryOf(a) === repositoryOf(b);
}

export function isSameCommand(a: ContainerSpec, b: ContainerSpec): boolean {
  return same([...a.command, ...a.args], [...b.command, ...b.args]);
}

export function hasOwnCommand({ command, args }: ContainerSpec): boolean {
  return command.length + args.length > 0;
}

/** True if its image or its command has the name of a database server. */
export function isKnownServer(container: ContainerSpec): boolean {
  const { command, args } = container;
  return SERVER_IMAGES.test(shortName(container)) || serverKind([...command, ...args]) !== undefined;
}

/** An image of any name may be a server, if it has these files where a server would. So may a sidecar for backups. */
export function mayBeServer(container: ContainerSpec, targets: readonly string[]): boolean {
  return (
    isKnownServer(container) ||
    (runsDefault(container) && targets.some((target) => isDatabaseTarget(container, target)))
  );
}

export function isDatabaseTarget(container: ContainerSpec, target: string): boolean {
  const path = cleanTarget(target);
  return (
    DATABASE_TARGETS.some((pattern) => pattern.test(path)) ||
    (path === '/data' && DATA_IMAGES.test(shortName(container)))
  );
}

function shortName(container: ContainerSpec): string {
  return repositoryOf(container).split('/').at(-1) ?? '';
}
