#!/bin/sh
# Acts as the entrypoint of the official image. An empty folder gets a new database, and then the scripts of initdb.d,
# while the server has no TCP port. A folder with a database is served as it is, also if those scripts were cut short.
# With MARIADB_AUTO_UPGRADE, the folder of an older version is upgraded in place. That of a newer one is refused.
set -e
[ "$1" = mariadbd ] || exec "$@"
data=/var/lib/mysql
# Small files keep moves and backups short.
options="--datadir=$data --innodb-log-file-size=4M --innodb-buffer-pool-size=16M"
# A full disk can leave tc.log without its header, and MariaDB then never starts. So each container gets a new one.
options="$options --log-tc=/tmp/tc.log"
if [ "$(id -u)" = 0 ]; then
  [ -z "$MARIADB_PASSWORD_FILE" ] || MARIADB_PASSWORD=$(cat "$MARIADB_PASSWORD_FILE")
  export MARIADB_PASSWORD
  chown mysql:mysql $data
  exec start-stop-daemon --start --pidfile /none --chuid mysql --startas "$0" -- "$@"
fi

start_without_port() {
  mariadbd $options --skip-networking &
  for _ in $(seq 600); do
    if mariadb -u root -e 'do 1' 2>/dev/null; then return; fi
    kill -0 $!
    sleep 0.2
  done
  exit 1
}

stop_server() {
  kill $!
  wait $!
}

# Prints 1011 for the first version in its input, if that is 10.11.6.
series() {
  grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | awk -F. 'NR == 1 { print $1 * 100 + $2 }'
}

if [ ! -d $data/mysql ]; then
  mariadb-install-db $options --auth-root-authentication-method=normal --skip-test-db --skip-name-resolve --force
  start_without_port
  mariadb -u root -e "create database $MARIADB_DATABASE"
  if [ -n "$MARIADB_USER" ]; then
    echo "grant all on $MARIADB_DATABASE.* to '$MARIADB_USER'@'%' identified by '$MARIADB_PASSWORD'" | mariadb -u root
  fi
  for script in /docker-entrypoint-initdb.d/*.sql; do
    [ ! -e "$script" ] || mariadb -u root "$MARIADB_DATABASE" <"$script"
  done
  stop_server
fi

own=$(mariadbd --version | series)
# MariaDB 11 has renamed the file.
stored=$(cat $data/mariadb_upgrade_info $data/mysql_upgrade_info 2>/dev/null | series)
if [ "${stored:-0}" -gt "$own" ]; then
  echo "A newer MariaDB has written $data. This one cannot open it." >&2
  exit 1
fi
if [ "${stored:-0}" -lt "$own" ] && [ -n "$MARIADB_AUTO_UPGRADE" ]; then
  start_without_port
  mariadb-upgrade -u root --upgrade-system-tables
  stop_server
fi
unset MARIADB_PASSWORD
exec "$@" $options --skip-name-resolve
