// Tests on real daemons. They wait for much of their time, so several files run at once, each on a lab of its own.
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { LABS } from './cluster/support/labs.ts';

/** The long forms make so much load that each needs the whole machine. */
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';

/** These take minutes. They begin first, so that none runs alone at the end. */
const SLOWEST = /\/(stack|two_nodes|soak|tutorial|alert_delivery|no_drop|force_members)\.test\.ts$/;

class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (SLOWEST.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  test: {
    root: new URL('..', import.meta.url).pathname,
    include: ['test/{cluster,compat,install}/**/*.test.ts'],
    pool: 'forks',
    maxWorkers: isLong ? 1 : LABS.length,
    sequence: { sequencer: SlowestFirst },
    setupFiles: ['test/support/stall_guard.ts', 'test/cluster/support/claim_lab.ts'],
    // These limits only end a test that hangs.
    testTimeout: 480_000,
    hookTimeout: 480_000,
    expect: { poll: { timeout: 60_000, interval: 200 } },
  },
});
