// Images of servers without a registry: Debian's programs, with the `VOLUME` and `STOPSIGNAL` of the official images.
// skein gives a service a home for its image's `VOLUME`, so an image without that line hides faults.
import { existsSync } from 'node:fs';

export type ServerName = 'postgres' | 'mariadb' | 'redis';

export const DATA_FOLDERS: Readonly<Record<ServerName, string>> = {
  postgres: '/var/lib/postgresql/data',
  mariadb: '/var/lib/mysql',
  redis: '/data',
};

/** As in the Dockerfiles of postgres:17, mariadb:10.11 and redis:7. The last two name no signal. */
const OFFICIAL_CHANGES: Readonly<Record<ServerName, readonly string[]>> = {
  postgres: [`VOLUME ${DATA_FOLDERS.postgres}`, 'STOPSIGNAL SIGINT', `ENV PGDATA=${DATA_FOLDERS.postgres}`],
  mariadb: [`VOLUME ${DATA_FOLDERS.mariadb}`],
  redis: [`VOLUME ${DATA_FOLDERS.redis}`, `WORKDIR ${DATA_FOLDERS.redis}`],
};

/** The archive that deploy/postgres-image.sh or deploy/redis-image.sh makes. */
export function rootOf(server: ServerName): string {
  return `/var/cache/skein-test/${server}.tar`;
}

export const hasPostgres = existsSync(rootOf('postgres'));
export const hasServers = hasPostgres && existsSync(rootOf('redis'));

/** The flags of `import`, for skein and for docker. @param more further lines of a Dockerfile */
export function changeFlags(server: ServerName, ...more: readonly string[]): readonly string[] {
  return [...OFFICIAL_CHANGES[server], ...more].flatMap((change) => ['--change', change]);
}

/** The command that imports the server under that name. */
export function importCommand(
  server: ServerName,
  name: string,
  ...more: readonly string[]
): readonly string[] {
  return ['import', ...changeFlags(server, ...more), rootOf(server), name];
}

/**
 * Makes the images of deploy/examples/guestbook.
 * @param image runs `skein image` with these words, for a node that has web:1
 */
export async function makeServerImages(
  image: (...words: readonly string[]) => Promise<unknown>,
): Promise<void> {
  const postgres = `set -e; [ -e $PGDATA/PG_VERSION ] || { echo $POSTGRES_PASSWORD >/tmp/pw; initdb -N --no-locale --pwfile=/tmp/pw
    echo host all all all scram-sha-256 >>$PGDATA/pg_hba.conf; }; exec postgres -h 0.0.0.0 -k /tmp`;
  const start = ['sh', '-c', 'busybox chown postgres $PGDATA; exec busybox su -p postgres -c "$0"', postgres];
  const path = 'ENV PATH=/postgres/bin:/usr/bin:/bin';
  await image(...importCommand('postgres', 'postgres:17', `CMD ${JSON.stringify(start)}`, path));
  await image(...importCommand('redis', 'redis:7', 'CMD ["redis-server","--protected-mode","no"]'));
  await image('tag', 'web:1', 'busybox:musl');
}
