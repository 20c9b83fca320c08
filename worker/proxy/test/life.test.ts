// How the real HAProxy starts, fails, comes back and ends.
import {
  closeSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openSocket } from '../../kernel/sockets/socket.ts';
import { identifyProcess } from '../../runtime/host/process_identity.ts';
import { canRun, PROGRAMS, Rig, route } from './rig.ts';

const failing = (words: string) => ({ state: 'failing', problem: expect.stringContaining(words) });

describe.each(PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('the worker has no root and no files, and nothing stays after the last route', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    const [master, worker] = [rig.masterPid(), await rig.workerPid()];
    expect(readFileSync(`/proc/${worker}/status`, 'utf8')).toMatch(/^Uid:(\t65534){4}$.*^CapEff:\t0+$/ms);
    expect(readlinkSync(`/proc/${worker}/root`)).toBe(join(rig.directory, 'jail'));
    const keys = readdirSync(rig.directory).filter((name) => name.endsWith('.pem'));
    for (const name of ['.', 'master.sock', 'worker.sock', ...keys]) {
      expect(statSync(join(rig.directory, name)).mode & 0o077, name).toBe(0);
    }
    await rig.replaceDriver();
    await rig.apply([]);
    expect(rig.driver.status()).toEqual({ state: 'off' });
    expect(existsSync(rig.directory)).toBe(false);
    expect(await identifyProcess(master)).toBeUndefined();
    await expect.poll(() => closeSync(openSocket(rig.host, 'tcp', '0.0.0.0', 443))).toBeUndefined();
  });

  test('it comes back after a crash of the worker or the master', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web', rig.replica('web'))]);
    for (const victim of [() => rig.workerPid(), async () => rig.masterPid()]) {
      const states: string[] = [];
      rig.driver.onStatus(({ state }) => states.push(state));
      process.kill(await victim(), 'SIGKILL');
      await expect.poll(() => [states[0], states.at(-1)]).toEqual(['failing', 'serving']);
      expect(await rig.who('a.test')).toBe('web');
    }
  });

  test('it comes back from its files while a new skeind has no plan', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    await rig.apply([route('a.test', 'web', rig.replica('web'))]);
    await rig.replaceDriver();
    const worker = await rig.workerPid();
    process.kill(worker, 'SIGKILL');
    await expect.poll(() => rig.workerPid()).not.toBe(worker);
    await expect.poll(() => rig.who('a.test')).toBe('web');
  });

  it.runIf(canRun(program) && process.env['SKEIN_LONG_TESTS'])(
    'a worker that hangs confirms nothing, and is replaced',
    async () => {
      const rig = new Rig(program, { commandLimitMs: 1_000 });
      await rig.apply([route('a.test', 'web')]);
      process.kill(await rig.workerPid(), 'SIGSTOP');
      await expect(rig.apply([route('a.test', 'web', rig.replica('web'))])).rejects.toThrow(
        'does not answer',
      );
      await expect.poll(() => rig.driver.status()).toEqual({ state: 'serving' });
      expect(await rig.who('a.test')).toBe('web');
    },
  );

  test('it leaves another HAProxy alone, and takes the ports when they are free', async () => {
    const other = new Rig(program);
    await other.apply([route('a.test', 'other', other.replica('other'))]);
    const rig = new Rig(program, { hostNamespace: other.host });
    // As if the kernel had reused the pid.
    mkdirSync(rig.directory);
    writeFileSync(join(rig.directory, 'haproxy.pid'), String(other.masterPid()));
    await rig.apply([]);
    await rig.apply([route('a.test', 'web', rig.replica('web'))]);
    expect(rig.driver.status()).toMatchObject(failing('port 80 is taken'));
    await rig.driver.idle('web', AbortSignal.timeout(30_000));
    expect(await other.who('a.test')).toBe('other');
    await other.apply([]);
    await expect.poll(() => rig.driver.status()).toEqual({ state: 'serving' });
    expect(await other.who('a.test')).toBe('web');
  });

  test('a missing or broken HAProxy is named, and a good one is found later', async () => {
    const path = join(new Rig(program).root, 'haproxy');
    const rig = new Rig(path);
    await rig.apply([route('a.test', 'web', rig.replica('web'))]);
    expect(rig.driver.status()).toMatchObject(failing('apt-get install haproxy'));
    writeFileSync(path, '#!/bin/sh\necho "[ALERT] (1) : unknown keyword" >&2\nexit 1\n', { mode: 0o755 });
    await expect.poll(() => rig.driver.status()).toMatchObject(failing('2.6 or later): unknown keyword'));
    rmSync(path);
    symlinkSync(program, path);
    await expect.poll(() => rig.driver.status()).toEqual({ state: 'serving' });
    expect(await rig.who('a.test')).toBe('web');
  });

  test('it moves into a new sandbox', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    const namespacePath = rig.namespace('second');
    await rig.apply([route('a.test', 'web', rig.replica('web', '127.0.2.1', namespacePath))], {
      namespacePath,
    });
    await expect.poll(() => rig.who('a.test')).toBe('web');
  });
});
