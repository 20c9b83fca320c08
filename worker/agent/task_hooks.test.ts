// Hooks and guests with real containers, also across restarts of the daemon. Needs root.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { canRunContainers } from '../runtime/test/able.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import { shellTask, taskId } from './test/samples.ts';
import { shutDownAll, TestNode } from './test/test_node.ts';

const WAIT = { timeout: 20_000 };
const hooks = (...lines: readonly string[]) =>
  JSON.stringify(lines.map((line) => ({ command: ['/bin/sh', '-c', line] })));

describe.runIf(canRunContainers)('a task', () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    await shutDownAll();
    await host.dispose();
  });

  const notes = () => readFileSync(join(host.root, 'notes'), 'utf8');
  const taskWith = (
    number: number,
    more: Partial<ContainerSpec>,
    change: Partial<ContainerTask> = {},
  ): ContainerTask => {
    const { spec, ...task } = shellTask(taskId(number), 'while :; do sleep 1; done', change);
    const mounts = [{ type: 'bind', source: host.root, target: '/out', readOnly: false } as const];
    return { ...task, spec: { ...spec, container: { ...spec.container, mounts, ...more } } };
  };

  it('fails with its hook, and runs no later one', async () => {
    const node = await TestNode.boot(host);
    const post = hooks('echo one >/out/notes; echo why; exit 3', 'echo two >/out/notes');
    node.assign(taskWith(1, { labels: { 'skein.post-start': post } }));
    await node.until('failed: post_start[0] ended with 3: why');
    expect(notes()).toBe('one\n');
  });

  it('with data outlives a failed hook, and the next daemon repeats only that one', async () => {
    const post = hooks('echo one >>/out/notes', '[ -e /data/tried ] || { : >/data/tried; exit 3; }');
    const plain = taskWith(1, {});
    const volume = { type: 'volume', source: 'data', target: '/data', readOnly: false } as const;
    const mounts = [...plain.spec.container.mounts, volume];
    const first = await TestNode.boot(host);
    first.assign(
      taskWith(1, { mounts, labels: { 'skein.post-start': post } }, { labels: { 'skein.compose': 'true' } }),
    );
    await first.until('starting: post_start[1] ended with 3');
    await first.shutDown();
    await (await TestNode.boot(host)).until('running');
    expect(notes()).toBe('one\n');
  });

  it('stops during a hook after its start, and despite a failed hook before its stop', async () => {
    const node = await TestNode.boot(host);
    const labels = {
      'skein.post-start': hooks('echo start >/out/notes; exec sleep 600'),
      'skein.pre-stop': hooks('sleep 0.4; echo stop >>/out/notes; exit 1'),
    };
    const task = taskWith(1, { labels });
    node.assign(task);
    await expect.poll(notes, WAIT).toBe('start\n');
    node.assign({ ...task, desiredState: 'shutdown' });
    await node.until('shutdown');
    expect(notes()).toBe('start\nstop\n');
  });

  it.each(['is stopped', 'has died meanwhile'])(
    'that is a guest ends after a restart of the daemon, if its provider %s',
    async (fate) => {
      const provider = taskWith(1, {}, { serviceName: 'vpn' });
      const guest = taskWith(2, { labels: { 'skein.network-of': 'service:vpn' } });
      const first = await TestNode.boot(host);
      first.assign(guest, provider);
      await first.until('task2 running');
      expect(first.log.filter((line) => /^(?:attach|share)/.test(line))).toEqual([
        'attach task1',
        'share task1',
      ]);
      if (fate === 'has died meanwhile') {
        await first.tasks.stop();
        await first.runtime.kill(provider.id, 'KILL');
        await first.runtime.wait(provider.id);
      }
      await first.shutDown();
      const second = await TestNode.boot(host);
      if (fate === 'is stopped') {
        expect(second.states).toEqual([]);
        second.assign(guest, { ...provider, desiredState: 'shutdown' });
        await second.until('task1 shutdown');
        expect(second.states).toEqual(['task2 shutdown', 'task1 shutdown']);
      }
      await second.until('task2 shutdown');
    },
  );
});
