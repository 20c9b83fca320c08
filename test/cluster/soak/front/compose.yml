# A site without data, behind a login.
services:
  web:
    image: web:1
    init: true
    environment:
      RELEASE: ${RELEASE}
    healthcheck:
      test: [CMD, /bin/busybox, wget, -qO/dev/null, "http://127.0.0.1/"]
      interval: 5s
      start_period: 1m
      start_interval: 500ms
    labels:
      skein.domain: ${DOMAIN}:80
      skein.domain.login: users
    deploy:
      replicas: 2
secrets:
  users:
    file: ./users.txt
