import { defineConfig } from 'vitest/config';

const files = (names: readonly string[]): string[] => names.map((name) => `test/cluster/${name}.test.ts`);
/** Short in the usual run, and minutes each in `test/run.sh long`. */
const LONGER = files([
  'figures',
  'force',
  'force_members',
  'kill9',
  'container_chaos',
  'no_drop',
  'encrypted',
  'network_chaos',
  'propagation',
  'host_loss',
]).concat(
  'daemon/api/routes/container_create.test.ts',
  'test/install/debian.test.ts',
  'test/install/npm.test.ts',
  'test/compat/compose.test.ts',
  'test/compat/build_judge.test.ts',
);
const long = process.env['SKEIN_LONG_TESTS'] === '1';

// Tests on real daemons share one lab: one file at a time, in the order of their names.
export default defineConfig({
  test: {
    root: new URL('..', import.meta.url).pathname,
    include: long ? LONGER : ['cluster', 'compat', 'install'].map((folder) => `test/${folder}/**/*.test.ts`),
    fileParallelism: false,
    pool: 'forks',
    testTimeout: 120_000,
    hookTimeout: 180_000,
    // These tests time real processes: one stall of a shared machine is no failure, two in a row are.
    retry: 1,
  },
});
