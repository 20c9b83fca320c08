#!/bin/sh
# Before Apache starts, this installs MediaWiki's schema or updates it. It refuses the schema of a newer MediaWiki.
set -e
[ "$1" = apache2 ] || exec "$@"
wiki=/var/lib/mediawiki
chown www-data:www-data $wiki/images

as_web_user() {
  start-stop-daemon --start --pidfile /none --chuid www-data --startas /usr/bin/php -- "$@"
}

step=$(php /schema.php next-step)
if [ "$step" = install ]; then
  # The installer refuses to run beside settings, and writes its own.
  mv /etc/mediawiki/LocalSettings.php /etc/mediawiki/aside.php
  as_web_user $wiki/maintenance/install.php --confpath /tmp --server "$MEDIAWIKI_SERVER" --scriptpath '' \
    --dbserver "$MEDIAWIKI_DB_HOST" --dbname "$MEDIAWIKI_DB_NAME" --dbuser "$MEDIAWIKI_DB_USER" \
    --dbpassfile "$MEDIAWIKI_DB_PASSWORD_FILE" --passfile "$MEDIAWIKI_ADMIN_PASSWORD_FILE" Wiki Admin
  rm /tmp/LocalSettings.php
  mv /etc/mediawiki/aside.php /etc/mediawiki/LocalSettings.php
  php /schema.php record
elif [ "$step" = update ]; then
  as_web_user $wiki/maintenance/update.php --quick --skip-external-dependencies
  php /schema.php record
fi
exec "$@" -DFOREGROUND
