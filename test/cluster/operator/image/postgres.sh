#!/bin/sh
# Acts as the entrypoint of the official image. An empty folder gets a new database, and then the scripts of initdb.d,
# while the server has no TCP port. A folder with a database is served as it is, also if those scripts were cut short.
set -e
if [ "$(id -u)" = 0 ]; then
  chown postgres:postgres "$PGDATA"
  chmod 700 "$PGDATA"
  exec start-stop-daemon --start --pidfile /none --chuid postgres --startas "$0" -- "$@"
fi
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --auth=trust --no-locale --wal-segsize=1
  pg_ctl -w -o "-c listen_addresses= -k /tmp" start
  for script in /docker-entrypoint-initdb.d/*.sql; do
    psql -h /tmp -v ON_ERROR_STOP=1 -f "$script"
  done
  pg_ctl -w -m fast stop
fi
exec postgres -h 0.0.0.0 -k /tmp -c shared_buffers=8MB
