#!/bin/sh
# Runs each migration in a transaction. All can be repeated.
set -e
for file in /app/migrations/*.sql; do
  echo "applying $file"
  psql -q -v ON_ERROR_STOP=1 --single-transaction -f "$file"
done
