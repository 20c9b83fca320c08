// Rolling updates: order, parallelism, delay, pause and rollback after failures. Also missing images, restart policies and
// the task history, and canaries, start order and versions by the skein command.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WEB_IMAGE } from '../support/cluster.ts';
import type { TaskJson } from '../support/engine.ts';
import { always, eventually } from '../support/eventually.ts';
import { SECOND, scaled, service, withContainer } from '../support/services.ts';
import { useDocker } from '../support/docker.ts';
import { lab } from '../support/lab.ts';
import { fetchText } from '../support/traffic.ts';
import { cluster } from './cluster.ts';

/** Watches a service while work goes on: the fewest and the most tasks that ran at once. */
class Watch {
  fewest = Number.POSITIVE_INFINITY;
  most = 0;
  private ended = false;
  private readonly done: Promise<void>;

  constructor(name: string) {
    this.done = this.loop(name);
  }

  async end(): Promise<void> {
    this.ended = true;
    await this.done;
  }

  private async loop(name: string): Promise<void> {
    while (!this.ended) {
      const tasks = await cluster.on('h1').tasks(name);
      const running = tasks.filter((task) => task.Status.State === 'running');
      // Those told to stop may still run for their grace period: they are not counted as too many.
      const wanted = running.filter((task) => task.DesiredState === 'running');
      this.fewest = Math.min(this.fewest, running.length);
      this.most = Math.max(this.most, wanted.length);
    }
  }
}

async function updated(name: string, state: string, timeoutMs = 30_000): Promise<void> {
  await eventually(`update of ${name}: ${state}`, timeoutMs, async () => {
    const status = (await cluster.on('h1').service(name)).UpdateStatus;
    if (status?.State !== state) {
      throw new Error(`update status: ${JSON.stringify(status)}`);
    }
    return true;
  });
}

function createdAt(tasks: readonly TaskJson[]): number[] {
  return tasks.map((task) => Date.parse(task.CreatedAt)).toSorted((a, b) => a - b);
}

describe('rolling update', () => {
  test('one at a time, stop first, with a delay: never two away, never one too many', async () => {
    const update = {
      Parallelism: 1,
      Delay: SECOND,
      Order: 'stop-first',
      FailureAction: 'pause',
      Monitor: SECOND / 2,
    };
    await cluster.on('h1').createService(service('slow', { replicas: 3, update }));
    await cluster.whole('slow', 3);
    const watch = new Watch('slow');
    await cluster.on('h1').updateService('slow', withContainer({ Env: ['V=2'] }));
    await updated('slow', 'completed');
    await watch.end();
    const tasks = await cluster.whole('slow', 3);
    expect(tasks.every((task) => task.Spec.ContainerSpec.Env?.includes('V=2'))).toBe(true);
    expect(watch.fewest).toBe(2);
    expect(watch.most).toBe(3);
    const starts = createdAt(tasks);
    for (const [index, at] of starts.slice(1).entries()) {
      expect(at - (starts[index] ?? 0)).toBeGreaterThanOrEqual(1_000);
    }
    const status = (await cluster.on('h1').service('slow')).UpdateStatus;
    expect(status?.Message).toBe('update completed');
    expect(status?.CompletedAt).toBeDefined();
    await cluster.remove('slow');
  });

  test('two at a time, start first: never fewer than wanted', async () => {
    const update = { Parallelism: 2, Order: 'start-first', Monitor: SECOND / 2 };
    await cluster.on('h1').createService(service('eager', { replicas: 4, update }));
    await cluster.whole('eager', 4);
    const watch = new Watch('eager');
    await cluster.on('h1').updateService('eager', withContainer({ Env: ['V=2'] }));
    await updated('eager', 'completed');
    await watch.end();
    expect(watch.fewest).toBeGreaterThanOrEqual(4);
    expect(watch.most).toBeGreaterThan(4);
    expect(watch.most).toBeLessThanOrEqual(6);
    await cluster.remove('eager');
  });

  test('start first: a new version that ends at once does not interrupt the old one', async () => {
    const update = { Order: 'start-first', FailureAction: 'rollback', Monitor: 3 * SECOND };
    await cluster.on('h1').createService(service('safe', { update, rollback: { Monitor: SECOND / 2 } }));
    const [before] = await cluster.whole('safe', 1);
    const watch = new Watch('safe');
    await cluster.on('h1').updateService('safe', withContainer({ Command: ['/bin/false'] }));
    await updated('safe', 'rollback_completed');
    await watch.end();
    expect(watch.fewest).toBeGreaterThanOrEqual(1);
    expect((await cluster.running('safe')).map(({ ID }) => ID)).toEqual([before?.ID]);
    await cluster.remove('safe');
  });

  test('a failing command pauses the update, the others keep serving, and a rollback restores the old version', async () => {
    // The delay gives the failure time to be seen: a task that fails a moment after its start has started.
    const update = { Parallelism: 1, Delay: 2 * SECOND, FailureAction: 'pause', Monitor: 2 * SECOND };
    const restart = { Condition: 'any', Delay: SECOND / 5 };
    await cluster
      .on('h1')
      .createService(service('fragile', { replicas: 3, update, rollback: { Monitor: SECOND / 2 }, restart }));
    await cluster.whole('fragile', 3);
    await cluster.on('h1').updateService('fragile', withContainer({ Command: ['/bin/false'] }));
    await updated('fragile', 'paused');
    const old = (await cluster.running('fragile')).filter(
      (task) => (task.Spec.ContainerSpec as { readonly Command?: readonly string[] }).Command === undefined,
    );
    expect(old).toHaveLength(2);
    await cluster.on('h1').updateService('fragile', (spec) => spec, '&rollback=previous');
    await updated('fragile', 'rollback_completed');
    await cluster.whole('fragile', 3);
    await cluster.remove('fragile');
  });

  test('an image that is missing pauses the update with the reason', async () => {
    const update = { Parallelism: 1, FailureAction: 'pause', Monitor: 2 * SECOND };
    await cluster.on('h1').createService(service('typo', { replicas: 2, update }));
    await cluster.whole('typo', 2);
    await cluster.on('h1').updateService('typo', withContainer({ Image: 'wbe:1' }));
    await updated('typo', 'paused');
    expect((await cluster.on('h1').service('typo')).UpdateStatus?.Message).toMatch(
      /update paused due to failure/,
    );
    expect((await cluster.running('typo')).length).toBe(1);
    await cluster.remove('typo');
  });

  test('with failure action rollback, the service returns to the old version by itself', async () => {
    const update = { Parallelism: 1, FailureAction: 'rollback', Monitor: 2 * SECOND };
    await cluster
      .on('h1')
      .createService(service('undo', { replicas: 2, update, rollback: { Monitor: SECOND / 2 } }));
    await cluster.whole('undo', 2);
    await cluster.on('h1').updateService('undo', withContainer({ Command: ['/bin/false'] }));
    await updated('undo', 'rollback_completed');
    await cluster.whole('undo', 2);
    await cluster.remove('undo');
  });
});

describe('tasks that fail', () => {
  test('a service with a missing image stays, shows the reason, and runs when the image is named right', async () => {
    await cluster
      .on('h1')
      .createService(
        service('missing', { container: { Image: 'nowhere:1' }, restart: { Delay: SECOND / 2 } }),
      );
    const task = await eventually('a task with the reason', 10_000, async () =>
      (await cluster.on('h1').tasks('missing')).find((candidate) => candidate.Status.State === 'rejected'),
    );
    expect(task.Status.Err).toMatch(/nowhere:1/);
    await cluster.on('h1').updateService('missing', withContainer({ Image: WEB_IMAGE }));
    await cluster.whole('missing', 1);
    await cluster.remove('missing');
  });

  test('on-failure with two attempts: three tasks in all, then no more', async () => {
    const restart = { Condition: 'on-failure', MaxAttempts: 2, Delay: SECOND / 5 };
    await cluster.on('h1').createService(service('giveup', { shell: 'exit 3', restart }));
    const failed = async () =>
      (await cluster.on('h1').tasks('giveup')).filter((task) => task.Status.State === 'failed');
    await eventually('three failed tasks', 15_000, async () => (await failed()).length === 3);
    await always('no fourth task', 2_000, async () => (await cluster.on('h1').tasks('giveup')).length === 3);
    for (const task of await failed()) {
      expect(task.Status.ContainerStatus?.ExitCode).toBe(3);
      expect(task.Status.Err).toBe('task: non-zero exit (3)');
    }
    await cluster.remove('giveup');
  });

  test('a task that completes is not restarted on-failure', async () => {
    await cluster
      .on('h1')
      .createService(service('once', { shell: 'exit 0', restart: { Condition: 'on-failure' } }));
    const task = await eventually('a complete task', 10_000, async () =>
      (await cluster.on('h1').tasks('once')).find((candidate) => candidate.Status.State === 'complete'),
    );
    expect(task.Status.ContainerStatus?.ExitCode).toBe(0);
    await always('no other task', 1_500, async () => (await cluster.on('h1').tasks('once')).length === 1);
    await cluster.remove('once');
  });

  test('a slot keeps as many old tasks as the history limit says', async () => {
    const restart = { Condition: 'any', Delay: SECOND / 10 };
    await cluster.on('h1').createService(service('again', { shell: 'exit 1', restart }));
    const seen = new Set<string>();
    await eventually('nine tasks have been', 30_000, async () => {
      for (const task of await cluster.on('h1').tasks('again')) {
        seen.add(task.ID);
      }
      return seen.size >= 9;
    });
    // Five of the past and the one that is to run; the reaper may be a moment behind.
    await eventually(
      'the history cut',
      5_000,
      async () => (await cluster.on('h1').tasks('again')).length <= 6,
    );
    await cluster.remove('again');
  });

  test('scaled to nothing and back', async () => {
    await cluster.on('h1').createService(service('zero', { replicas: 2 }));
    await cluster.whole('zero', 2);
    await cluster.on('h1').updateService('zero', scaled(0));
    await eventually('no task', 15_000, async () => (await cluster.running('zero')).length === 0);
    await cluster.on('h1').updateService('zero', scaled(2));
    await cluster.whole('zero', 2);
    await cluster.remove('zero');
  });
});

describe('what a stack file says by labels', () => {
  const docker = useDocker('h1');
  const stack = `
version: '3.8'
services:
  web:
    image: ${WEB_IMAGE}
    ports: ['8099:80']
    stop_grace_period: 10ms
    labels:
      skein.devices: /dev/zero:/dev/mine:r
      skein.ready: test ! -e /tmp/busy
      skein.ready.interval: 100ms
`;

  test('a device needs the policy, and updates by docker keep both', async () => {
    const deploy = () => docker('stack deploy --resolve-image never -c - own', stack);
    await expect(deploy()).rejects.toThrow('--allow-privilege devices');
    await lab.exec('h1', ['skein', 'swarm', 'update', '--allow-privilege', 'devices']);
    await docker('swarm update --max-snapshots 1');
    await deploy();
    await docker('service update -d --no-resolve-image --update-monitor 10ms --env-add V=2 own_web');
    await eventually('the new task', 30_000, () =>
      docker('exec own_web.1 env').then((env) => env.includes('V=2')),
    );
    await docker('exec own_web.1 test -c /dev/mine');
  });

  test('a task gets no request while it is not ready, and is not replaced', async () => {
    const [task] = await cluster.whole('own_web', 1);
    const answers = (wanted: boolean) =>
      eventually(`answers: ${wanted}`, 10_000, () =>
        fetchText('h1', 8099).then(
          () => wanted,
          () => !wanted,
        ),
      );
    await answers(true);
    await docker('exec own_web.1 touch /tmp/busy');
    await answers(false);
    expect(await docker('service ls -f name=own_web --format {{.Replicas}}')).toBe('0/1');
    await docker('exec own_web.1 rm /tmp/busy');
    await answers(true);
    expect(await cluster.running('own_web')).toMatchObject([{ ID: task?.ID }]);
  });
});

describe('what only the skein command asks for', () => {
  const docker = useDocker('h1');
  const skein = async (line: string) => (await lab.exec('h1', ['sh', '-c', `skein ${line} 2>&1`])).stdout;
  const QUICK = '--update-monitor 10ms --rollback-monitor 10ms --stop-grace-period 10ms';
  const versions = async () =>
    (await cluster.whole('tried', 2)).map(({ Spec }) => Spec.ContainerSpec?.Env?.[0]).sort();

  test('a canary is aborted or promoted, and an earlier version comes back by its number', async () => {
    await skein(`service create --name tried --replicas 2 --env V=1 ${QUICK} ${WEB_IMAGE}`);
    expect(await skein('service update --canary 1 --env-add V=2 tried')).toContain('canary: 1 of 2');
    expect(await versions()).toEqual(['V=1', 'V=2']);
    await skein('service abort tried');
    expect(await versions()).toEqual(['V=1', 'V=1']);
    await skein('service update --canary 1 --env-add V=3 tried');
    await skein('service promote tried');
    expect(await versions()).toEqual(['V=3', 'V=3']);
    expect(await skein('service history tried')).toMatch(/^3 +\* .*\n2 .*\n1 /m);
    await skein('service update --detach --canary 0 tried');
    await skein('service rollback --to 2 tried');
    expect(await versions()).toEqual(['V=2', 'V=2']);
  });

  test('a service waits for a scheduled job, which is run now', async () => {
    const flags = "--schedule '0 3 29 2 *' --time-zone Europe/Berlin";
    expect(await skein(`service create --name migrate ${flags} ${WEB_IMAGE} true`)).toMatch(
      /next run: \d{4}-02-(28|29) /,
    );
    await skein(`service create --detach --name shop --depends-on migrate:completed ${WEB_IMAGE}`);
    await eventually('the reason', 10_000, async () =>
      (await skein('service ps --no-trunc shop')).includes('waiting for migrate to be completed'),
    );
    await skein('service run migrate');
    expect(await skein('service runs migrate')).toMatch(/^1 .* request +complete +0/m);
    await cluster.whole('shop', 1);
  });

  test('a stack with a changed file rolls its service, and a rollback brings the contents back', async () => {
    const file = join(await mkdtemp(join(tmpdir(), 'skt-stack-')), 'site');
    onTestFinished(() => rm(dirname(file), { recursive: true }));
    const web = { image: WEB_IMAGE, configs: ['site'], stop_grace_period: '10ms' };
    const stack = JSON.stringify({ version: '3.8', services: { web }, configs: { site: { file } } });
    const reads = (text: string) =>
      eventually(text, 20_000, async () => (await docker('exec filed_web.1 cat /site')) === text);
    for (const text of ['first', 'second']) {
      await writeFile(file, text);
      await docker('stack deploy --resolve-image never -c - filed', stack);
      await reads(text);
    }
    await docker('service rollback --detach filed_web');
    await reads('first');
    expect(await skein('config history filed_site')).toMatch(/^2 .*\n1 .*filed_web/m);
  });
});
