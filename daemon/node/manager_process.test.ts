// The manager as a process, simulated by a few lines of JavaScript: how its first report reaches the daemon, and how long
// the daemon waits for it.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import koffi from 'koffi';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import type { ManagerConfig, ManagerStart } from '../../shared/protocol/manager_process.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { ManagerProcess } from './manager_process.ts';

const MINUTE_MS = 60_000;
const RESTORE: ManagerStart = {
  kind: 'restore',
  file: '',
  availability: 'active',
  secret: { kind: 'passphrase', text: '' },
};
const JOIN: ManagerStart = { kind: 'join', managers: [] };

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-manager-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

async function processOf(script: string) {
  const entry = join(directory, 'main.mjs');
  await writeFile(entry, `process.stdin.resume().once('end', () => process.exit()); ${script}`);
  const clock = new VirtualClock();
  const simulated = new ManagerProcess(
    { clock, log: silentLogger, takeDirect: () => undefined },
    { entry, onCrash: () => undefined, onLock: () => undefined },
  );
  const start = (how: ManagerStart) => simulated.start({ start: how } as ManagerConfig);
  return { clock, start, stop: () => simulated.stop() };
}

/** While `begin` runs there is no program to start. */
function withoutProgram<T>(begin: () => T): T {
  const { execPath } = process;
  process.execPath = join(directory, 'nowhere');
  try {
    return begin();
  } finally {
    process.execPath = execPath;
  }
}

/** While `begin` runs this process can open nothing more. */
function withoutDescriptors<T>(begin: () => T): T {
  const RLIMIT_NOFILE = 7;
  const libc = koffi.load('libc.so.6');
  const limits = new BigUint64Array(2);
  libc.func('int getrlimit(int resource, uint8_t *limits)')(RLIMIT_NOFILE, new Uint8Array(limits.buffer));
  const setLimits = libc.func('int setrlimit(int resource, const uint8_t *limits)');
  const [, hard = 0n] = limits;
  setLimits(RLIMIT_NOFILE, new Uint8Array(BigUint64Array.of(0n, hard).buffer));
  try {
    return begin();
  } finally {
    setLimits(RLIMIT_NOFILE, new Uint8Array(limits.buffer));
  }
}

it.each([
  ['ENOENT', withoutProgram],
  ['EMFILE', withoutDescriptors],
])('a process that cannot start (%s) is reported, and the next try starts it', async (reason, hindered) => {
  const report = JSON.stringify({ event: 'ready', nodeId: 'n1' });
  const { start, stop } = await processOf(`console.log(${JSON.stringify(report)})`);
  await expect(hindered(() => start(JOIN))).rejects.toMatchObject({
    code: 'manager-failed',
    message: expect.stringContaining(reason),
  });
  expect(await start(JOIN)).toBe('n1');
  await stop();
});

it('a refusal keeps its kind, such as invalid for a wrong passphrase', async () => {
  const report = { event: 'failed', kind: 'invalid', code: 'backup-secret-wrong', message: 'the wrong one' };
  const { start } = await processOf(`console.log(${JSON.stringify(JSON.stringify(report))})`);
  await expect(start(RESTORE)).rejects.toMatchObject({ kind: 'invalid', code: 'backup-secret-wrong' });
});

it.each([
  { how: RESTORE, end: 'the manager ended' },
  { how: { kind: 'force-new-cluster' }, end: 'the manager ended' },
  { how: JOIN, end: 'not ready within 60 s' },
] as const)(
  'a manager that reads gets all the time it needs, one that joins gets a minute: $how.kind',
  async ({ how, end }) => {
    const { clock, start, stop } = await processOf('');
    const started = expect(start(how)).rejects.toThrow(end);
    await clock.advance(2 * MINUTE_MS);
    await stop();
    await started;
  },
);
