#!/bin/sh
# Acts as the entrypoint of the official image. Each variable GITEA__SECTION__KEY becomes a setting, and _0X2E_ in its
# name is a dot. With the suffix __FILE, the value is read from a file. Gitea itself makes and updates its schema.
set -e
[ "$1" = gitea ] || exec "$@"
settings=/etc/gitea/app.ini
(umask 77 && : >$settings)
for variable in $(env | grep -o '^GITEA__[^=]*'); do
  value=$(env | sed -n "s/^$variable=//p")
  name=${variable#GITEA__}
  if [ "$name" != "${name%__FILE}" ]; then
    name=${name%__FILE}
    value=$(cat "$value")
  fi
  section=$(echo "${name%%__*}" | sed 's/_0X2E_/./g')
  printf '[%s]\n%s = %s\n' "$section" "${name#*__}" "$value" >>$settings
done
chown git:git /var/lib/gitea $settings
export GITEA_WORK_DIR=/var/lib/gitea HOME=/var/lib/gitea USER=git
shift
exec start-stop-daemon --start --pidfile /none --chuid git --startas /usr/bin/gitea -- --config $settings "$@"
