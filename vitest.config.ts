import { defineConfig } from 'vitest/config';

const NOT_UNITS = [
  'node_modules/**',
  'dist/**',
  'dist-sim/**',
  'dist-fuzz/**',
  'test/cluster/**',
  'test/compat/**',
  'test/install/**',
  'test/lab/**',
  'test/sim/**',
];

/** These replace modules, change the namespaces, signals or environment of their process. */
const ALONE = [
  'worker/**/*.test.ts',
  'shared/{file_tree,system_calls}/*.test.ts',
  'shared/rpc/**/*.test.ts',
  'cli/client/ssh.test.ts',
  'cli/contexts/reach.test.ts',
  'daemon/api/containers/json/container_stats.test.ts',
  'daemon/host/machine_state.test.ts',
  'shared/free_memory.test.ts',
  'manager/certificates/acme/{client,pebble}.test.ts',
  'manager/store/tables/freeze.test.ts',
  'shared/identity/unwatched.test.ts',
  'test/hostile/bad_frames.test.ts',
  'test/loops/*census.test.ts',
];

export default defineConfig({
  test: {
    // These limits only end a test that hangs.
    testTimeout: 90_000,
    // Some files also run on an emulated processor (test/lab/kernel_units.test.ts), and projects ignore the flag for this.
    hookTimeout: 90_000,
    expect: { poll: { timeout: 30_000 } },
    pool: 'forks',
    // Left to itself vitest spares a processor, which of two is half of them.
    maxWorkers: '100%',
    projects: [
      { extends: true, test: { name: 'alone', include: ALONE } },
      // The others share processes, because loading the modules anew takes longer than most of their tests.
      {
        extends: true,
        test: {
          name: 'shared',
          include: ['**/*.test.ts'],
          exclude: [...NOT_UNITS, ...ALONE],
          isolate: false,
        },
      },
    ],
  },
});
