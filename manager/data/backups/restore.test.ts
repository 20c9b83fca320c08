// Restores the backup of a real manager on another one.
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import type { ManagerStart } from '../../../shared/protocol/manager_process.ts';
import { systemRandom } from '../../../shared/random.ts';
import { localCall, runManager } from '../../../test/hostile/support/running_manager.ts';
import { Manager } from '../../manager.ts';
import { sealBackup } from './format.ts';

const SECRET = { kind: 'passphrase', text: 'correct horse' } as const;
let directory: string;
let file: string;
const made: Manager[] = [];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'skt-restored-'));
  file = `${directory}.skein`;
  const before = await runManager();
  try {
    const { id: clusterId } = await before.control.getCluster(localCall());
    const meta = { clusterId, index: before.store.version, term: 1, createdAt: 0 };
    await writeFile(file, sealBackup(meta, before.store.snapshot(), SECRET, systemRandom));
  } finally {
    await before.stop();
  }
});

afterEach(async () => {
  await Promise.all(made.splice(0).map((each) => each.stop()));
  await rm(directory, { recursive: true, force: true });
  await rm(file, { force: true });
});

function managerOf(start: ManagerStart): Manager {
  const fatal = (error: unknown): void => {
    throw error;
  };
  const parts = { clock: systemClock, random: systemRandom, log: silentLogger };
  const manager = new Manager(
    { ...parts, onFatal: fatal, onLock: () => undefined },
    {
      directory: join(directory, 'manager'),
      certificates: join(directory, 'certificates'),
      socket: join(directory, 'run', 'manager.sock'),
      listenAddress: '127.0.0.1:0',
      advertiseAddress: '127.0.0.1:0',
      logLevel: 'error',
      start,
    },
  );
  made.push(manager);
  return manager;
}

const restoring = () => managerOf({ kind: 'restore', file, secret: SECRET, availability: 'active' });

it('a restore succeeds after an attempt that was killed, and survives a restart', async () => {
  const first = restoring();
  await first.start();
  await first.stop();
  // As after a kill: a snapshot without a log, and one that is unfinished.
  await rm(join(directory, 'manager', 'wal'), { recursive: true });
  await writeFile(join(directory, 'manager', 'snap', 'unfinished.tmp'), 'half a snapshot');
  const second = restoring();
  await second.start();
  const { nodeId } = second;
  await second.stop();
  const restarted = managerOf({ kind: 'restart', managers: [] });
  await restarted.start();
  expect(restarted.nodeId).toBe(nodeId);
});

it.runIf(process.getuid?.() === 0)('a restore writes nothing when the disk is too full', async () => {
  const run = promisify(execFile);
  await run('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'skt-restored', directory]);
  try {
    await mkdir(join(directory, 'run'));
    await expect(restoring().start()).rejects.toMatchObject({ code: 'no-room' });
    expect(await readdir(directory)).toEqual(['run']);
  } finally {
    await run('umount', ['-l', directory]);
  }
});
