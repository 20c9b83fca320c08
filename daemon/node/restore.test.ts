// A node that restores a backup: one attempt at a time, and nothing left of a failed one. The manager process is
// simulated. manager/data/backups tests what a manager makes of the file.
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { SkeinError } from '../../shared/errors.ts';
import { saveIdentity } from '../../shared/identity/files.ts';
import { testCluster } from '../../shared/identity/test/test_cluster.ts';
import { silentLogger } from '../../shared/log.ts';
import type { ManagerConfig } from '../../shared/protocol/manager_process.ts';
import { systemRandom } from '../../shared/random.ts';
import { description } from '../../test/support/dispatcher_agent.ts';
import { SwarmNode } from './swarm_node.ts';

const ADDRESSES = { listenAddr: '127.0.0.1:2377', advertiseAddr: '127.0.0.1:2377', dataPathAddr: '' };
const SECRET = { kind: 'passphrase', text: 'correct horse' } as const;
const GOOD = 'a backup';

let root: string;
let node: SwarmNode;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skt-restore-'));
  node = nodeIn(root);
  await node.start();
});

afterEach(async () => {
  await node.stop();
  await rm(root, { recursive: true, force: true });
});

/** Takes `GOOD` for a backup, and nothing else. */
async function simulateManager({ start, certificates }: ManagerConfig): Promise<string> {
  if (start.kind !== 'restore' || (await readFile(start.file, 'utf8')) !== GOOD) {
    throw new SkeinError('invalid', 'backup-damaged', 'this is not a complete backup of a swarm');
  }
  const identity = await (await testCluster()).identity('manager');
  await saveIdentity(certificates, identity);
  return identity.nodeId;
}

function nodeIn(directory: string): SwarmNode {
  const nothing = async (): Promise<void> => undefined;
  const unused = () => Promise.reject(new Error('nobody joins or renews'));
  return new SwarmNode(
    {
      clock: systemClock,
      random: systemRandom,
      log: silentLogger,
      enrolment: { join: unused, renew: unused, renewAt: () => Number.MAX_SAFE_INTEGER },
      createManager: () => ({ running: false, start: simulateManager, stop: nothing }),
      connectLocal: () => ({ close: () => undefined }) as never,
      createAgent: () => ({
        start: nothing,
        stop: nothing,
        shutDown: nothing,
        handOver: nothing,
        leave: nothing,
        connection: () => ({ state: 'disconnected', error: '' }),
        checkNetworks: async () => [],
        homesOf: async () => [],
        isMounted: async () => false,
        move: () => undefined,
        onSession: (listener) => {
          listener({ desiredRole: 'manager', managers: [], rootCertPem: '' });
          return () => undefined;
        },
      }),
      describe: () => description,
      endRemains: nothing,
    },
    { root: directory, managerSocket: '', logLevel: 'error', dataPathPort: 4789 },
  );
}

const restore = (backup: Readable) => node.restore({ ...ADDRESSES, backup, secret: SECRET });
const kept = () => readdir(join(root, 'restore')).catch(() => []);

describe('a node that restores a swarm', () => {
  it('restores a backup after one that was cut off and one that was damaged', async () => {
    const cut = Readable.from(
      (async function* () {
        yield GOOD;
        throw new SkeinError('invalid', 'upload-cut', 'the upload ended before its end');
      })(),
    );
    await expect(restore(cut)).rejects.toMatchObject({ code: 'upload-cut' });
    await expect(restore(Readable.from(['another file']))).rejects.toMatchObject({ code: 'backup-damaged' });
    expect([node.status().state, await kept()]).toEqual(['inactive', []]);
    const nodeId = await restore(Readable.from([GOOD]));
    expect(node.status()).toMatchObject({ state: 'active', nodeId });
    expect(await kept()).toEqual([]);
  });

  it('restores the first of two backups sent at once, and refuses the other', async () => {
    const slowly = Readable.from(
      (async function* () {
        yield GOOD.slice(0, 3);
        await expect.poll(() => node.status().state).toBe('active');
        yield GOOD.slice(3);
      })(),
    );
    const second = restore(slowly);
    await restore(Readable.from([GOOD]));
    await expect(second).rejects.toMatchObject({ code: 'already-in-swarm' });
    expect(node.status().state).toBe('active');
  });

  it('refuses a backup while it is in a swarm, without reading it', async () => {
    await restore(Readable.from([GOOD]));
    const backup = Readable.from([GOOD]);
    await expect(restore(backup)).rejects.toMatchObject({ code: 'already-in-swarm' });
    expect(backup.readableDidRead).toBe(false);
  });

  it('removes at its start the backups that a killed daemon left', async () => {
    await mkdir(join(root, 'restore'));
    await writeFile(join(root, 'restore', 'left'), GOOD);
    await nodeIn(root).start();
    expect(await kept()).toEqual([]);
  });

  it.runIf(process.getuid?.() === 0)('says that the disk is full, and stays in no swarm', async () => {
    const run = promisify(execFile);
    await run('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'skt-restore', root]);
    try {
      await expect(restore(Readable.from([Buffer.alloc(200_000)]))).rejects.toMatchObject({
        code: 'no-room-for-backup',
        message: expect.stringMatching(/make room there and restore it again\. Nothing was restored/),
      });
      expect([node.status().state, await kept()]).toEqual(['inactive', []]);
    } finally {
      await run('umount', ['-l', root]);
    }
  });
});
