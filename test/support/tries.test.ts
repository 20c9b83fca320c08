// How often test/run.sh tries a test. Its steps run here on a scratch project whose tests fail at first.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { ROOT } from '../rules/sources.ts';

const ONE_TRY = [
  'manager/raft/log.test.ts',
  'test/sim/sim.test.ts',
  'test/lab/no_drop.test.ts',
  ...['kill9', 'partition', 'no_drop', 'force', 'container_chaos', 'backup', 'full_disk', 'brand_new'].map(
    (name) => `test/cluster/${name}.test.ts`,
  ),
];
const UNSTEADY = 'test/cluster/ui.test.ts';
const BROKEN = 'test/compat/stacks.test.ts';

function scratchFolder(): string {
  const root = mkdtempSync(join(tmpdir(), 'skt-tries-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  return root;
}

function writeTest(path: string, failures: number): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(
    path,
    `import { appendFileSync, statSync } from 'node:fs';
    it.runIf(false)('lacks its tool', () => {});
    it('fails at first', () => {
      appendFileSync('${path}.tries', 'x');
      expect(statSync('${path}.tries').size).toBeGreaterThan(${failures});
    });`,
  );
}

it('tests of safety have one try, and other cluster tests two, which the output names', async () => {
  const root = scratchFolder();
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
  writeFileSync(join(root, 'config.mjs'), 'export default { test: { globals: true, isolate: false } };');
  for (const file of [...ONE_TRY, UNSTEADY]) {
    writeTest(join(root, file), 1);
  }
  writeTest(join(root, BROKEN), 2);
  const script = 'cd "$0"; reports=.; . "$1"; suite all 100 --config config.mjs .test.ts; sum_up';
  const { code, stdout } = await run('bash', ['-c', script, root, join(ROOT, 'test/steps.sh')], {
    mayFail: true,
  });

  const tries = (file: string) => readFileSync(join(root, `${file}.tries`)).length;
  expect(ONE_TRY.filter((file) => tries(file) !== 1)).toEqual([]);
  expect([UNSTEADY, BROKEN].map(tries)).toEqual([2, 2]);
  expect(/^run twice, look why: (.*)/m.exec(stdout)?.[1]?.split(' ').sort()).toEqual([UNSTEADY, BROKEN]);
  expect(stdout).toMatch(/s in all.*^FAILED: \S+\n {2}fails at first: AssertionError/ms);
  expect(stdout).toMatch(/^all tests took \d+ s$/m);
  expect(stdout.split('\n').at(-2)).toBe(
    `1 passed, ${ONE_TRY.length + 1} failed, ${ONE_TRY.length + 2} skipped`,
  );
  expect(code).toBe(1);
});

it('steps that run aside count like others, also if they are cut off', async () => {
  const script = `reports=$0; . "$1"
    steps() { gate good true; gate "isn't good" false; skip third 'no tool'; }
    gate first true; aside some steps; aside cut exit; rejoin some; rejoin cut; sum_up`;
  const { code, stdout } = await run('bash', ['-c', script, scratchFolder(), join(ROOT, 'test/steps.sh')], {
    mayFail: true,
  });
  expect(stdout).toMatch(/^FAILED: isn't good$.*^FAILED: cut did not end$.*\d s {2}isn't good$/ms);
  expect(stdout.split('\n').at(-2)).toBe('2 passed, 2 failed, 1 skipped');
  expect(code).toBe(1);
});

it('no test and no config makes vitest itself try again', async () => {
  const search = ['-rnE', String.raw`\bretry: ([1-9]|\{)|--retry[= ][1-9]`, '--exclude-dir=node_modules'];
  const files = ['*.test.ts', '*.config.ts', 'run.sh', 'steps.sh'].map((name) => `--include=${name}`);
  expect(await run('grep', [...search, ...files, ROOT], { mayFail: true })).toMatchObject({
    code: 1,
    stdout: '',
  });
});

it('npm test says what to run in a fresh clone', async () => {
  const root = scratchFolder();
  for (const name of ['package.json', 'test']) {
    symlinkSync(join(ROOT, name), join(root, name));
  }
  const { code, stderr } = await run('npm', ['--prefix', root, 'test'], { mayFail: true });
  expect(stderr).toMatch(/need: vitest.*deploy\/prepare.sh --test/);
  expect(code).toBe(1);
});
