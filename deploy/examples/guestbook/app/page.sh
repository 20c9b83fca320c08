#!/bin/sh
# Stores the body of a POST as an entry, counts the visit in Redis, and lists all entries.
sql() { psql -qAt -v ON_ERROR_STOP=1 "$@"; }
fail() { printf 'Status: 503 Service Unavailable\r\n\r\n'; exit; }

if [ "$REQUEST_METHOD" = POST ]; then
  text=$(busybox head -c 200)
  echo "insert into entries (text) values (:'text')" | sql -v "text=$text" || fail
fi
entries=$(sql -c 'select text from entries order by id') || fail
visits=$(printf 'INCR visits\r\nQUIT\r\n' | busybox nc -w 2 cache 6379 | busybox tr -dc 0-9)
read -r title </app/title.txt
printf 'Content-Type: text/plain; charset=utf-8\r\n\r\n%s, visit %s\n%s\n' "$title" "$visits" "$entries"
