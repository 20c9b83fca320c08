# Added to stack.yml, so that source, target and leader of a move are three hosts.
services:
  db:
    stop_grace_period: 1m
    deploy:
      placement: { constraints: [node.role == worker] }
      restart_policy: { delay: 1s }
  web:
    deploy:
      replicas: 1
      placement: { constraints: [node.role == manager] }
      restart_policy: { delay: 1s }
