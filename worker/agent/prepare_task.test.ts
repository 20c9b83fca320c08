// The order in which a task gets its image, its sandbox and its container.
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import type { TaskPlane } from '../network/api.ts';
import { type PrepareDependencies, prepareTask } from './prepare_task.ts';
import { StartLine } from './start_line.ts';
import { fakeImages, fakeNetwork } from './test/fake_node.ts';
import { shellTask, taskId } from './test/samples.ts';

const TASK = shellTask(taskId(1), 'true');

/** Prepares a task whose image is on its way until `arrive` or `fail` is called. */
function preparing(task: ContainerTask, firstAttach?: TaskPlane['attach']) {
  const log: string[] = [];
  const images = fakeImages([], log);
  const network = fakeNetwork(log);
  const attaches = firstAttach === undefined ? [] : [firstAttach];
  let [arrive, fail] = [(): void => undefined, (_: Error): void => undefined];
  const arrival = new Promise<void>((...settle) => {
    [arrive, fail] = settle;
  });
  const dependencies = {
    log: silentLogger,
    images: {
      ...images,
      ensure: async (name, options) => {
        options.onTransfer?.();
        options.onTransfer?.();
        log.push('transfer');
        await arrival;
        log.push('image');
        return await images.ensure(name, options);
      },
    },
    network: { ...network, attach: (...request) => (attaches.shift() ?? network.attach)(...request) },
    payloads: { arrival: async () => undefined, secret: () => undefined, config: () => undefined },
    line: new StartLine(systemClock),
    node: () => ({ id: 'n1', hostname: 'h1', os: 'linux', architecture: 'x86_64' }),
  } satisfies Partial<PrepareDependencies>;
  const create = async () => {
    log.push('container');
    return [];
  };
  const all = { ...dependencies, runtime: { create } } as unknown as PrepareDependencies;
  const prepared = prepareTask(all, task, new AbortController().signal, () => undefined);
  return { log, prepared, arrive, fail, transfer: () => expect.poll(() => log).toContain('transfer') };
}

describe('a task whose image is on its way', () => {
  it('gets its sandbox meanwhile, and only one', async () => {
    const { log, prepared, arrive, transfer } = preparing(TASK);
    await transfer();
    arrive();
    await prepared;
    expect(log).toEqual(['attach task1', 'transfer', 'image', 'container']);
  });

  it('takes no port of the host before the image is here', async () => {
    const port = { name: '', protocol: 'tcp', target: 80, published: 8080, mode: 'host' } as const;
    const endpoint = { spec: { mode: 'vip', ports: [port] }, ports: [port], virtualIps: [] } as const;
    const { log, prepared, arrive, transfer } = preparing({ ...TASK, endpoint });
    await transfer();
    arrive();
    expect((await prepared).ports).toEqual([port]);
    expect(log).toEqual(['transfer', 'image', 'attach task1', 'container']);
  });

  it('tries again if the sandbox failed meanwhile', async () => {
    const { log, prepared, arrive, transfer } = preparing(TASK, () => Promise.reject(new Error('no view')));
    await transfer();
    arrive();
    await prepared;
    expect(log).toEqual(['transfer', 'image', 'attach task1', 'container']);
  });

  it("fails with the image's error, but only when the work on its sandbox has ended", async () => {
    let endAttach: (() => void) | undefined;
    const { log, prepared, fail, transfer } = preparing(
      TASK,
      (_, signal) =>
        new Promise((_, reject) =>
          signal.addEventListener('abort', () => {
            endAttach = () => reject(signal.reason);
          }),
        ),
    );
    const ended = prepared.catch((error: Error) => log.push(error.message));
    await transfer();
    fail(new Error('the registry is gone'));
    await expect.poll(() => endAttach).toBeDefined();
    expect(log).toEqual(['transfer']);
    endAttach?.();
    await ended;
    expect(log).toEqual(['transfer', 'the registry is gone']);
  });
});
