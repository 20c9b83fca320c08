# A database and its web servers. No label or constraint protects the data.
services:
  db:
    image: postgres:test
    command: [sh, /start.sh]
    volumes: [data:/var/lib/postgresql/data]
    configs:
      - { source: start, target: /start.sh }
  web:
    image: postgres:test
    init: true
    command: [busybox, httpd, -f, -p, "0.0.0.0:80", -h, /www]
    volumes:
      - { type: tmpfs, target: /var/lib/postgresql/data }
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
