// Keeps the newest moments of a range, within a limit for each kind. A crash loop becomes one moment in each step, so it
// pushes out nothing. Pure.
import { type HistoryMoment, type HistoryRange, isMark } from '../../../shared/api/history.ts';
import { startOfStep } from './points.ts';

/** Of each kind. Deploys count apart from scaling. */
const MAX_HISTORY_MOMENTS = 1_000;

interface Kept {
  readonly moment: HistoryMoment;
  /** Orders the moments of one commit, which share their time. */
  readonly serial: number;
}

export class FoldedMoments {
  private readonly stepMs: number;
  private readonly kinds = new Map<string, Map<string, Kept>>();
  private serial = 0;
  private omitted = 0;

  constructor(stepMs: number) {
    this.stepMs = stepMs;
  }

  /** Takes moments in the order of their hours. */
  add(moment: HistoryMoment): void {
    const { Kind, ID, Time } = moment;
    const kind = `${Kind} ${isMark(moment)}`;
    const kept = this.kinds.getOrInsert(kind, new Map());
    this.serial += 1;
    const key = Kind === 'task' ? `${ID} ${startOfStep(Time, this.stepMs)}` : String(this.serial);
    kept.set(key, { moment: folded(kept.get(key)?.moment, moment), serial: this.serial });
    const [oldest] = kept.size > MAX_HISTORY_MOMENTS ? kept : [];
    if (oldest !== undefined) {
      const [oldestKey, { moment: dropped }] = oldest;
      kept.delete(oldestKey);
      this.omitted += dropped.Count ?? 1;
    }
  }

  result(): Pick<HistoryRange, 'Moments' | 'OmittedMoments'> {
    const Moments = [...this.kinds.values()]
      .flatMap((kept) => [...kept.values()])
      .sort((a, b) => a.moment.Time - b.moment.Time || a.serial - b.serial)
      .map(({ moment }) => moment);
    return { Moments, OmittedMoments: this.omitted };
  }
}

function folded(known: HistoryMoment | undefined, added: HistoryMoment): HistoryMoment {
  if (known === undefined) {
    return added;
  }
  return { ...(known.Time > added.Time ? known : added), Count: (known.Count ?? 1) + 1 };
}
