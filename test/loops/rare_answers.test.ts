// The leader of a large cluster answers only some heartbeats. A real agent's session must live through that.
import { expect, it } from 'vitest';
import { errorMessage } from '../../shared/errors.ts';
import type { DispatcherService } from '../../shared/protocol/dispatcher.ts';
import { seededRandom } from '../../shared/random.ts';
import { description, setUpCluster } from '../support/dispatcher_agent.ts';
import { DispatcherSession } from '../../worker/agent/session.ts';

const MINUTE_MS = 60_000;

async function connectAgent(nodes: number) {
  const { dispatcher, clock, view } = await setUpCluster(nodes);
  const peer = { kind: 'node', nodeId: 'n1', role: 'worker', clusterId: 'cluster', address: '' } as const;
  const seen = { beats: 0, answers: 0, isFrozen: false, end: '' };
  const leader: DispatcherService = {
    async *session(messages, { signal }) {
      async function* counted() {
        for await (const message of messages) {
          seen.beats += Number(message.kind === 'heartbeat');
          yield message;
        }
      }
      for await (const message of dispatcher.session(counted(), { peer, signal })) {
        seen.answers += Number(message.kind === 'heartbeat');
        yield* seen.isFrozen ? [] : [message];
      }
    },
  };
  const ignore = () => true;
  const session = new DispatcherSession(
    { clock, random: seededRandom(1) },
    {
      onRegistered: ignore,
      onSession: ignore,
      onAssignments: ignore,
      onDrained: ignore,
      onRefused: ignore,
      onChannel: ignore,
      onFindPath: () => undefined,
      onMarkOrders: () => undefined,
      onStatusAck: ignore,
    },
  );
  session
    .run(leader, { description, address: '', vtepAddress: '10.99.0.1' }, new AbortController().signal)
    .catch((error: unknown) => {
      seen.end = errorMessage(error);
    });
  return { clock, view, seen };
}

it.each([
  [999, 1],
  [1_000, 2],
  [3_000, 3],
])('with %i nodes, one heartbeat in %i is answered, and the session lasts', async (nodes, every) => {
  const { clock, view, seen } = await connectAgent(nodes);
  await clock.advance(2 * MINUTE_MS);
  expect(seen.beats).toBeGreaterThan(20);
  expect(seen.answers).toBe(Math.ceil(seen.beats / every));
  expect(seen.end).toBe('');
  expect(view.get('node', 'n1')?.status.state).toBe('ready');
});

it('an agent of a large cluster leaves a silent leader within five periods', async () => {
  const { clock, seen } = await connectAgent(2_000);
  await clock.advance(MINUTE_MS);
  seen.isFrozen = true;
  await clock.advance(5 * 5_500);
  expect(seen.end).toContain('no word from the manager');
});

it('an agent of an earlier release gets an answer to every heartbeat', async () => {
  const { connect, clock } = await setUpCluster(2_000);
  const agent = await connect('n1');
  for (let beat = 0; beat < 4; beat += 1) {
    agent.say({ kind: 'heartbeat' });
    await clock.advance(5_000);
  }
  expect(agent.heard.filter(({ kind }) => kind === 'heartbeat')).toHaveLength(4);
});
