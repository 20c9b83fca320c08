#!/bin/sh
# Acts as the entrypoint of the official image. An empty folder gets a new database, and then the scripts of initdb.d,
# while the server has no TCP port. A folder with a database is served as it is, also if those scripts were cut short.
# PostgreSQL itself refuses the folder of another major version.
set -e
[ "$1" = postgres ] || exec "$@"
if [ "$(id -u)" = 0 ]; then
  [ -z "$POSTGRES_PASSWORD_FILE" ] || POSTGRES_PASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
  export POSTGRES_PASSWORD
  mkdir -p "$PGDATA" /var/run/postgresql
  chown postgres:postgres "$PGDATA" /var/run/postgresql
  chmod 700 "$PGDATA"
  exec start-stop-daemon --start --pidfile /none --chuid postgres --startas "$0" -- "$@"
fi
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  if [ -z "$POSTGRES_PASSWORD" ] && [ "$method" != trust ]; then
    echo 'A new database needs POSTGRES_PASSWORD, POSTGRES_PASSWORD_FILE or POSTGRES_HOST_AUTH_METHOD=trust.' >&2
    exit 1
  fi
  user=${POSTGRES_USER:-postgres}
  database=${POSTGRES_DB:-$user}
  (umask 77 && echo "$POSTGRES_PASSWORD" >/tmp/password)
  # Small segments keep moves and backups short.
  initdb --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1 --username="$user" --pwfile=/tmp/password
  rm /tmp/password
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf"
  pg_ctl -w -o '-c listen_addresses=' start
  [ "$database" = postgres ] || createdb -U "$user" "$database"
  for script in /docker-entrypoint-initdb.d/*.sql; do
    [ ! -e "$script" ] || psql -U "$user" -d "$database" -v ON_ERROR_STOP=1 -f "$script"
  done
  pg_ctl -w -m fast stop
fi
unset POSTGRES_PASSWORD
exec "$@" -h 0.0.0.0 -c shared_buffers=8MB -c jit=off
