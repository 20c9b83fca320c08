#!/bin/sh
# `rows?7` stores the row 7, and `rows` lists all. The last line is `done` if the database has answered.
printf 'Content-Type: text/plain\r\n\r\n'
case $QUERY_STRING in
  '' | *[!0-9]*) query='select id from written' ;;
  *) query="insert into written values ($QUERY_STRING)" ;;
esac
PGCONNECT_TIMEOUT=2 /postgres/bin/psql -h db -U postgres -qAtc "$query" 2>&1 && echo done
