import { defineConfig } from 'vitest/config';

const files = (names: readonly string[]): string[] => names.map((name) => `test/cluster/${name}.test.ts`);
/** Short in the usual run, and minutes each in `test/run.sh long`. */
const LONGER = files([
  'alerts',
  'backup_disaster',
  'backup_leader',
  'backup_volumes',
  'certificates',
  'database',
  'dns_challenge',
  'domains',
  'figures',
  'force',
  'force_members',
  'kill9',
  'container_chaos',
  'no_drop',
  'operator',
  'names_under_load',
  'encrypted',
  'network_chaos',
  'propagation',
  'roles',
  'host_loss',
  'host_shapes',
  'upgrade',
  'volume_move',
  'stack',
  'stack_daily',
]).concat(
  'daemon/api/containers/container_create.test.ts',
  'worker/backup/restore_data.test.ts',
  'test/install/access.test.ts',
  'test/install/debian.test.ts',
  'test/install/cluster_up.test.ts',
  'test/install/cluster_up_archive.test.ts',
  'test/install/move_from_swarm.test.ts',
  'test/install/npm.test.ts',
  'test/install/tutorial.test.ts',
  'test/compat/any_node.test.ts',
  'test/compat/container_changes.test.ts',
  'test/compat/container_commands.test.ts',
  'test/compat/container_files.test.ts',
  'test/compat/container_options.test.ts',
  'test/compat/system_commands.test.ts',
  'test/compat/compose.test.ts',
  'test/compat/buildx.test.ts',
  'test/compat/dockerd.test.ts',
  'test/compat/build_judge.test.ts',
);
/** These mostly wait and make no load. So two run at a time, each on a lab of its own. */
const PAIRED = files([
  'access',
  'attachable',
  'autolock',
  'backup',
  'backup_disaster',
  'backup_leader',
  'backup_locked',
  'backup_volumes',
  'certificates',
  'client_address',
  'compose_patterns',
  'container',
  'container_chaos',
  'diagnosis',
  'domains',
  'encrypted',
  'full_disk',
  'full_root',
  'host_loss',
  'host_networks',
  'host_shapes',
  'idle_daemon',
  'images',
  'ipv6_only',
  'laptop',
  'leaderless',
  'local_services',
  'main_job',
  'network_features',
  'network_truth',
  'network_use',
  'nodes',
  'operator',
  'overlay',
  'propagation',
  'refusals',
  'roles',
  'root_rotation',
  'secrets',
  'settings',
  'stack',
  'stack_daily',
  'traefik',
  'ui',
  'ui_large',
  'update',
  'upgrade',
  'volume_move',
  'volume_plugins',
  'volumes',
]).concat('test/compat/**/*.test.ts');
/** Each keeps one processor busy. So they run beside each other, and beside no cluster under faults. */
const PACKAGES = ['test/install/**/*.test.ts'];
const ALL = ['cluster', 'compat'].map((folder) => `test/${folder}/**/*.test.ts`);
const long = process.env['SKEIN_LONG_TESTS'] === '1';

const alone = { name: 'alone', maxWorkers: 1, sequence: { groupOrder: 1 } };
const paired = {
  name: 'paired',
  maxWorkers: 2,
  sequence: { groupOrder: 2 },
  setupFiles: ['test/cluster/support/claim_lab.ts'],
};
const groups = long
  ? [{ ...alone, include: LONGER }]
  : [
      { ...alone, include: ALL, exclude: PAIRED },
      { ...paired, include: PAIRED },
      { ...paired, name: 'packages', sequence: { groupOrder: 3 }, include: PACKAGES },
    ];

export default defineConfig({
  test: {
    root: new URL('..', import.meta.url).pathname,
    projects: groups.map((test) => ({ extends: true, test })),
    pool: 'forks',
    setupFiles: ['test/support/stall_guard.ts'],
    // These limits only end a test that hangs.
    testTimeout: 240_000,
    hookTimeout: 240_000,
    expect: { poll: { timeout: 30_000 } },
  },
});
