// Sorts the unit tests into projects. `test/run.sh quick` runs "shared" and "alone", and the whole run adds the other two.
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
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

const WORKER_TESTS = readdirSync(new URL('worker', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.test.ts'))
  .map((path) => `worker/${path}`);

function workerTestsWith(words: RegExp): string[] {
  return WORKER_TESTS.filter((path) => words.test(readFileSync(new URL(path, import.meta.url), 'utf8')));
}

/** These ask whether they are root, because they need the real kernel, runc or HAProxy. */
const KERNEL = workerTestsWith(/process\.getuid|\bcanRun/);

/** Tests of size and endurance, of other projects' programs, and of this project's own scripts. */
const HEAVY = [
  '{manager,test/loops}/**/{large_*,heavy_*,*census,torture}.test.ts',
  'test/{deploy,fuzz,support}/*.test.ts',
  'test/hostile/bad_frames.test.ts',
  'test/wire/generated.test.ts',
  '{manager,worker}/**/{pebble,restic}.test.ts',
];

/** These replace modules, measure their process, or change its namespaces, signals or environment. */
const ALONE = [
  ...workerTestsWith(/\bvi\.|\bprocess\.(?!pid\b)|\/proc\/self|node:v8|\/kernel\//),
  'worker/kernel/**/*.test.ts',
  'shared/{file_tree,system_calls}/*.test.ts',
  'shared/rpc/**/*.test.ts',
  'cli/client/ssh.test.ts',
  'cli/contexts/reach.test.ts',
  'daemon/api/containers/json/container_stats.test.ts',
  'daemon/api/streams/console_client.test.ts',
  'daemon/host/machine_state.test.ts',
  'shared/free_memory.test.ts',
  'manager/certificates/acme/client.test.ts',
  'manager/store/tables/freeze.test.ts',
  'shared/identity/unwatched.test.ts',
];

export default defineConfig({
  test: {
    // These limits only end a test that hangs. A test of five seconds may take a minute on a busy machine.
    testTimeout: 300_000,
    // Some files also run on an emulated processor (test/lab/kernel_units.test.ts), and projects ignore the flag for this.
    hookTimeout: 300_000,
    expect: { poll: { timeout: 30_000 } },
    pool: 'forks',
    // Left to itself vitest spares a processor. But many tests wait for a timer, a disk or another program.
    maxWorkers: availableParallelism() + 1,
    projects: [
      { extends: true, test: { name: 'kernel', include: KERNEL } },
      { extends: true, test: { name: 'heavy', include: HEAVY, exclude: KERNEL } },
      { extends: true, test: { name: 'alone', include: ALONE, exclude: [...KERNEL, ...HEAVY] } },
      // The others share processes, because loading the modules anew takes longer than most of their tests.
      {
        extends: true,
        test: {
          name: 'shared',
          include: ['**/*.test.ts'],
          exclude: [...NOT_UNITS, ...KERNEL, ...HEAVY, ...ALONE],
          isolate: false,
        },
      },
    ],
  },
});
