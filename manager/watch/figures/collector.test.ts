import { expect, it } from 'vitest';
import { AsyncQueue } from '../../../shared/async/queue.ts';
import type { NodeFigures } from '../../../shared/model/figures.ts';
import { nodeFigures, taskFigures } from '../../../test/support/figures.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { node, task } from '../../../test/support/objects.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { FigureCollector } from './collector.ts';

/** A leader, and the node `n1`. The node answers with `agent.report`, or is silent without one. */
async function scene(report: NodeFigures | undefined) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create('node', node({ id: 'n1' }));
    tx.create('task', task({ id: 't1', nodeId: 'n1', serviceId: 'web' }));
    tx.create('task', task({ id: 't2', nodeId: 'n2', serviceId: 'web' }));
  });
  const probes = (nodeId: string) =>
    nodeId === 'n1' ? [{ taskId: 't1', port: 80, path: '/', queries: ['jobs'] }] : [];
  const collector = new FigureCollector({ store, clock, probes });
  await collector.start();
  const agent = { report, requests: 0, reports: new AsyncQueue<NodeFigures>(1) };
  const peer = { kind: 'node', nodeId: 'n1', role: 'worker', clusterId: 'c', address: '' } as const;
  const serve = async (): Promise<void> => {
    for await (const _ of collector.report(agent.reports, { peer, signal: new AbortController().signal })) {
      agent.requests += 1;
      if (agent.report !== undefined) {
        agent.reports.push(agent.report);
      }
    }
  };
  return { clock, store, collector, agent, ended: serve() };
}

it('asks nodes only for a reader, once for all readers, and writes nothing', async () => {
  const { clock, store, collector, agent } = await scene(nodeFigures('n1'));
  await clock.advance(60_000);
  expect(agent.requests).toBe(0);
  await Promise.all([collector.collect(), collector.collect()]);
  expect(await collector.collect()).toEqual([nodeFigures('n1')]);
  expect([agent.requests, store.version, clock.timers]).toEqual([1, 1, 0]);
});

it('keeps only what a node may say about itself', async () => {
  const readings = ['jobs', 'other'].map((query) => ({ query, value: 1 }));
  const own = taskFigures({ serviceId: 'db', readings, problem: '\u001b[2J' });
  const { collector } = await scene(nodeFigures('n2', [own, own, taskFigures({ taskId: 't2' })]));
  expect(await collector.collect()).toEqual([
    nodeFigures('n1', [taskFigures({ readings: readings.slice(0, 1), problem: '?[2J' })]),
  ]);
});

it('a silent node is not asked again, and its figures expire', async () => {
  const { clock, collector, agent } = await scene(nodeFigures('n1'));
  const counts: number[] = [];
  for (let round = 0; round < 3; round += 1) {
    const [nodes] = await Promise.all([collector.collect(), clock.advance(10_000)]);
    counts.push(nodes.length);
    agent.report = undefined;
  }
  expect([counts, agent.requests]).toEqual([[1, 1, 0], 2]);
});

it('a report that nobody asked for ends the stream', async () => {
  const { agent, ended } = await scene(undefined);
  agent.reports.push(nodeFigures('n1'));
  await expect(ended).rejects.toMatchObject({ code: 'figures-not-requested' });
});

it('a manager that no longer leads ends the streams and refuses readers', async () => {
  const { collector, ended } = await scene(undefined);
  await collector.stop();
  await expect(ended).rejects.toMatchObject({ code: 'not-leader' });
  await expect(collector.collect()).rejects.toMatchObject({ code: 'not-leader' });
});
