# A guest book: `curl -d hello https://DOMAIN` signs it, and `curl https://DOMAIN` reads it.
x-app: &app
  build: ./app
  init: true
  # The image inherits this VOLUME from postgres:17. Without a tmpfs, it would tie web to one node.
  tmpfs: [/var/lib/postgresql/data]
  environment:
    PGHOST: db
    PGUSER: postgres
    PGPASSWORD: ${DB_PASSWORD:?write DB_PASSWORD=... into .env}

services:
  web:
    <<: *app
    restart: unless-stopped
    labels:
      skein.domain: ${DOMAIN:-guestbook.localhost}:8080
    volumes: ["./title.txt:/app/title.txt:ro"]
    depends_on:
      migrate: { condition: service_completed_successfully }
      cache: { condition: service_healthy }
    healthcheck:
      test: [CMD, busybox, wget, -q, --spider, "http://web:8080/health"]
      interval: 1s
    deploy:
      update_config: { order: start-first, monitor: 1s }

  migrate:
    <<: *app
    command: [sh, /app/migrate.sh]
    depends_on:
      db: { condition: service_healthy }

  db:
    image: postgres:17
    restart: unless-stopped
    shm_size: 128m
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: ["./data:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres]
      start_period: 2m
      start_interval: 1s

  cache:
    image: redis:7
    restart: unless-stopped
    tmpfs: [/data]
    healthcheck:
      test: [CMD, redis-cli, ping]
      start_period: 1m
      start_interval: 1s
