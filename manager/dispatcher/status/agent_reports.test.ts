import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../../shared/log.ts';
import { description, placed, status } from '../../../test/support/dispatcher_agent.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { VolumePlaces } from '../../store/volume_places.ts';
import { checkDescription } from '../sessions/registration.ts';
import { StatusWriter } from './status_writer.ts';
import { acceptStatus, bearable } from './task_status.ts';

describe('what an agent may report', () => {
  const running = placed('t1', 'n1', { status: status('running') });
  it.each([
    ['later state', running, 'n1', 'failed', true],
    ['same state, other words', running, 'n1', 'running', true],
    ['earlier state', running, 'n1', 'preparing', false],
    ['a task of another node', running, 'n2', 'failed', false],
    ['a manager’s state', running, 'n1', 'orphaned', false],
    ['a second end', placed('t1', 'n1', { status: status('failed') }), 'n1', 'shutdown', false],
  ] as const)('%s', (_name, stored, nodeId, state, taken) => {
    const report = { ...status(state), message: 'news' };
    expect(acceptStatus(stored, nodeId, report)?.state).toBe(taken ? state : undefined);
  });

  it('an unhealthy task cannot become healthy again', () => {
    const ill = placed('t1', 'n1', { status: { ...status('running'), unhealthy: true } });
    expect(acceptStatus(ill, 'n1', status('running'))).toBeUndefined();
    expect(acceptStatus(ill, 'n1', status('failed'))?.state).toBe('failed');
  });

  it('is cut to a limited size', () => {
    const long = 'x'.repeat(1_000_000);
    const port = { name: long, protocol: 'tcp', target: 1, published: 1, mode: 'host' } as const;
    const report = {
      ...status('running'),
      message: long,
      error: long,
      ports: Array(2_000).fill(port),
      container: { containerId: long, pid: 1, exitCode: 0 },
    };
    expect(JSON.stringify(bearable({ taskId: long, status: report })).length).toBeLessThan(200_000);
    const usual = { taskId: running.id, status: running.status };
    expect(bearable(usual)).toEqual(usual);
  });

  it('is limited in number, so that other nodes have room', async () => {
    const clock = new VirtualClock();
    const writer = new StatusWriter({
      store: memoryStore({ clock }),
      clock,
      log: silentLogger,
      volumes: new VolumePlaces(),
    });
    const reports = (count: number) => Array(count).fill({ taskId: 't1', status: status('running') });
    const acknowledged: string[] = [];
    const add = (nodeId: string, count: number) =>
      writer.add(nodeId, reports(count), () => acknowledged.push(nodeId));
    expect([add('n1', 4_000), add('n1', 100), add('n2', 100)]).toEqual([true, false, true]);
    await clock.advance(100);
    expect([acknowledged, add('n1', 100)]).toEqual([['n1', 'n2'], true]);
    await writer.stop();
  });
});

it('a passing state is acknowledged at once, and written only if it lasts', async () => {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  const ids = ['quick', 'slow'];
  await store.update((tx) =>
    ids.map((id) => tx.create('task', placed(id, 'n1', { status: status('assigned') }))),
  );
  const writer = new StatusWriter({ store, clock, log: silentLogger, volumes: new VolumePlaces() });
  const preparing = { ...status('preparing'), message: 'preparing' };
  const answers: unknown[] = [];
  writer.add(
    'n1',
    ids.map((taskId) => ({ taskId, status: preparing })),
    (error) => answers.push(error),
  );
  await clock.advance(100);
  expect([answers, store.version]).toEqual([[undefined], 1]);
  writer.add('n1', [{ taskId: 'quick', status: status('running') }], () => undefined);
  await clock.advance(1_000);
  expect(ids.map((id) => store.view.get('task', id)?.status.state)).toEqual(['running', 'preparing']);
  await writer.stop();
});

describe('what a node says of itself', () => {
  it('names the networks around it by CIDRs', () => {
    const telling = (...networks: string[]) => checkDescription({ ...description, networks });
    expect(() => telling('10.0.0.0/16', 'fd00::/64')).not.toThrow();
    expect(() => telling('10.0.0.0/33')).toThrow(expect.objectContaining({ code: 'bad-message' }));
  });
});
