#!/bin/sh
# Acts as the entrypoint of the official image. Redis itself refuses the file of a newer version.
set -e
[ "$1" = redis-server ] || exec "$@"
if [ "$(id -u)" = 0 ]; then
  chown redis:redis /data
  exec start-stop-daemon --start --pidfile /none --chuid redis --startas "$0" -- "$@"
fi
exec "$@" --dir /data --protected-mode no
