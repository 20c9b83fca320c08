# A database and its web servers. No label or constraint protects the data.
services:
  db:
    image: postgres:test
    user: postgres
    command: [sh, /start.sh]
    stop_signal: SIGINT
    volumes: [data:/data]
    configs:
      - { source: start, target: /start.sh }
  web:
    image: postgres:test
    init: true
    command: [busybox, httpd, -f, -p, "0.0.0.0:80", -h, /www]
    ports: ["8080:80"]
    configs:
      - { source: rows, target: /www/cgi-bin/rows, mode: 0755 }
    deploy:
      replicas: 3
volumes:
  data:
configs:
  start: { file: start.sh }
  rows: { file: rows.sh }
