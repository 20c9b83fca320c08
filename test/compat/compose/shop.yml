# A project as people write them: a health check that another service waits for, a volume, two networks and a port.
services:
  web:
    image: web:1
    init: true
    restart: unless-stopped
    ports: ["8080:80"]
    volumes: ["data:/data"]
    networks:
      default:
      back: { aliases: [store] }
    healthcheck: { test: "wget -qO- http://127.0.0.1/", interval: 200ms, retries: 50 }
  worker:
    image: web:1
    init: true
    command: sh -c 'echo at work; exec sleep 1000'
    mem_limit: 64m
    volumes: ["data:/data:ro", /scratch]
    networks: [back]
    depends_on:
      web: { condition: service_healthy }
volumes:
  data:
networks:
  back: { internal: true }
