# MediaWiki with MariaDB, Redis for its sessions, and a job that runs its queue. deploy/soak-images.sh makes the images.
x-settings: &settings
  MEDIAWIKI_SERVER: https://${DOMAIN:?}
  MEDIAWIKI_DB_HOST: database
  MEDIAWIKI_DB_NAME: wiki
  MEDIAWIKI_DB_USER: wiki
  MEDIAWIKI_DB_PASSWORD_FILE: /run/secrets/database_password
  MEDIAWIKI_REDIS_HOST: redis

services:
  mediawiki:
    image: mediawiki:debian${WEB_DEBIAN:-12}
    environment:
      <<: *settings
      RELEASE: ${RELEASE:-1}
      MEDIAWIKI_ADMIN_PASSWORD_FILE: /run/secrets/admin_password
    labels:
      skein.domain: ${DOMAIN}:80
    secrets:
      - database_password
      - admin_password
      - rotating
    volumes:
      - images:/var/lib/mediawiki/images
    depends_on:
      database:
        condition: service_healthy
      redis:
        condition: service_healthy
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1/api.php?action=query&format=json"]
      interval: 5s
      timeout: 15s
      retries: 6
      start_period: 5m

  jobs:
    image: mediawiki:debian${WEB_DEBIAN:-12}
    command: [php, maintenance/runJobs.php, --maxtime, "30"]
    user: www-data
    environment: *settings
    secrets:
      - database_password
    deploy:
      mode: replicated-job
      labels:
        skein.schedule: "* * * * *"

  database:
    image: mariadb:debian${DATABASE_DEBIAN:-12}
    environment:
      RELEASE: ${RELEASE:-1}
      MARIADB_DATABASE: wiki
      MARIADB_USER: wiki
      MARIADB_PASSWORD_FILE: /run/secrets/database_password
      MARIADB_AUTO_UPGRADE: "1"
    secrets:
      - database_password
    volumes:
      - database:/var/lib/mysql
    healthcheck:
      test: [CMD, mariadb, -h, 127.0.0.1, -u, root, -e, do 1]
      interval: 5s
      timeout: 10s
      retries: 6
      start_period: 3m

  redis:
    image: redis:debian${DATABASE_DEBIAN:-12}
    volumes:
      - sessions:/data
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 5s
      timeout: 10s
      retries: 6
      start_period: 1m

volumes:
  images:
  database:
  sessions:

secrets:
  database_password:
    file: ./database.secret
  admin_password:
    file: ./admin.secret
  rotating:
    file: ./rotating.secret
