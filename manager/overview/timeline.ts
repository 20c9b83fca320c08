// The last hour of the cluster, in this manager's memory. A manager that starts fills it again while it replays its log.
import type { Id } from '../../shared/model/meta.ts';
import { MAX_MOMENTS_OF_KIND, type Moment, TIMELINE_SPAN_MS } from '../../shared/api/overview.ts';
import type { Commit, ReadView, StoreChange } from '../store/api.ts';
import { happeningsOf } from './happenings.ts';

export class Timeline {
  private readonly moments: Record<Moment['Kind'], Moment[]> = {
    service: [],
    task: [],
    node: [],
    leader: [],
  };
  private readonly wentDown = new Map<Id, number>();
  private serial = 0;

  record(view: ReadView, { changes, time }: Commit): void {
    for (const change of changes) {
      this.noteLoss(change, time);
      for (const happening of happeningsOf(view, change)) {
        this.serial += 1;
        const kept = this.moments[happening.Kind];
        if (kept.push({ Serial: this.serial, Time: time, ...happening }) > MAX_MOMENTS_OF_KIND) {
          kept.shift();
        }
      }
    }
  }

  /** Oldest first. */
  after(serial: number, now: number): readonly Moment[] {
    return Object.values(this.moments)
      .flatMap((kept) => kept.filter(({ Serial, Time }) => Serial > serial && Time > now - TIMELINE_SPAN_MS))
      .sort((a, b) => a.Serial - b.Serial);
  }

  downSince(nodeId: Id): number | undefined {
    return this.wentDown.get(nodeId);
  }

  private noteLoss(change: StoreChange, time: number): void {
    if (change.table !== 'node') {
      return;
    }
    const { id, status } = change.object;
    if (change.action !== 'update' || status.state !== 'down') {
      this.wentDown.delete(id);
    } else if (!this.wentDown.has(id)) {
      this.wentDown.set(id, change.previous.status.state === 'down' ? change.previous.meta.updatedAt : time);
    }
  }
}
