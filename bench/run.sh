#!/usr/bin/env bash
# Builds if need be and runs one bench: ./bench/run.sh any_node|backup|backup_volumes|build|cluster_up|command|containers|converge|counters|deploys|failover|figures|force|guard|https|image_store|image_travel|logs|net|propagation|pull|raft|scale|stack|stack_change|store|volume_move|watching [OPTIONS]
# The machine should be idle; figures of a busy one say little, ratios of the same run a little more.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
name=${1:?usage: bench/run.sh any_node|backup|backup_volumes|build|cluster_up|command|containers|converge|counters|deploys|failover|figures|force|guard|https|image_store|image_travel|logs|net|propagation|pull|raft|scale|stack|stack_change|store|volume_move|watching [OPTIONS]}
shift
[ -e "bench/$name.ts" ] || { echo "bench: no such bench: $name" >&2; exit 1; }
./deploy/prepare.sh --dev >&2
case $name in build | containers | converge | net | pull | stack | stack_change) ./deploy/dockerd.sh ;; esac
case $name in build | stack_change) ./deploy/docker-tools.sh ;; esac
[ "$name" != https ] || ./deploy/conda-tool.sh traefik-3 traefik=3 || { echo "bench: Traefik needs micromamba" >&2; exit 1; }
tools=
case $name in
  build | cluster_up) tools=mmdebstrap ;;
  backup | backup_volumes) tools=restic ;;
  logs) tools=zstd ;;
  command) tools=docker ;;
  volume_move) tools=rsync ;;
  https) tools='haproxy wrk openssl curl' ;;
  raft) tools=etcd ;;
  net) tools='iperf3 wrk sockperf' ;;
  pull | image_travel) tools=docker-registry ;;
esac
package_of() { case $1 in etcd) echo etcd-server ;; docker) echo docker.io ;; *) echo "$1" ;; esac; }
for tool in $tools; do
  command -v "$tool" >/dev/null || { echo "bench: $tool is missing: apt-get install $(package_of "$tool")" >&2; exit 1; }
done
exec node "dist/bench/$name.js" "$@"
