// Real containers by conmon, runc and crun. Needs root.
import { execFileSync } from 'node:child_process';
import {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { canTakeDescriptors, takeDescriptor } from '../kernel/process/descriptor.ts';
import { ContainerStates } from './state/container_states.ts';
import { canRunContainers, INSTALLED_RUNTIMES } from './test/able.ts';
import { BusyboxHost } from './test/busybox.ts';

describe.runIf(canRunContainers).each(INSTALLED_RUNTIMES)('containers by %s', (name) => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    await host.dispose();
  });

  it('reports exit code and output of a program, and leaves nothing behind', async () => {
    const runtime = await host.runtime(name);
    const { exit, text } = await host.run(runtime, host.container('a1', 'echo out; echo err >&2; exit 7'));
    expect(exit).toMatchObject({ code: 7, oomKilled: false, error: '' });
    expect(text.split('\n').sort()).toEqual(['', 'err', 'out']);
    expect(host.traces()).toEqual([]);
  });

  it('gives a program its user, groups, environment, directory, files, hostname and secrets', async () => {
    const runtime = await host.runtime(name);
    const target = { name: 'key', uid: '33', gid: '34', mode: 0o400 };
    const desired = host.container(
      'a2',
      'id -u; id -g; id -G; echo $A $HOSTNAME $HOME; cat /proc/self/cwd/../../etc/resolv.conf; ' +
        'cat /run/secrets/key; stat -c %a:%u:%g /run/secrets/key; cat /cfg; hostname; pwd; grep box /etc/hosts; ' +
        'mount | grep -c " /run/secrets/key type tmpfs (ro"; (echo x > /cfg) 2>/dev/null || echo read-only',
      {
        spec: { user: 'web', env: ['A=1'], dir: '/made/here' },
        secrets: [{ target, data: Buffer.from('s3cret\n') }],
        configs: [{ target: { name: '/cfg', uid: '0', gid: '0', mode: 0o444 }, data: Buffer.from('conf\n') }],
      },
    );
    const { exit, text } = await host.run(runtime, desired);
    expect(exit.code).toBe(0);
    expect(text.split('\n')).toEqual([
      '33',
      '34',
      '34 40',
      '1 box /srv',
      'nameserver 127.0.0.11',
      's3cret',
      '400:33:34',
      'conf',
      'box',
      '/made/here',
      '10.0.0.5\tbox',
      '1',
      'read-only',
      '',
    ]);
  });

  it('enforces memory, pids and cpu limits, and reports an OOM kill', async () => {
    const runtime = await host.runtime(name);
    const limits = { nanoCpus: 5e8, memoryBytes: 8 * 2 ** 20, pids: 20 };
    const resources = { limits, reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] } };
    const desired = host.container(
      'a3',
      'head -c 60000000 /dev/zero | dd of=/dev/shm/x bs=1M; a=$(cat /dev/shm/x); sleep 9',
      {
        resources,
      },
    );
    await runtime.create(desired);
    const { cgroupsPath, linux } = JSON.parse(
      readFileSync(join(runtime.bundleDirectory('a3'), 'config.json'), 'utf8'),
    );
    expect([cgroupsPath, linux.resources.cpu.quota, linux.resources.pids.limit]).toEqual([
      undefined,
      50_000,
      20,
    ]);
    await runtime.startContainer('a3');
    const exit = await runtime.wait('a3');
    expect(exit).toMatchObject({ code: 137, oomKilled: true });
  });

  it('keep running without skeind, which adopts them or finds their exit later', async () => {
    const first = await host.runtime(name);
    await first.create(host.container('a4', 'sleep 1000'));
    await first.create(host.container('a5', 'while [ ! -e /dev/shm/go ]; do sleep 0.01; done; exit 3'));
    const { pid } = await first.startContainer('a4');
    const short = await first.startContainer('a5');
    await first.stop();
    const gone = host.untilFile(join(host.execRoot, 'exits', 'a5'));
    host.touchIn(short.pid, '/dev/shm/go');
    await gone;

    const second = await host.runtime(name);
    expect(second.get('a4')).toMatchObject({ phase: 'running', pid });
    expect(second.get('a5')).toMatchObject({ phase: 'exited', exit: { code: 3 } });
    await second.signalStop('a4');
    await second.kill('a4', 'KILL');
    expect(await second.wait('a4')).toMatchObject({ code: 137 });
  });

  it('do not get the descriptors that their monitor keeps for skeind', async () => {
    const first = await host.runtime(name);
    const file = openSync(join(host.directory, 'kept'), 'w+');
    await first.create({ ...host.container('a7', 'exec sleep 1000'), keep: () => [file, file] });
    const { pid } = await first.startContainer('a7');
    closeSync(file);
    await first.stop();
    const kept = (await host.runtime(name)).get('a7')?.kept;
    expect(kept?.descriptors).toHaveLength(2);
    const opened = (of: number): readonly string[] =>
      execFileSync('find', [`/proc/${of}/fd`, '-lname', '*/kept'])
        .toString()
        .split('\n')
        .filter((line) => line !== '');
    expect(opened(kept?.pid ?? 0)).toHaveLength(2);
    expect(opened(pid)).toEqual([]);
    if (canTakeDescriptors()) {
      const taken = takeDescriptor(kept?.pid ?? 0, kept?.descriptors[1] ?? 0);
      expect(readlinkSync(`/proc/self/fd/${taken}`)).toMatch(/\/kept$/);
      closeSync(taken);
    }
  });

  it('get the system call filter of their own capabilities, also when it was compiled before', async () => {
    const runtime = await host.runtime(name);
    const script = 'busybox unshare -U busybox true 2>/dev/null && echo allowed || echo refused';
    const texts: string[] = [];
    for (const [at, capabilityAdd] of [[], ['CAP_SYS_ADMIN'], [], ['CAP_SYS_ADMIN']].entries()) {
      const { text } = await host.run(runtime, host.container(`f${at}`, script, { spec: { capabilityAdd } }));
      texts.push(text.trim());
    }
    expect(texts).toEqual(['refused', 'allowed', 'refused', 'allowed']);
  });

  it('give a filter that was compiled before to their commands too', async () => {
    const runtime = await host.runtime(name);
    await host.run(runtime, host.container('first', 'true'));
    await runtime.create(host.container('second', 'exec sleep 1000'));
    await runtime.startContainer('second');
    const [processFile, pidFile] = [join(host.directory, 'process.json'), join(host.directory, 'pid')];
    const args = ['/bin/sh', '-c', '/bin/busybox unshare -U /bin/sh -c : 2>/dev/null || echo refused'];
    writeFileSync(processFile, JSON.stringify({ args, cwd: '/', user: { uid: 0, gid: 0 } }));
    const command = { processFile, pidFile, timeoutMs: 30_000 };
    expect((await runtime.exec('second', command, new AbortController().signal)).output).toBe('refused\n');
  });

  it('have a monitor that sees no mounts of other containers', async () => {
    const runtime = await host.runtime(name);
    const source = join(host.root, 'volumes/data/_data');
    mkdirSync(source, { recursive: true });
    const volume = {
      source,
      target: '/data',
      readOnly: false,
      propagation: 'rprivate',
      recursive: true,
    } as const;
    for (const id of ['first', 'second']) {
      await runtime.create(host.container(id, 'exec sleep 1000', { mounts: [volume] }));
    }
    const monitor = Number(readFileSync(join(runtime.runDirectory('second'), 'conmon.pid'), 'utf8'));
    expect(readFileSync(`/proc/${monitor}/mounts`, 'utf8').match(/\w+\/merged/g)).toEqual(['second/merged']);
  });

  it('leave nothing behind if their program is missing', async () => {
    const runtime = await host.runtime(name);
    const desired = host.container('a6', '', { spec: { command: ['/bin/nothing'] } });
    await expect(runtime.create(desired)).rejects.toThrow(/no such file|not found/i);
    expect([runtime.list(), host.traces()]).toEqual([[], []]);
  });
});

describe.runIf(canRunContainers)('the record of a container', () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    await host.dispose();
  });

  it('a container that is created again during a recheck is not reported as ended', async () => {
    const after = vi.spyOn(systemClock, 'after');
    const runtime = await host.runtime();
    const [, sweep] = after.mock.calls.find(([delayMs]) => delayMs === 5_000) ?? [];
    after.mockRestore();
    const run = async (): Promise<void> => {
      await runtime.create(host.container('anew', 'exec sleep 1000'));
      await runtime.startContainer('anew');
    };
    await run();
    const all = vi.spyOn(ContainerStates.prototype, 'all');
    runtime.list();
    const [before] = all.mock.results;
    await runtime.clean('anew');
    await run();
    all.mockReturnValueOnce(before?.value);
    expect(sweep).toBeDefined();
    sweep?.();
    all.mockRestore();
    await runtime.stop();
    expect(runtime.get('anew')).toMatchObject({ phase: 'running' });
  });

  it('an exit is reported even if it cannot be saved', async () => {
    const runtime = await host.runtime();
    await runtime.create(host.container('full', 'exec sleep 1000'));
    await runtime.startContainer('full');
    const inTheWay = join(runtime.bundleDirectory('full'), 'state.json.tmp');
    mkdirSync(inTheWay);
    const ended = runtime.wait('full');
    await runtime.kill('full', 'KILL');
    expect(await ended).toMatchObject({ code: 137 });
    rmdirSync(inTheWay);
  });

  it('a container that is created again keeps its files and its log', async () => {
    const runtime = await host.runtime();
    const desired = {
      ...host.container(
        'again',
        'cat /kept 2>/dev/null; echo $((1 + $(cat /kept 2>/dev/null || echo 0))) > /kept',
      ),
      writable: join(host.directory, 'writable'),
    };
    for (let round = 0; round < 3; round += 1) {
      await runtime.create(desired);
      await runtime.startContainer('again');
      await runtime.wait('again');
      await runtime.clean('again');
    }
    expect(host.log(runtime, 'again')).toBe('1\n2\n');
    await expect(
      runtime.create({ ...desired, spec: { ...desired.spec, command: ['/nothing'] } }),
    ).rejects.toThrow();
    expect(host.log(runtime, 'again')).toBe('1\n2\n');
    expect(runtime.get('again')).toMatchObject({ phase: 'exited', cleaned: true, exit: { code: 0 } });
    await runtime.remove('again');
    expect(host.traces()).toEqual([]);
  });
});
