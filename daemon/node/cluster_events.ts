// Copies the events of the cluster to this node's own, while its manager runs. So clients of a manager read both in one stream,
// and `--since` finds both.
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { ClusterEvent, ControlService } from '../../shared/protocol/control.ts';
import type { DatedEvent } from '../../worker/events/api.ts';
import type { EventBus } from '../../worker/events/event_bus.ts';

/** A manager process that ended is back after half a second at the earliest. */
const RETRY_MS = 500;

export interface ClusterEventsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly events: Pick<EventBus, 'publish'>;
}

/** Runs until the signal is aborted. Events are lost while the manager does not run. */
export async function copyClusterEvents(
  { clock, log, events }: ClusterEventsDependencies,
  control: Pick<ControlService, 'watchEvents'>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const event of control.watchEvents({ peer: { kind: 'local' }, signal })) {
        events.publish(dated(event));
      }
    } catch (error) {
      if (!signal.aborted) {
        log.debug({ error: errorMessage(error) }, 'the events of the cluster stopped: asking again');
      }
    }
    await clock.sleep(RETRY_MS, signal).catch(() => undefined);
  }
}

function dated({ type, action, actor, time }: ClusterEvent): DatedEvent {
  return { type, action, ...actor, scope: 'swarm', timeMicros: Math.round(time * 1000) };
}
