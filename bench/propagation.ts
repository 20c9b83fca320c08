// How soon every node follows a change: from a replica reported healthy to its first answer, and from a replica's
// death noticed to the last connection led to it, on each of three hosts, at the virtual IP from inside and at the
// published port from outside. Build, then as root: node dist/bench/propagation.js [--samples N] [--format json]
import { until } from './support/engine.ts';
import { median, quantile, table, worst } from './support/numbers.ts';
import { ThreeManagers } from './support/three_managers.ts';
import type { Watch } from './support/watch.ts';
import { type StampedTask, WebService } from './support/web_service.ts';
import { readOptions } from './support/options.ts';

const LIMIT_MS = 60_000;
/** Between turns: tables and views are at rest. */
const SETTLE_MS = 500;
/** After a death: whatever still goes wrong has gone wrong by then. */
const AFTER_DEATH_MS = 1_500;

const cluster = new ThreeManagers();

/** Milliseconds from healthy to the first answer, of every watch. */
async function birth(web: WebService, watches: readonly Watch[]): Promise<readonly number[]> {
  await web.scale(1);
  await until(LIMIT_MS, 'an answer everywhere', async () => watches.every((watch) => watch.up > 0));
  const [task] = await web.running();
  const healthy = Date.parse(task?.Status.Timestamp ?? '');
  return watches.map((watch) => watch.up - healthy);
}

/** Milliseconds from a death noticed to the beginning of the last connection that failed, of every watch. */
async function death(web: WebService, watches: readonly Watch[]): Promise<readonly number[]> {
  await web.scale(2);
  await until(LIMIT_MS, 'two replicas', async () => (await web.running()).length === 2);
  await pause(SETTLE_MS);
  const [victim] = await web.running();
  const inspected = await cluster.engine().call<StampedTask>('GET', `/tasks/${victim?.ID ?? ''}`);
  const pid = inspected.Status.ContainerStatus?.PID ?? 0;
  if (pid === 0) {
    throw new Error('the task to kill has no process');
  }
  process.kill(pid, 'SIGKILL');
  let noticed = 0;
  await until(LIMIT_MS, 'the death noticed', async () => {
    const { Status } = await cluster.engine().call<StampedTask>('GET', `/tasks/${victim?.ID ?? ''}`);
    noticed = Status.State === 'running' ? 0 : Date.parse(Status.Timestamp);
    return noticed > 0;
  });
  await pause(AFTER_DEATH_MS);
  return watches.map((watch) => Math.max(0, watch.failed - noticed));
}

async function silence(web: WebService, watches: readonly Watch[]): Promise<void> {
  await web.scale(0);
  await until(LIMIT_MS, 'silence everywhere', async () => watches.every((watch) => watch.up === 0));
  await pause(SETTLE_MS);
}

function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

function report(healthyMs: readonly number[], deadMs: readonly number[], json: boolean): void {
  if (json) {
    process.stdout.write(`${JSON.stringify({ healthyMs, deadMs })}\n`);
    return;
  }
  const row = (what: string, values: readonly number[]) => [
    what,
    ...[median(values), quantile(values, 0.99), worst(values)].map((value) => `${value.toFixed(0)} ms`),
    String(values.length),
  ];
  const rows = [
    ['', 'median', 'p99', 'worst', 'samples'],
    row('replica healthy, first answer on every node', healthyMs),
    row('death noticed, last connection led to it', deadMs),
  ];
  process.stdout.write(`${table(rows)}\n`);
}

const { values } = readOptions({
  options: {
    samples: { type: 'string', default: '20' },
    format: { type: 'string', default: 'table' },
  },
});

async function main(): Promise<void> {
  const web = await WebService.create(cluster);
  const watches = await web.watch();
  const healthy: number[] = [];
  const dead: number[] = [];
  for (let sample = 1; sample <= Number(values.samples); sample += 1) {
    healthy.push(...(await birth(web, watches)));
    dead.push(...(await death(web, watches)));
    await silence(web, watches);
  }
  report(healthy, dead, values.format === 'json');
}

await cluster.run(main);
process.exit();
