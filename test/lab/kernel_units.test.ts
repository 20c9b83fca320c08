// Runs the unit tests of networking in a virtual machine whose kernel has IPVS. overlay.test.ts then uses IPVS instead of
// nftables, and ipvs_kernel.test.ts runs only here. SKEIN_LAB_MACHINES=1 adds more of them. That includes encryption,
// because this kernel has ESP.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { lab } from '../cluster/support/lab.ts';

/** Each takes a minute and more on an emulated processor. */
const MORE = ['same_port', 'near_callers', 'shut', 'stale_flows', 'encryption', 'leaderless'];
/** The usual run has this test only with nftables. */
const LONG = process.env['SKEIN_LONG_TESTS'] === '1' ? ['drift'] : [];
const FILES = [
  ...['overlay', ...LONG, ...(process.env['SKEIN_LAB_MACHINES'] === '1' ? MORE : [])].map(
    (name) => `test/${name}`,
  ),
  'balance/ipvs_kernel',
].map((name) => `worker/network/${name}.test.ts`);
/** These tests of overlay.test.ts say little about the balancer, so the usual run has them only with nftables. */
const TITLES = LONG.length > 0 ? '.' : '^(?!.*(?:underlay of MTU|resolves names|lets tasks out))';
const TIMEOUT_MS = 600_000;

/** The sources lie on a disk that cannot be written: over it goes a layer in memory. */
const SCRIPT = `
set -e
mkdir -p /tmp/layer /mnt
mount -t tmpfs layer /tmp/layer
mkdir /tmp/layer/upper /tmp/layer/work
mount -t overlay -o lowerdir=/opt/skein,upperdir=/tmp/layer/upper,workdir=/tmp/layer/work layer /mnt
cd /mnt
/etc/lab/skeind stop
export SKEIN_TEST_BALANCER=ipvs
node node_modules/vitest/vitest.mjs run --config vitest.config.ts \\
  -t '${TITLES}' --no-file-parallelism --reporter=verbose --reporter=json --outputFile.json=/tmp/report.json ${FILES.join(' ')} >&2 || true
cat /tmp/report.json
`;

interface Report {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly { readonly status: string }[];
  }[];
}

beforeAll(async () => {
  await lab.down();
  await lab.up(1, { SKEIN_LAB_VM_SOURCES: '1', SKEIN_LAB_VM_MEMORY: '2048' });
});
afterAll(() => lab.down());

test(
  `the unit tests of ${FILES.join(', ')} pass on a kernel with IPVS and ESP`,
  async () => {
    const { stdout, stderr } = await lab.exec('h1', ['bash', '-c', SCRIPT], { timeoutMs: TIMEOUT_MS });
    const report = JSON.parse(stdout.slice(stdout.indexOf('{'))) as Report;
    const failed = stderr.split('\n').filter((line) => /✗|×|Error|FAIL|expected/.test(line));
    expect(failed).toEqual([]);
    expect(report.numFailedTests).toBe(0);
    for (const file of FILES) {
      const result = report.testResults.find(({ name }) => name.endsWith(file));
      const statuses = result?.assertionResults.map(({ status }) => status) ?? [];
      expect([file, statuses.filter((status) => status === 'passed').length > 0]).toEqual([file, true]);
    }
  },
  TIMEOUT_MS,
);
