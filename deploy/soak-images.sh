#!/usr/bin/env bash
# Makes the root file systems of the soak's applications, with Debian 12's programs and with Debian 13's.
# Each also gets its folder of deploy/images. An archive is made only if it is missing, or if its recipe has changed.
#   deploy/soak-images.sh [NAME…]      such as postgres-debian12 or gitea. Without a name: all
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=deploy/debian-root.sh
. "$here/debian-root.sh"
cache=/var/cache/skein-test/soak-images

declare -A CODENAMES=([debian12]=bookworm [debian13]=trixie)
declare -A PACKAGES=(
  [postgres]=postgresql
  [mariadb]=mariadb-server-core,mariadb-client-core
  [redis]=redis-server
  [gitea]=git,bash
  [mediawiki]=mediawiki,apache2,libapache2-mod-php,php-cli,php-mysql,php-redis
)

# add_user NAME ID FOLDER…: the user owns the folders, and the first one is its home.
add_user() {
  local name=$1 id=$2
  shift 2
  printf '%s\n' 'root:x:0:0::/root:/bin/sh' "$name:x:$id:$id::/$1:/bin/sh" >etc/passwd
  printf '%s\n' 'root:x:0:' "$name:x:$id:" >etc/group
  install -d -o "$id" -g "$id" "$@"
}

finish_postgres() {
  add_user postgres 999 var/lib/postgresql var/lib/postgresql/data run/postgresql
  ln -s "usr/lib/postgresql/$(ls usr/lib/postgresql)" postgres
  # The compiler for queries is half of the size. Debian's wrappers of the programs need Perl.
  rm -rf usr/lib/*/{libLLVM*,libz3*} usr/lib/llvm-* postgres/lib/{llvmjit*,bitcode} usr/share/postgresql/*/man
  find usr/share/postgresql/*/extension -type f ! -name 'plpgsql*' -delete
}

finish_mariadb() {
  add_user mysql 999 var/lib/mysql run/mysqld
  rm -rf etc/mysql
}

finish_redis() {
  add_user redis 999 data
}

finish_gitea() {
  add_user git 1000 var/lib/gitea etc/gitea
  "$here/conda-tool.sh" gitea gitea=1.25.5
  install /var/cache/skein-test/gitea/bin/gitea usr/bin/gitea
  rm -rf usr/share/gitweb usr/bin/{scalar,git-shell}
  find usr/lib/git-core -type f ! -name git -delete
}

finish_mediawiki() {
  add_user www-data 33 var/www var/lib/mediawiki/{images,cache}
  local php wiki=usr/share/mediawiki
  php=$(ls etc/php)
  ln -s "php$php" usr/bin/php
  ln -s "libphp$php.so" usr/lib/apache2/modules/libphp.so
  install -D "$here/images/mediawiki/etc/php.ini" "etc/php/$php/cli/php.ini"
  install -D "$here/images/mediawiki/etc/php.ini" "etc/php/$php/apache2/php.ini"
  # One skin, one language and no extension leave a quarter of the files.
  rm -rf $wiki/extensions-core var/lib/mediawiki/extensions/* usr/share/apache2 usr/lib/file
  rm -rf $wiki/resources/lib/moment/locale $wiki/vendor/wikimedia/parsoid/baseconfig
  find $wiki/skins -mindepth 1 -maxdepth 1 ! -name MonoBook -exec rm -rf {} +
  find $wiki -path '*/i18n/*' -name '*.json' ! -name en.json -delete
  find $wiki/languages/messages -type f ! -name MessagesEn.php -delete
}

finish_any() {
  rm -rf dev/* var/{cache,lib}/apt usr/share/{doc,man,info,locale,i18n,lintian,perl*,zoneinfo/{right,posix}}
  rm -rf usr/lib/*/{gconv,perl*,libperl*} usr/bin/perl*
  mkdir busybox
  for applet in $(bin/busybox --list); do
    ln -s /bin/busybox "busybox/$applet"
  done
  # The first line of many scripts names it.
  ln -sf /bin/busybox usr/bin/env
}

# make_image NAME: runs in a shell of its own.
make_image() {
  local program=${1%-*} debian=debian12 out=$cache/$1.tar recipe
  [[ $1 != *-* ]] || debian=${1#*-}
  recipe=$({
    echo "${PACKAGES[$program]}"
    declare -f add_user "finish_$program" finish_any
    find "$here/images/$program" -type f | sort | xargs cat
  } | sha256sum)
  if [ -e "$out" ] && [ "$(cat "$out.recipe" 2>/dev/null)" = "$recipe" ]; then
    return
  fi
  # The old archive stays until the new one is whole.
  unpack_debian "$out.new" "base-files,dash,busybox-static,${PACKAGES[$program]}" "${CODENAMES[$debian]}"
  cd "$root"
  "finish_$program"
  finish_any
  tar -C "$here/images/$program" --mode=a+rX --owner=0 --group=0 -c . | tar -x
  tar --numeric-owner -cf "$work/root.tar" .
  mv "$work/root.tar" "$out"
  echo "$recipe" >"$out.recipe"
}

[ $# -gt 0 ] || set -- gitea {postgres,mariadb,redis,mediawiki}-debian{12,13}
for name in "$@"; do
  (make_image "$name")
done
