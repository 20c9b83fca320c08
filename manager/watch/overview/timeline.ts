// The last hour of the cluster, in this manager's memory. A manager that starts fills it again from its log and its history.
import type { Id } from '../../../shared/model/meta.ts';
import { MAX_MOMENTS_OF_KIND, type Moment, TIMELINE_SPAN_MS } from '../../../shared/api/overview.ts';
import type { Commit, ReadView, StoreChange } from '../../store/api.ts';
import { happeningsOf } from './happenings.ts';

type Timed = Omit<Moment, 'Serial'>;

export class Timeline {
  private readonly moments: Record<Moment['Kind'], Moment[]> = {
    service: [],
    task: [],
    node: [],
    leader: [],
    alert: [],
  };
  private readonly wentDown = new Map<Id, number>();
  private serial = 0;
  private listener: ((moment: Timed) => void) | undefined;

  /** The serial of the moment that was added last. */
  get latest(): number {
    return this.serial;
  }

  /** The one listener hears of each moment of this manager's own store. */
  onRecord(listener: (moment: Timed) => void): void {
    this.listener = listener;
  }

  record(view: ReadView, { changes, time }: Commit): void {
    for (const change of changes) {
      this.noteLoss(change, time);
      for (const happening of happeningsOf(view, change)) {
        const moment = { Time: time, ...happening };
        this.add(moment);
        this.listener?.(moment);
      }
    }
  }

  /** Takes moments in any order, and each only once. */
  add(moment: Timed): void {
    const { Kind, Time, ID, Name, Text } = moment;
    const kept = this.moments[Kind];
    if (kept.some((one) => one.Time === Time && one.ID === ID && one.Name === Name && one.Text === Text)) {
      return;
    }
    this.serial += 1;
    kept.splice(kept.findLastIndex((one) => one.Time <= Time) + 1, 0, { Serial: this.serial, ...moment });
    if (kept.length > MAX_MOMENTS_OF_KIND) {
      kept.shift();
    }
  }

  /** Oldest first. */
  after(serial: number, now: number): readonly Moment[] {
    return Object.values(this.moments)
      .flatMap((kept) => kept.filter(({ Serial, Time }) => Serial > serial && Time > now - TIMELINE_SPAN_MS))
      .sort((a, b) => a.Time - b.Time || a.Serial - b.Serial);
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
