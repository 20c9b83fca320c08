// The parts of the long run forget no test. Their steps are replaced here by ones that print what they would run.
import { expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { ROOT } from '../rules/sources.ts';

const inProject = (script: string, mayFail = false) =>
  run('bash', ['-ec', `cd "$0"; ${script}`, ROOT], { mayFail });
const linesOf = async (script: string) => (await inProject(script)).stdout.trim().split('\n');

/** The scripts of `deploy` only fetch what a part needs. */
const PRINT_PARTS = `. test/long_parts.sh
  suite() { echo "$1" "\${@:5}"; }; if_machines() { "\${@:2}"; }; qemu-system-aarch64() { :; }
  gate() { [[ $2 = deploy/* ]] || echo "$1"; }
  for name in "\${LONG_PARTS[@]}"; do long_part "$name"; done`;
const TESTS = '--include=*.test.ts cli daemon manager shared test worker';
/** This file, and two that run only with SKEIN_LAB_MACHINES=1 (docs/design/lab.md). */
const IN_NO_PART = ['test/lab/no_drop.test.ts', 'test/lab/speed.test.ts', 'test/support/long_parts.test.ts'];

it('each part runs one step, and each file with a long form is in a part', async () => {
  const steps = (await linesOf(PRINT_PARTS)).map((line) => line.split(' '));
  expect(steps.map(([name]) => name)).toEqual(
    await linesOf(`. test/long_parts.sh; printf '%s\\n' "\${LONG_PARTS[@]}"`),
  );

  const filters = steps.flatMap((words) => words.slice(1));
  const all = await linesOf(`grep -rl . ${TESTS}`);
  expect(filters.filter((filter) => !all.some((file) => file.startsWith(filter)))).toEqual([]);
  const long = await linesOf(`grep -rlwE 'SKEIN_LONG_TESTS|isLong|clientsOfThisRun' ${TESTS}`);
  expect(long.filter((file) => !filters.some((filter) => file.startsWith(filter))).sort()).toEqual(
    IN_NO_PART,
  );
});

it.each(['lnog', 'long mirrors', 'quick units'])(
  '`test/run.sh %s` is refused with the names of the parts',
  async (words) => {
    expect(await inProject(`test/run.sh ${words}`, true)).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining('mirror-commands'),
    });
  },
);
