// Changes this test's own process, which ends with this file.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { DAEMON_OOM_SCORE, lockUsedCode, lowerOomScore, resetOomScore } from './low_memory.ts';
import { spawnProcess } from './spawn.ts';

const CAP_IPC_LOCK = 14n;
const CAP_SYS_RESOURCE = 24n;

const read = (path: string) => readFileSync(`/proc/${path}`, 'utf8');
const scoreOf = (pid: number) => Number(read(`${pid}/oom_score_adj`));
const has = (capability: bigint) =>
  ((BigInt(`0x${/^CapEff:\t(\w+)/m.exec(read('self/status'))?.[1]}`) >> capability) & 1n) === 1n;
const first = scoreOf(process.pid);

it('lowers the score for this process and its children, and never raises it', () => {
  writeFileSync('/proc/self/oom_score_adj', '1000');
  expect([lowerOomScore(998), lowerOomScore(999)]).toEqual([true, true]);
  expect(execFileSync('cat', ['/proc/self/oom_score_adj'], { encoding: 'utf8' })).toBe('998\n');
});

it.runIf(first === 0)('gives a child the usual score again', () => {
  writeFileSync('/proc/self/oom_score_adj', '1000');
  const child = spawnProcess({ file: 'sleep', args: ['1000'], env: {} });
  onTestFinished(() => child.kill('SIGKILL'));
  resetOomScore(child.pid);
  expect([scoreOf(child.pid), scoreOf(process.pid)]).toEqual([0, 1000]);
});

it("says whether the kernel gave the daemon's score", () => {
  const isLowered = lowerOomScore(DAEMON_OOM_SCORE);
  expect(isLowered).toBe(scoreOf(process.pid) === DAEMON_OOM_SCORE);
  expect(isLowered || !has(CAP_SYS_RESOURCE)).toBe(true);
});

it('gives the daemon the score that its unit does', () => {
  expect(readFileSync('deploy/systemd/skeind.service', 'utf8')).toContain(
    `\nOOMScoreAdjust=${DAEMON_OOM_SCORE}\n`,
  );
});

it.runIf(has(CAP_IPC_LOCK))(
  'locks the code of Node.js as it is used, and nothing that can be written',
  () => {
    expect(lockUsedCode()).toBe(true);
    const locked = read('self/smaps')
      .split(/^(?=[0-9a-f]+-)/m)
      .filter((mapping) => /^VmFlags:.* lo /m.test(mapping));
    expect(locked.some((mapping) => mapping.includes(' r-xp ') && mapping.includes(process.execPath))).toBe(
      true,
    );
    expect(locked.filter((mapping) => /^VmFlags:.* wr /m.test(mapping))).toEqual([]);
  },
);
