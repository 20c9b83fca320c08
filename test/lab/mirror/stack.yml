services:
  db:
    image: postgres:test
    user: postgres
    command: [sh, /start.sh]
    stop_signal: SIGINT
    ports:
      - { target: 5432, published: 5432, mode: host }
    volumes: [data:/data]
    configs:
      - { source: start, target: /start.sh }
volumes:
  data:
    labels:
      skein.mirror: ${SIZE}
configs:
  start: { file: ../../cluster/database/start.sh }
