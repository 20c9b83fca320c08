// What was asked for in an order happens in that order: pushes, and the starts that `depends_on` names.
import { Engine, type TaskJson } from '../../support/engine.ts';
import { eventually } from '../../support/eventually.ts';
import { HOSTS } from '../machines.ts';
import type { Project } from '../project.ts';
import type { World } from '../world.ts';

const PUSHES = 4;
const SERVED_MS = 75_000;
/** The first push has its turn at once, and says nothing. */
const HEAD_START_MS = 1000;

/** Each push begins when the one before has said that it waits. None may end before one that waited. */
export async function judgePushes({ transcript }: World, project: Project): Promise<void> {
  const waited: number[] = [];
  const ended: number[] = [];
  const pushes: Promise<unknown>[] = [];
  for (let number = 1; number <= PUSHES; number += 1) {
    project.variables['RELEASE'] = project.fresh();
    await new Promise<void>((next) => {
      const onStderr = (text: string) => {
        if (text.includes('Waiting for another command') && pushes.length === number) {
          waited.push(number);
          next();
        }
      };
      const push = project.deploy({ onStderr }).then(() => ended.push(number));
      pushes.push(push);
      push.then(() => next(), next);
      if (number === 1) {
        setTimeout(next, HEAD_START_MS);
      }
    });
  }
  await Promise.allSettled(pushes);
  const order = ended.filter((number) => waited.includes(number));
  if (order.some((number, index) => number < (order[index - 1] ?? 0))) {
    transcript.complain(
      'visitor',
      `the pushes to ${project.stack} have ended in the order ${order.join(', ')}`,
    );
  }
  await Promise.all(pushes);
}

/** @throws Error if an application has started since the power cut, but before its database was healthy */
export async function judgeStarts(world: World, cutMs: number): Promise<void> {
  const { terminal, writers } = world;
  // If a site stays down, other judges speak.
  await eventually('the sites answer', SERVED_MS, async () =>
    (await Promise.all(writers.map((writer) => writer.isServed()))).every(Boolean),
  ).catch(() => undefined);
  const tasks = await terminal.read<TaskJson[]>('/tasks');
  for (const writer of writers) {
    const service = await world.databaseOf(writer);
    const database = tasks.find(
      ({ ServiceID, Status }) => ServiceID === service.ID && Status.State === 'running',
    );
    const name = `${writer.project.stack}_${writer.application.services.web}`;
    const healthyMs = Date.parse(database?.Status.Timestamp ?? '');
    if ((await startsOf(name)).some((startMs) => startMs > cutMs && startMs < healthyMs)) {
      throw new Error(`${name} has started before its database was healthy`);
    }
  }
}

async function startsOf(service: string): Promise<number[]> {
  const filters = encodeURIComponent(JSON.stringify({ label: [`com.docker.swarm.service.name=${service}`] }));
  const starts: number[] = [];
  for (const engine of HOSTS.map((host) => new Engine(host))) {
    for (const { Id } of (await engine.call('GET', `/containers/json?all=1&filters=${filters}`)) as {
      Id: string;
    }[]) {
      const { State } = (await engine.call('GET', `/containers/${Id}/json`)) as {
        State: { StartedAt: string };
      };
      starts.push(Date.parse(State.StartedAt));
    }
  }
  return starts;
}
