services:
  db:
    image: postgres:test
    environment: { PGDATA: /var/lib/postgresql/data }
    # The node copies the image's database into a new volume. PostgreSQL trusts that those files are on the disk.
    command: [sh, -c, busybox sync -f $$PGDATA && exec sh /start.sh]
    stop_signal: SIGINT
    ports:
      - { target: 5432, published: 5432, mode: host }
    volumes: [data:/var/lib/postgresql/data]
    configs:
      - { source: start, target: /start.sh }
volumes:
  data:
    labels:
      skein.mirror: ${SIZE}
configs:
  start: { file: ../../cluster/database/start.sh }
