// An update moves a published port to another target port. The old tasks still listen on the old one, and serve until
// they are replaced. Root only.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import { Fabric, call, checkNetworks } from './fabric.ts';
import { type TestTask, requestOf, serviceOf, viewOf } from './views.ts';

const INGRESS = 'ingress00001';
const never = new AbortController().signal;
const TURNS = 6;
const portTo = (target: number): PortConfig => ({
  name: '',
  protocol: 'tcp',
  mode: 'ingress',
  published: 8080,
  target,
});
const old: TestTask = { id: 'taska0000001', host: 1, address: '10.4.0.11', ports: [portTo(80)] };
const young: TestTask = { id: 'taskb0000002', host: 2, address: '10.4.0.12' };

describe.runIf(process.getuid?.() === 0)('a published port whose target port changes', () => {
  let fabric: Fabric;

  async function show(tasks: readonly TestTask[]): Promise<void> {
    const service = serviceOf('web', '10.4.0.2', tasks, { ports: [portTo(8081)] });
    for (const { plane } of fabric.hosts) {
      plane.setView(viewOf(fabric.hosts, INGRESS, '10.4.0.0/24', [service], { vni: 4096, ingress: true }));
      await checkNetworks(plane);
    }
  }

  /** All different answers to callers of either host. */
  async function answers(tasks: readonly TestTask[]): Promise<readonly string[]> {
    await show(tasks);
    const heard = new Set<string>();
    for (const { address } of fabric.hosts) {
      for (let turn = 0; turn < TURNS; turn += 1) {
        heard.add(await call(fabric.client, address, 8080));
      }
    }
    return [...heard].sort();
  }

  beforeAll(async () => {
    fabric = new Fabric(2);
    await fabric.start();
    await show([]);
    for (const [task, port] of [
      [old, 80],
      [young, 8081],
    ] as const) {
      const request = requestOf(task.id, [[INGRESS, task.address]]);
      const { netnsPath } = await fabric.host(task.host).plane.attach(request, never);
      fabric.serve(netnsPath, task.id, port);
    }
  });

  afterAll(() => fabric.destroy());

  it('leads to each task where it listens', async () => {
    const [before, after] = [old, young].map(({ id }) => `${id} 10.77.0.250`);
    expect(await answers([old])).toEqual([before]);
    expect(await answers([old, young])).toEqual([before, after]);
    expect(await answers([{ ...old, state: 'draining' }, young])).toEqual([after]);
  });
});
