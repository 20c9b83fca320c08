import { defineConfig } from 'vitest/config';

// Histories need processor time: each file keeps one core busy for a minute or two.
export default defineConfig({
  test: {
    root: new URL('..', import.meta.url).pathname,
    include: ['test/sim/**/*.test.ts'],
    pool: 'forks',
    maxWorkers: '100%',
    // In test/run.sh they get only the processor time that other tests leave.
    testTimeout: 3_600_000,
  },
});
