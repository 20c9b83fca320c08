# The parts of `test/run.sh long`. Each has an hour, and needs no other part. test/run.sh sources this file.
# shellcheck shell=bash
PART_SECONDS=3600
LONG_PARTS=(units simulator raft networks load domains data recipes upgrades compat install release soak-{1..3}
  kernels arm64 mirror-commands mirror-upgrade mirror-faults-{1..6})

long_suite() { SKEIN_LONG_TESTS=1 suite "$part" $PART_SECONDS --config "$@"; }
on_daemons() { long_suite test/cluster.config.ts "$@"; }
on_machines() { if_machines "$part" long_suite test/lab.config.ts "$@"; }

long_part() {
  local part=$1 number=${1##*-}
  case $part in
    units)
      long_suite vitest.config.ts test/fuzz/fuzz.test.ts test/compose/agreement.test.ts test/loops/{,job_}census.test.ts \
        worker/network/test/many_nodes.test.ts worker/proxy/test/ worker/backup/restore_data.test.ts \
        daemon/api/containers/container_create.test.ts
      ;;
    simulator) gate simulator timeout --foreground $PART_SECONDS npm run --silent sim -- --from 13 --seeds 400 ;;
    raft) on_daemons test/cluster/{force,force_members,kill9,manager_snapshot}.test.ts ;;
    networks) on_daemons test/cluster/{encrypted,host_loss,host_shapes,names_under_load,network_chaos,propagation}.test.ts ;;
    load) on_daemons test/cluster/{container_chaos,figures,no_drop}.test.ts ;;
    domains) on_daemons test/cluster/{alerts,certificates,dns_challenge,domains,roles}.test.ts ;;
    data) on_daemons test/cluster/{backup_disaster,backup_leader,backup_volumes,database,stack,stack_daily,stack_pushes,volume_move}.test.ts ;;
    recipes)
      gate "images of $part" deploy/soak-images.sh gitea postgres-debian{12,13}
      on_daemons test/cluster/recipes.test.ts
      ;;
    upgrades) on_daemons test/cluster/upgrade/ ;;
    compat)
      gate "dockerd of $part" deploy/dockerd.sh
      on_daemons test/compat/
      ;;
    install) on_daemons test/install/{access,cluster_up,cluster_up_archive,debian,move_from_swarm,npm,tutorial}.test.ts ;;
    release) on_daemons test/install/{apt,release}.test.ts ;;
    soak-*)
      gate "images of $part" deploy/soak-images.sh
      SKEIN_SEEDS=$number on_daemons test/cluster/soak.test.ts
      ;;
    kernels) on_machines test/lab/{kernel_units,machines,small_server}.test.ts ;;
    arm64)
      command -v qemu-system-aarch64 >/dev/null || { skip arm64 'qemu-system-arm cannot be installed here'; return; }
      on_machines test/lab/arm64.test.ts
      ;;
    mirror-commands) on_machines test/lab/mirror_{commands,growth}.test.ts ;;
    mirror-upgrade) on_machines test/lab/mirror_upgrade.test.ts ;;
    mirror-faults-*) SKEIN_SEEDS=$number on_machines test/lab/mirror_faults.test.ts ;;
  esac
}
