// The record of alerts has times of day, because messages show them. A clock that was ahead leaves some of them in the
// future, where they would hold back alerts and their ends. This brings them back. Pure.
import { DAY_MS } from '../../../shared/doctor/finding.ts';
import { type Alert, type Mute, NEVER_ENDS, type Watch } from '../../../shared/model/alert.ts';
import { AFTERMATH_MS, LASTING_MS } from './decide.ts';

/** A mute that nobody remembers must end. */
export const MAX_MUTE_DAYS = 30;

export function withPastTimes(watch: Watch, now: number): Watch {
  const past = (time: number) => Math.min(time, now);
  const pastAlert = (alert: Alert): Alert => ({
    ...alert,
    report: { ...alert.report, since: past(alert.report.since) },
    toldAt: past(alert.toldAt),
    clearSince: past(alert.clearSince),
  });
  return {
    ...watch,
    suspects: watch.suspects.map((suspect) => ({
      ...suspect,
      since: past(suspect.since),
      dueAt: suspect.dueAt > now + AFTERMATH_MS ? now + LASTING_MS : suspect.dueAt,
    })),
    alerts: watch.alerts.map(pastAlert),
    ended: watch.ended.map((fault) => ({ ...fault, endedAt: past(fault.endedAt) })),
    mutes: standingMutes(watch, now),
    outageEndedAt: past(watch.outageEndedAt),
  };
}

/** One that ends a day later than any mute can was set by a wrong clock. */
export function standingMutes({ mutes }: Watch, now: number): readonly Mute[] {
  const isPossible = (until: number) => until === NEVER_ENDS || until <= now + (MAX_MUTE_DAYS + 1) * DAY_MS;
  return mutes.filter(({ until }) => until > now && isPossible(until));
}
