import { expect, it } from 'vitest';
import { assert } from '../../shared/errors.ts';
import type { DispatcherService } from '../../shared/protocol/dispatcher.ts';
import { seededRandom } from '../../shared/random.ts';
import { node } from '../../test/support/objects.ts';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { DispatcherSession } from './session.ts';

it('a shorter heartbeat period holds for the very next beat', async () => {
  const clock = new VirtualClock();
  let beats = 0;
  const leader: DispatcherService = {
    async *session(messages) {
      for await (const { kind } of messages) {
        beats += kind === 'heartbeat' ? 1 : 0;
        yield kind === 'register'
          ? { kind: 'registered', sessionId: 'one', heartbeatPeriodMs: 6_000, takesVolumes: true }
          : { kind: 'heartbeat', heartbeatPeriodMs: 1_000 };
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
  const { description } = node({ id: 'n1' });
  assert(description !== undefined, 'the node is described');
  const running = session.run(
    leader,
    { description, address: '', vtepAddress: '' },
    new AbortController().signal,
  );
  await clock.advance(8_000);
  expect(beats).toBeGreaterThan(1);
  session.finish();
  await expect(running).rejects.toMatchObject({ code: 'session-ended' });
});
