# Gitea with PostgreSQL. deploy/soak-images.sh makes the images.
services:
  server:
    image: gitea:1.25
    environment:
      RELEASE: ${RELEASE:-1}
      GITEA__database__DB_TYPE: postgres
      GITEA__database__HOST: db:5432
      GITEA__database__NAME: gitea
      GITEA__database__USER: gitea
      GITEA__database__PASSWD__FILE: /run/secrets/database_password
      GITEA__server__ROOT_URL: https://${DOMAIN:?}/
      GITEA__server__DISABLE_SSH: "true"
      GITEA__security__INSTALL_LOCK: "true"
      # The cheapest hash, because each write logs in.
      GITEA__security__PASSWORD_HASH_ALGO: pbkdf2_v1
      GITEA__cron_0X2E_update_checker__ENABLED: "false"
      GITEA__log__LEVEL: warn
    labels:
      skein.domain: ${DOMAIN}:3000
    secrets:
      - database_password
      - rotating
    volumes:
      - data:/var/lib/gitea
    depends_on:
      db:
        condition: service_healthy
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:3000/api/healthz"]
      interval: 5s
      timeout: 10s
      retries: 6
      start_period: 3m

  db:
    image: postgres:debian${DATABASE_DEBIAN:-12}
    environment:
      RELEASE: ${RELEASE:-1}
      POSTGRES_USER: gitea
      POSTGRES_DB: gitea
      POSTGRES_PASSWORD_FILE: /run/secrets/database_password
    secrets:
      - database_password
    volumes:
      - database:/var/lib/postgresql/data
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, gitea]
      interval: 5s
      timeout: 10s
      retries: 6
      start_period: 3m

volumes:
  data:
  database:

secrets:
  database_password:
    file: ./database.secret
  rotating:
    file: ./rotating.secret
