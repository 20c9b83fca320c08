#!/usr/bin/env bash
# Makes a small root file system with PostgreSQL's server and a ready database, unless it is there. On an emulated machine,
# each file of an image is dear, and initdb takes minutes. The database has the empty table `written`.
set -euo pipefail
cache=/var/cache/skein-test
out=$cache/ready-postgres.tar
DATA=/var/lib/postgresql/data
[ ! -e "$out" ] || exit 0
"$(dirname "$0")/postgres-image.sh"
root=$(mktemp -d "$out.XXXXXX")
trap 'rm -rf "$root"' EXIT
cd "$root"
tar -xf $cache/postgres.tar
mknod -m 666 dev/null c 1 3
install -d -m 700 -o 999 -g 999 ".$DATA"

as_postgres() { PGDATA=$DATA LC_ALL=C TZ=GMT chroot --userspec=999:999 . "$@"; }
as_postgres /postgres/bin/initdb --no-sync --auth=trust --no-locale --wal-segsize=1 >/dev/null
as_postgres /postgres/bin/postgres --single -c exit_on_error=on -c log_checkpoints=off postgres >/dev/null <<'SQL'
create table written (id integer primary key)
update pg_database set datistemplate = false
drop database template0
drop database template1
SQL
echo 'host all all all trust' >".$DATA/pg_hba.conf"
printf '%s\n' 'shared_buffers = 16MB' 'max_wal_size = 16MB' 'min_wal_size = 2MB' >".$DATA/postgresql.conf"

server=$(readlink postgres)/bin/postgres
libraries=$(chroot . busybox env LD_TRACE_LOADED_OBJECTS=1 "/$server" | grep -o '/[^ ]*')
# Inside the root, because its links to libraries may be absolute.
# shellcheck disable=SC2086
chroot . busybox tar -chf small.tar "$(chroot . busybox which busybox)" bin/sh etc/passwd etc/group tmp "$server" $libraries \
  usr/share/postgresql/*/timezonesets "$DATA" 2>tar.log || { cat tar.log >&2; exit 1; }
tar -rf small.tar --no-recursion postgres "$(readlink postgres)/lib"
mv small.tar "$out"
