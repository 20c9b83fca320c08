import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { canRunContainers } from '../runtime/test/able.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import { shellTask, taskId } from './test/samples.ts';
import { shutDownAll, TestNode } from './test/test_node.ts';

describe.runIf(canRunContainers)('the events of a task’s container', () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    await shutDownAll();
    await host.dispose();
  });

  it('are those of Docker, also when its program ends at once', async () => {
    const node = await TestNode.boot(host);
    node.assign(shellTask(taskId(1), 'exit 4'));
    await node.until('failed');
    node.assign();
    await expect.poll(() => host.events, { interval: 5 }).toContain('destroy');
    expect(host.events).toEqual(['create', 'start', 'die 0 4', 'destroy']);
  });

  it('say that it was stopped, and no second start after a restart of the daemon', async () => {
    const first = await TestNode.boot(host);
    const task = shellTask(taskId(1), 'trap "exit 0" TERM; while true; do sleep 0.01; done');
    first.assign(task);
    await first.until('running');
    await first.shutDown();
    const second = await TestNode.boot(host);
    second.assign({ ...task, desiredState: 'shutdown' });
    await second.until('shutdown');
    expect(host.events.map((event) => event.split(' ')[0])).toEqual([
      'create',
      'start',
      'kill',
      'die',
      'stop',
    ]);
  });
});
