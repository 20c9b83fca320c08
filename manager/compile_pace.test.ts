// When the compiler's pace changes, and that this Node.js knows the flags.
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { VirtualClock } from '../test/support/virtual_clock.ts';
import { CompilePace, pacesOf } from './compile_pace.ts';

function paced() {
  const clock = new VirtualClock();
  const flags: string[] = [];
  const pace = new CompilePace(
    { clock, setFlags: (one) => flags.push(one) },
    { usual: 'usual', quick: 'quick' },
  );
  pace.start();
  const commit = async (count: number, gapMs: number, changes = 1) => {
    for (let at = 0; at < count; at += 1) {
      pace.countCommit(changes);
      await clock.advance(gapMs);
    }
  };
  return { clock, flags, commit };
}

it('the pace stays as usual with 40 commits a second', async () => {
  const { flags, commit } = paced();
  await commit(200, 25);
  expect(flags).toEqual(['usual']);
});

it('the pace stays as usual when commits of many changes come in between', async () => {
  const { flags, commit } = paced();
  for (let round = 0; round < 5; round += 1) {
    await commit(40, 1);
    await commit(1, 1, 100);
  }
  expect(flags).toEqual(['usual']);
});

it('the pace is quick during each burst of commits, and usual after it', async () => {
  const { clock, flags, commit } = paced();
  await commit(500, 10);
  expect(flags).toEqual(['usual', 'quick']);
  await clock.advance(2_000);
  expect(flags).toEqual(['usual', 'quick', 'usual']);
  await commit(100, 10);
  expect(flags).toEqual(['usual', 'quick', 'usual', 'quick']);
});

it('this Node.js knows every flag of its paces', () => {
  const flags = Object.values(pacesOf(process.versions.v8) ?? {}).flatMap((one) => one.split(' '));
  expect(execFileSync(process.execPath, [...flags, '--print', '1'], { encoding: 'utf8' })).toBe('1\n');
});
