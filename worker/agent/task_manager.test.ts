// Tasks with real containers: their states, their stops, and restarts of the daemon. Needs root.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { canRunContainers } from '../runtime/test/able.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import { EMPTY_SET, applyAssignments } from './assignment_set.ts';
import { shellTask, taskId } from './test/samples.ts';
import { shutDownAll, TestNode } from './test/test_node.ts';

/** A network through which other nodes reach a task. */
const NETWORK = { networkId: 'net000000001', addresses: ['10.0.9.5/24'], aliases: [] };

describe.runIf(canRunContainers)('a task of a node', () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    await shutDownAll();
    await host.dispose();
  });

  it('reports each state in order', async () => {
    const node = await TestNode.boot(host);
    node.assign(shellTask(taskId(1), 'exit 4'));
    await node.until('failed');
    const states = node.states.filter((state) => state !== 'task1 running');
    expect(states).toEqual([
      'task1 accepted',
      'task1 preparing',
      'task1 ready',
      'task1 starting',
      'task1 failed: task: non-zero exit (4)',
    ]);
    expect(node.log.slice(1)).toEqual(['readopt', 'attach task1', 'detach task1']);
    node.assign();
    await node.tasks.endAll();
    expect([readdirSync(join(host.root, 'tasks')), host.traces()]).toEqual([[], []]);
    await node.shutDown();
  });

  it('keeps its log after its end until it is unassigned', async () => {
    const first = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'echo why; exit 4');
    first.assign(task);
    await first.until('failed');
    first.assign({ ...task, desiredState: 'shutdown' });
    await expect.poll(() => first.runtime.get(task.id)?.cleaned).toBe(true);
    await first.shutDown();
    const second = await TestNode.boot(host);
    second.assign({ ...task, desiredState: 'shutdown' });
    expect(host.log(second.runtime, task.id)).toContain('why');
    expect(second.states).toEqual([]);
    second.assign();
    await second.tasks.endAll();
    expect([readdirSync(join(host.root, 'tasks')), host.traces()]).toEqual([[], []]);
    await second.shutDown();
  });

  it('does not run again when a restored leader assigns it after the node forgot it', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'true');
    node.assign({ ...task, status: { ...task.status, state: 'running' } });
    await node.until('failed');
    expect(node.states).toEqual(['task1 failed: the node no longer has the container of this task']);
    expect(node.runtime.get(task.id)).toBeUndefined();
    node.assign();
    await node.tasks.endAll();
    expect([readdirSync(join(host.root, 'tasks')), host.traces()]).toEqual([[], []]);
    await node.shutDown();
  });

  it('is rejected when its image is missing', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'true');
    const container = { ...task.spec.container, image: 'nothing:1' };
    node.assign({ ...task, spec: { ...task.spec, container } });
    await node.until('rejected');
    expect(node.states.at(-1)).toBe('task1 rejected: No such image: nothing:1');
    await node.shutDown();
  });

  it('waits in state ready, runs, and is killed after its grace period', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'trap "" TERM; while true; do sleep 1; done', {
      desiredState: 'ready',
    });
    node.assign(task);
    await node.until('ready');
    expect(node.runtime.get(task.id)?.phase).toBe('created');
    node.assign({ ...task, desiredState: 'running' });
    await node.until('running');
    node.assign({ ...task, desiredState: 'shutdown' });
    await node.until('shutdown');
    expect(node.runtime.get(task.id)?.exit?.code).toBe(137);
    // It was stopped, so its last bytes are delivered before its network goes.
    expect(node.log.slice(1)).toEqual(['readopt', 'attach task1', 'farewell task1', 'detach task1']);
    await node.shutDown();
  });

  it('gets its stop signal and grace period when the machine stops', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'trap "sleep 0.3; exit 3" USR1; echo up; while :; do sleep 0.01; done');
    const container = { ...task.spec.container, stopSignal: 'SIGUSR1', stopGracePeriodMs: 10_000 };
    node.assign({ ...task, spec: { ...task.spec, container } });
    await node.until('running');
    await host.untilLog(node.runtime, task.id, 'up');
    await node.tasks.shutDown();
    expect(node.runtime.get(task.id)?.exit?.code).toBe(3);
    await node.shutDown();
    const next = await TestNode.boot(host);
    expect(next.tasks.get(task.id)?.status.state).toBe('shutdown');
    next.assign();
    await next.tasks.endAll();
    await next.shutDown();
  });

  it('stops after a second without a confirmed drain, and then gets no new connections', async () => {
    const node = await TestNode.boot(host);
    const task = {
      ...shellTask(taskId(1), 'trap "exit 0" TERM; sleep 600 & wait'),
      networks: [NETWORK],
    };
    node.assign(task);
    await node.until('running');
    node.assign({ ...task, desiredState: 'shutdown' });
    await expect.poll(() => node.log.at(-1), { interval: 5 }).toBe('shut task1');
    const shutAt = Date.now();
    await expect.poll(() => node.log.at(-1)).toBe('farewell task1');
    // Connections that arrived just before are still accepted.
    expect((node.runtime.get(task.id)?.exit?.at ?? 0) - shutAt).toBeGreaterThanOrEqual(90);
    expect(node.runtime.get(task.id)?.phase).toBe('exited');
    expect(node.log.slice(1)).toEqual(['readopt', 'attach task1', 'shut task1', 'farewell task1']);
    node.tasks.drained([task.id]);
    await node.until('shutdown');
    expect(node.log.at(-1)).toBe('detach task1');
    await node.shutDown();
  });

  it('is killed after its grace period when the drain is confirmed late', async () => {
    const node = await TestNode.boot(host, { shutMs: 500 });
    const deaf = shellTask(taskId(1), 'trap "" TERM; while true; do sleep 0.05; done');
    const container = { ...deaf.spec.container, stopGracePeriodMs: 1_000 };
    const task = { ...deaf, networks: [NETWORK], spec: { ...deaf.spec, container } };
    node.assign(task);
    await node.until('running');
    node.assign({ ...task, desiredState: 'shutdown' });
    await expect.poll(() => node.log.at(-1), { interval: 5 }).toBe('shut task1');
    node.tasks.drained([task.id]);
    await node.until('shutdown');
    expect(node.runtime.get(task.id)?.exit?.code).toBe(137);
    await node.shutDown();
  });

  it('runs on a full disk, and its file is written when there is room', async () => {
    const directory = join(host.root, 'tasks');
    mkdirSync(directory, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'skt-tasks', directory]);
    try {
      const filler = join(directory, 'filler');
      const node = await TestNode.boot(host);
      expect(() => writeFileSync(filler, Buffer.alloc(128 * 1024))).toThrow('ENOSPC');
      node.assign(shellTask(taskId(1), 'sleep 600'));
      await node.until('running');
      await node.database.flush();
      expect(readdirSync(directory)).not.toContain(taskId(1));
      rmSync(filler);
      await expect.poll(() => readdirSync(directory)).toContain(taskId(1));
      await node.shutDown();
      const again = await TestNode.boot(host);
      expect(again.runtime.get(taskId(1))?.phase).toBe('running');
      expect(again.tasks.get(taskId(1))?.status.state).toBe('running');
      again.assign();
      await again.tasks.endAll();
      await again.shutDown();
    } finally {
      execFileSync('umount', ['-l', directory]);
    }
  });

  it('is running only once it is healthy, and fails when it is unhealthy', async () => {
    const node = await TestNode.boot(host);
    const healthcheck = {
      test: ['CMD-SHELL', '[ -e /ok ] && [ "$A" = 1 ]'],
      intervalMs: 30,
      timeoutMs: 5_000,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 100,
    };
    const task = shellTask(taskId(1), 'sleep 0.2; touch() { : > $1; }; touch /ok; sleep 1000');
    const container = { ...task.spec.container, env: ['A=1'], healthcheck };
    node.assign({ ...task, spec: { ...task.spec, container } });
    await node.until('starting');
    await node.until('running');
    const bad = shellTask(taskId(2), 'sleep 1000');
    const never = { ...healthcheck, test: ['CMD', '/bin/sh', '-c', 'exit 1'], retries: 2 };
    node.assign(
      { ...task, spec: { ...task.spec, container } },
      { ...bad, spec: { ...bad.spec, container: { ...bad.spec.container, healthcheck: never } } },
    );
    await node.until('task2 failed: unhealthy container');
    expect(node.states).not.toContain('task2 running');
    await node.shutDown();
  });

  it('gets early probes if it is urgent, and only their success counts', async () => {
    const node = await TestNode.boot(host);
    const checked = (number: number, line: string, intervalMs = 600_000, startPeriodMs = 0) => {
      const task = shellTask(taskId(number), 'sleep 1000');
      const times = { intervalMs, timeoutMs: 5_000, startPeriodMs, startIntervalMs: intervalMs };
      const healthcheck = { test: ['CMD-SHELL', line], retries: 1, ...times };
      return { ...task, spec: { ...task.spec, container: { ...task.spec.container, healthcheck } } };
    };
    const secondPasses = checked(1, '[ -e /probed ] || { : > /probed; exit 1; }');
    const neverPasses = checked(2, 'exit 1', 300);
    const hasStartPeriod = checked(3, 'exit 0', 600_000, 600_000);
    node.urgentIds.add(secondPasses.id).add(neverPasses.id).add(hasStartPeriod.id);
    node.assign(checked(4, 'exit 0'), hasStartPeriod, secondPasses, neverPasses);
    await node.until('task1 running');
    await node.until('task2 failed: unhealthy container');
    expect(node.states.filter((state) => state.includes('running'))).toEqual(['task1 running']);
    await node.shutDown();
  });

  it('fails when its health probes cannot run', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'sleep 1000', { desiredState: 'ready' });
    const healthcheck = {
      test: ['CMD-SHELL', 'exit 0'],
      intervalMs: 30,
      timeoutMs: 5_000,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 2,
    };
    const checked = { ...task, spec: { ...task.spec, container: { ...task.spec.container, healthcheck } } };
    node.assign(checked);
    await node.until('ready');
    mkdirSync(join(node.runtime.runDirectory(task.id), 'probe.json'));
    node.assign({ ...checked, desiredState: 'running' });
    await node.until('failed: unhealthy container');
    await node.shutDown();
  });

  it('fails with the last line of its health check, as short plain text', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'sleep 100');
    const healthcheck = {
      test: ['CMD-SHELL', String.raw`printf '%09000d\n\033[31mno\010database %0300d\n\n' 0 0; exit 1`],
      intervalMs: 30,
      timeoutMs: 5_000,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 1,
    };
    const container = { ...task.spec.container, healthcheck, stopGracePeriodMs: 1 };
    node.assign({ ...task, spec: { ...task.spec, container } });
    await node.until('failed');
    await node.shutDown();
    expect(node.states).toContain(`task1 failed: unhealthy container: ${'no database '.padEnd(200, '0')}`);
  });

  it('is unhealthy at once and failed when it has ended, even across a restart', async () => {
    const first = await TestNode.boot(host);
    const deaf = shellTask(taskId(1), 'trap "" TERM; while true; do sleep 0.05; done');
    const healthcheck = {
      test: ['CMD-SHELL', '[ ! -e /dev/shm/ill ]'],
      intervalMs: 30,
      timeoutMs: 5_000,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 1,
    };
    const container = { ...deaf.spec.container, healthcheck, stopGracePeriodMs: 2_000 };
    first.assign({ ...deaf, spec: { ...deaf.spec, container } });
    await first.until('running');
    host.touchIn(first.runtime.get(deaf.id)?.pid ?? 0, '/dev/shm/ill');
    await first.until('running: unhealthy container');
    await first.shutDown();
    expect(first.states.at(-1)).toBe('task1 running: unhealthy container');
    expect(first.runtime.get(deaf.id)?.phase).toBe('running');

    const second = await TestNode.boot(host);
    await second.until('failed: unhealthy container');
    expect(second.runtime.get(deaf.id)?.exit?.code).toBe(137);
    await second.shutDown();
  });

  it('is taken up by a restarted daemon, or reported if it has ended', async () => {
    const first = await TestNode.boot(host);
    const lives = shellTask(taskId(1), 'sleep 1000');
    const ends = shellTask(taskId(2), 'while [ ! -e /dev/shm/go ]; do sleep 0.01; done; exit 3');
    first.assign(lives, ends);
    await first.until('task1 running');
    await first.until('task2 running');
    const pid = first.runtime.get(lives.id)?.pid;
    await first.shutDown();
    const gone = host.untilFile(join(host.execRoot, 'exits', ends.id));
    host.touchIn(first.runtime.get(ends.id)?.pid ?? 0, '/dev/shm/go');
    await gone;
    writeFileSync(join(host.root, 'tasks', taskId(3)), 'no task');

    const second = await TestNode.boot(host);
    await second.until('task2 failed: task: non-zero exit (3)');
    expect(second.states.filter((state) => state.startsWith('task1'))).toEqual([]);
    expect(second.log.slice(0, 2)).toEqual(['retain task1', 'readopt task1']);
    expect(second.runtime.get(lives.id)).toMatchObject({ phase: 'running', pid });
    second.assign({ ...lives, desiredState: 'shutdown' });
    await second.until('task1 shutdown');
    await second.shutDown();
  });

  it('is left only when work on its container has ended, and loses its health probe', async () => {
    const node = await TestNode.boot(host);
    const ends = shellTask(taskId(1), 'exit 4');
    const probed = shellTask(taskId(2), 'sleep 1000');
    const healthcheck = {
      test: ['CMD-SHELL', 'echo $$ > /dev/shm/probed; exec sleep 1000'],
      intervalMs: 1,
      timeoutMs: 600_000,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 1,
    };
    const container = { ...probed.spec.container, healthcheck };
    const log: string[] = [];
    let cleaning: () => void = () => undefined;
    const begun = new Promise<void>((resolve) => {
      cleaning = resolve;
    });
    const clean = node.runtime.clean.bind(node.runtime);
    vi.spyOn(node.runtime, 'clean').mockImplementation(async (id) => {
      cleaning();
      await expect.poll(() => log, { timeout: 60_000 }).toContain('stopping');
      await clean(id);
      log.push(`cleaned ${node.runtime.get(id)?.cleaned}`);
    });
    node.assign(ends, { ...probed, spec: { ...probed.spec, container } });
    await begun;
    await node.until('task2 starting');
    const inside = (path: string): string => `/proc/${node.runtime.get(probed.id)?.pid ?? 0}/root/${path}`;
    await expect
      .poll(() => readFileSync(inside('dev/shm/probed'), 'utf8'), { timeout: 30_000 })
      .toMatch(/^\d+\n$/);
    const probe = inside(`proc/${readFileSync(inside('dev/shm/probed'), 'utf8').trim()}`);
    const runs = (): boolean =>
      existsSync(probe) && /^State:\s+[^ZX]/m.test(readFileSync(`${probe}/status`, 'utf8'));
    expect(runs()).toBe(true);
    log.push('stopping');
    await node.shutDown();
    log.push('stopped');
    expect(log).toEqual(['stopping', 'cleaned true', 'stopped']);
    await expect.poll(runs).toBe(false);
  });

  it('has a file without secrets', async () => {
    const node = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'cat /run/secrets/s; exit 9');
    const file = { name: 's', uid: '0', gid: '0', mode: 0o444 };
    const container = { ...task.spec.container, secrets: [{ secretId: 'sec', secretName: 's', file }] };
    const spec = { name: 's', labels: {}, data: Buffer.from('very-secret-bytes\n') };
    const delta = applyAssignments(EMPTY_SET, {
      kind: 'assignments',
      mode: 'full',
      base: 0,
      sequence: 1,
      changes: [
        { action: 'update', item: { kind: 'task', task: { ...task, spec: { ...task.spec, container } } } },
        { action: 'update', item: { kind: 'secret', secret: { id: 'sec', meta: task.meta, spec } } },
      ],
      more: false,
    });
    expect(delta).not.toBe('gap');
    if (delta !== 'gap') {
      node.tasks.apply(delta, true);
    }
    await node.until('failed: task: non-zero exit (9)');
    expect(host.log(node.runtime, task.id)).toContain('very-secret-bytes');
    expect(readFileSync(join(host.root, 'tasks', task.id)).includes('very-secret')).toBe(false);
    await node.shutDown();
  });
});
