#!/bin/sh
# Acts as the entrypoint of the official image. An empty folder gets a new database, and then the scripts of initdb.d,
# while the server has no TCP port. A folder with a database is served as it is, also if those scripts were cut short.
set -e
data=/var/lib/mysql
# Small files keep moves and backups short.
options="--datadir=$data --innodb-log-file-size=4M --innodb-buffer-pool-size=16M"
if [ "$(id -u)" = 0 ]; then
  chown mysql:mysql $data
  exec start-stop-daemon --start --pidfile /none --chuid mysql --startas "$0" -- "$@"
fi
if [ ! -d $data/mysql ]; then
  mariadb-install-db $options --auth-root-authentication-method=normal --skip-test-db --skip-name-resolve --force
  mariadbd $options --skip-networking &
  until mariadb -u root -e 'create database app' 2>/dev/null; do
    kill -0 $!
    sleep 0.2
  done
  for script in /docker-entrypoint-initdb.d/*.sql; do
    mariadb -u root app <"$script"
  done
  kill $!
  wait $!
fi
exec mariadbd $options --skip-name-resolve
