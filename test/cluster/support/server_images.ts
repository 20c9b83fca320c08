// The images of deploy/examples/guestbook without a registry: Debian's servers under the usual names, and with their manners.
import { existsSync } from 'node:fs';

const CACHE = '/var/cache/skein-test';
export const hasServers = existsSync(`${CACHE}/postgres.tar`) && existsSync(`${CACHE}/redis.tar`);

/** @param image runs `skein image` with these words, for a node that has web:1 */
export async function makeServerImages(
  image: (...words: readonly string[]) => Promise<unknown>,
): Promise<void> {
  const postgres = `set -e; [ -e $PGDATA/PG_VERSION ] || { echo $POSTGRES_PASSWORD >/tmp/pw; initdb -N --no-locale --pwfile=/tmp/pw
    echo host all all all scram-sha-256 >>$PGDATA/pg_hba.conf; }; exec postgres -h 0.0.0.0 -k /tmp`;
  const start = ['sh', '-c', 'busybox chown postgres $PGDATA; exec busybox su -p postgres -c "$0"', postgres];
  const env = 'ENV PATH=/postgres/bin:/usr/bin:/bin PGDATA=/var/lib/postgresql/data';
  const redis = 'CMD ["redis-server","--protected-mode","no"]';
  await image(
    'import',
    `${CACHE}/postgres.tar`,
    'postgres:17',
    '-c',
    `CMD ${JSON.stringify(start)}`,
    '-c',
    env,
  );
  await image('import', `${CACHE}/redis.tar`, 'redis:7', '-c', redis);
  await image('tag', 'web:1', 'busybox:musl');
}
