// A swarm is backed up while it runs, and restored on a machine with another address. Objects, CA, tokens and secrets are
// there, and services run again. A changed file is refused.
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { importWebImage, joinRequest, useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, type Host, lab, projectRoot, socketOf } from './support/lab.ts';
import { scaled, service } from './support/services.ts';
import { askWeb, inside } from './support/traffic.ts';

const PORT = 8080;
const PASSPHRASE = 'correct horse battery';

interface SwarmJson {
  readonly ID: string;
  readonly JoinTokens: { readonly Manager: string; readonly Worker: string };
  readonly TLSInfo: { readonly TrustRoot: string };
}

describe('backup and restore', () => {
  const cluster = useCluster({ managers: 2, spare: 2 });
  let directory: string;
  let file: string;
  let passphraseFile: string;
  let home: Host;
  let before: SwarmJson;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'skt-backup-'));
    file = join(directory, 'swarm.skein');
    passphraseFile = join(directory, 'passphrase');
    await writeFile(passphraseFile, `${PASSPHRASE}\n`);
  });
  afterAll(() => rm(directory, { recursive: true, force: true }));

  const swarmOf = async (host: Host): Promise<SwarmJson> =>
    (await cluster.on(host).call('GET', '/swarm')) as SwarmJson;

  const skein = (host: Host, args: readonly string[], mayFail = false) =>
    run(`${projectRoot}bin/skein`, ['-H', `unix://${socketOf(host)}`, ...args], {
      mayFail,
      timeoutMs: 60_000,
    });

  const restore = (path: string, ...more: readonly string[]) =>
    skein('h3', ['swarm', 'restore', '--advertise-addr', addressOf('h3'), ...more, path], true);

  test('a follower makes an encrypted backup that only its owner can read', async () => {
    await cluster.on('h1').createService(service('web', { replicas: 2, publish: PORT }));
    await cluster.whole('web', 2);
    await cluster.on('h1').call('POST', '/secrets/create', { Name: 'pw', Data: 'aGVsbG8=' });
    const container = { Mounts: [{ Type: 'volume', Source: 'data', Target: '/data' }] };
    await cluster.on('h1').createService(service('db', { container }));
    const [db = expect.fail('no task')] = await cluster.whole('db', 1);
    home = await cluster.hostOf(db);
    await inside(db.Status.ContainerStatus?.PID ?? 0, 'echo precious >/data/note');
    before = await swarmOf('h1');
    await skein('h2', ['swarm', 'backup', '--passphrase-file', passphraseFile, file]);
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    const content = await readFile(file);
    expect(content.subarray(0, 8).toString()).toBe('SKEINBAK');
    expect(content.includes('PRIVATE KEY')).toBe(false);
    // What is written after the backup is not in it.
    await cluster.on('h1').updateService('web', scaled(3));
  });

  test('a short passphrase and a missing unlock key are refused', async () => {
    const short = join(directory, 'short');
    await writeFile(short, 'short\n');
    const guessed = await skein('h1', ['swarm', 'backup', '--passphrase-file', short, file], true);
    expect([guessed.code, guessed.stderr]).toEqual([1, expect.stringContaining('at least 8 characters')]);
    const locked = await skein('h1', ['swarm', 'backup', '--unlock-key', file], true);
    expect([locked.code, locked.stderr]).toEqual([1, expect.stringContaining('autolock is off')]);
  });

  test('a changed file, a truncated file and a wrong passphrase are refused', async () => {
    await lab.kill('h1');
    await lab.kill('h2');
    const content = await readFile(file);
    const changed = Buffer.from(content);
    changed[content.length - 30] = (changed[content.length - 30] ?? 0) ^ 4;
    const spoilt = join(directory, 'spoilt.skein');
    const wrong = join(directory, 'wrong');
    await writeFile(wrong, 'another passphrase\n');
    const attempts = [
      [
        changed,
        passphraseFile,
        /not a complete backup of a swarm: it was changed at byte \d+\. Nothing was restored/,
      ],
      [content.subarray(0, content.length - 1), passphraseFile, /it is cut off\. Nothing was restored/],
      [content, wrong, /this passphrase does not open the backup/],
    ] as const;
    for (const [bytes, secretFile, message] of attempts) {
      await writeFile(spoilt, bytes);
      const { code, stderr } = await restore(spoilt, '--passphrase-file', secretFile);
      expect(stderr).toMatch(message);
      expect(code).toBe(1);
      const info = (await cluster.on('h3').call('GET', '/info')) as {
        readonly Swarm: { LocalNodeState: string };
      };
      expect(info.Swarm.LocalNodeState).toBe('inactive');
    }
  });

  test('restored on a new machine, it is the same swarm, and its services run', async () => {
    const { code, stdout, stderr } = await restore(file, '--passphrase-file', passphraseFile);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toContain('Swarm restored');
    const after = await swarmOf('h3');
    expect(after.ID).toBe(before.ID);
    expect(after.JoinTokens).toEqual(before.JoinTokens);
    expect(after.TLSInfo.TrustRoot).toBe(before.TLSInfo.TrustRoot);
    const nodes = await cluster.on('h3').nodes();
    expect(nodes.map((node) => node.ManagerStatus?.Leader)).toEqual([true]);
    expect(((await cluster.on('h3').call('GET', '/secrets')) as readonly unknown[]).length).toBe(1);
    await importWebImage('h3');
    const tasks = await cluster.whole('web', 2, 30_000, 'h3');
    expect(tasks.every((task) => task.NodeID === nodes[0]?.ID)).toBe(true);
    // Nodes hear of a task some milliseconds after the store.
    await eventually('the port answers', 1_000, async () => (await askWeb('h3', PORT)).replica !== '');
  });

  test('the restored swarm accepts writes, survives a restart, and nodes can join it', async () => {
    await cluster.on('h3').updateService('web', scaled(1));
    await cluster.whole('web', 1, 15_000, 'h3');
    await lab.stop('h3', { hard: true });
    await lab.start('h3');
    await cluster.whole('web', 1, 15_000, 'h3');
    await cluster.on('h4').call('POST', '/swarm/join', {
      ...joinRequest('h4', before.JoinTokens.Worker, 'h3'),
    });
    await eventually('the worker is ready', 10_000, async () => {
      return (await cluster.node('h4', 'h3'))?.Status.State === 'ready';
    });
  });

  test('a replica waits for the former manager with its data, until that joins again', async () => {
    const { stderr } = await skein('h3', ['service', 'ps', 'db']);
    expect(stderr).toContain(`db.1 waits for ${home} (not in the cluster)`);
    await lab.boot(home);
    await skein(home, ['swarm', 'leave', '--force']);
    await cluster.on(home).call('POST', '/swarm/join', joinRequest(home, before.JoinTokens.Worker, 'h3'));
    const [db] = await cluster.whole('db', 1, 30_000, 'h3');
    expect((await inside(db?.Status.ContainerStatus?.PID ?? 0, 'cat /data/note')).stdout).toBe('precious\n');
  });
});
