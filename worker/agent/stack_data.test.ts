// An image's volume outlives the tasks of a stack. Real containers, so it needs root.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { canRunContainers } from '../runtime/test/able.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import { TaskDatabase } from './task_database.ts';
import { shellTask, taskId } from './test/samples.ts';
import { shutDownAll, TestNode } from './test/test_node.ts';

const DOCKER = { 'com.docker.stack.namespace': 'shop' };
const COMPOSE = { ...DOCKER, 'skein.compose': 'true' };
const WRITE = 'echo row >/db/f; echo written; exec sleep 1000';

describe.runIf(canRunContainers)('the volume of an image', () => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    await shutDownAll();
    await host.dispose();
  });

  const boot = () => TestNode.boot(host, { imageVolumes: ['/db/'] });
  const volumes = () => readdirSync(join(host.root, 'volumes'));

  async function write(node: TestNode, labels: Readonly<Record<string, string>>) {
    const task = shellTask(taskId(1), WRITE, { labels });
    node.assign(task);
    await node.until('task1 running');
    await expect.poll(() => host.log(node.runtime, task.id)).toContain('written');
    return node.tasks.get(task.id) ?? expect.fail('no task');
  }

  async function readByNextTask(node: TestNode, labels: Readonly<Record<string, string>> = COMPOSE) {
    await node.tasks.endAll();
    node.assign(shellTask(taskId(2), 'cat /db/f; true', { labels }));
    await node.until('task2 complete');
    await node.tasks.shutDown();
    return host.log(node.runtime, taskId(2)).includes('row');
  }

  it.each([
    [COMPOSE, true],
    [DOCKER, false],
  ])('with the labels %j lasts: %s', async (labels, lasts) => {
    const node = await boot();
    await write(node, labels);
    expect(await readByNextTask(node, labels)).toBe(lasts);
  });

  it('of a task that an earlier release has started gets its name while the task runs', async () => {
    const earlier = await boot();
    const task = await write(earlier, DOCKER);
    await earlier.shutDown();
    await new TaskDatabase({ log: silentLogger }, { root: host.root }).save({ ...task, labels: COMPOSE });

    const node = await boot();
    expect(volumes()).toEqual([expect.stringMatching(/^shop_web-db-\w{6}-1$/)]);
    expect(readFileSync(join(host.root, 'volumes', volumes().join(), 'volume.json'), 'utf8')).toContain(
      '"isWritten":true',
    );
    expect(node.runtime.get(task.id)).toMatchObject({
      phase: 'running',
      mounts: [{ source: join(host.root, 'volumes', volumes().join(), '_data') }],
    });
    expect(await readByNextTask(node)).toBe(true);
  });

  it('gets its name when the stack is taken over', async () => {
    const node = await boot();
    node.assign({ ...(await write(node, DOCKER)), labels: COMPOSE });
    await expect.poll(() => volumes().join()).toMatch(/^shop_web-db-/);
    expect(await readByNextTask(node)).toBe(true);
  });
});
