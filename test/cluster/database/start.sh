#!/bin/sh
# Makes a new database in an empty volume, as the usual images do. So a task on the wrong node serves, without the rows.
set -e
export PGDATA=${PGDATA:-/data/db}
if [ "$(busybox id -u)" = 0 ]; then
  busybox mkdir -p $PGDATA
  busybox chown postgres:postgres $PGDATA
  exec busybox su -p postgres -c "exec sh $0"
fi
if [ ! -e $PGDATA/PG_VERSION ]; then
  /postgres/bin/initdb --auth=trust --no-locale
  printf 'local all all trust\nhost all all all trust\n' | busybox dd of=$PGDATA/pg_hba.conf conv=fsync
  echo 'create table written (id integer primary key)' | /postgres/bin/postgres --single postgres
fi
exec /postgres/bin/postgres -h 0.0.0.0 -k /tmp
