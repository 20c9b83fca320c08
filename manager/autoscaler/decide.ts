// Decides how many replicas a service needs. It adds replicas at once, and removes only those that were not needed
// during a whole cool-down. A missing figure never causes a change. Pure.
import type { ScalePolicy } from '../../shared/autoscale/policy.ts';
import type { ScaleRule } from '../../shared/autoscale/rule.ts';
import type { TaskFigures } from '../../shared/model/figures.ts';

/** One step at most doubles the replicas, or adds this many. So one wrong figure cannot fill the cluster. */
const SMALL_STEP = 4;

export interface Observation {
  /** Monotonic ms. */
  readonly now: number;
  /** As the spec says. */
  readonly replicas: number;
  readonly running: number;
  /** Of the replicas that have run for a whole round. A start often costs more than the work after it. */
  readonly figures: readonly TaskFigures[];
  readonly isUpdating: boolean;
}

/** What one decision hands to the next. */
export interface Trend {
  readonly replicas: number;
  readonly changedAt: number;
  /** The needs within the cool-down that no later need has reached. So the first is the highest. */
  readonly peaks: readonly { readonly at: number; readonly replicas: number }[];
}

export interface Decision {
  readonly replicas: number;
  /** Why the number changes. Empty if it stays. */
  readonly reason: string;
  /** Why the service cannot follow its load, or empty. It has no figures, because each new text is a write. */
  readonly note: string;
  readonly trend: Trend;
}

type Need = Omit<Decision, 'trend'>;

export function decide(policy: ScalePolicy, seen: Observation, before: Trend | undefined): Decision {
  const { now, replicas } = seen;
  // A number that a user or an earlier leader chose counts as needed, so it holds for a cool-down.
  const trend =
    before?.replicas === replicas
      ? before
      : { replicas, changedAt: now, peaks: withPeak(before?.peaks ?? [], now, replicas) };
  const recent = trend.peaks.filter(({ at }) => now - at < policy.cooldownMs);
  const need = needOf(policy, seen);
  const choice = outOfBounds(policy, replicas) ?? choose(policy, seen, need, { ...trend, peaks: recent });
  const peaks = withPeak(recent, now, Math.min(need.replicas, choice.replicas));
  const isChanged = choice.replicas !== replicas;
  return {
    ...choice,
    reason: isChanged ? choice.reason : '',
    trend: { replicas: choice.replicas, changedAt: isChanged ? now : trend.changedAt, peaks },
  };
}

function withPeak(peaks: Trend['peaks'], at: number, replicas: number): Trend['peaks'] {
  return [...peaks.filter((peak) => peak.replicas > replicas), { at, replicas }];
}

function outOfBounds({ min, max }: ScalePolicy, replicas: number): Need | undefined {
  if (replicas === 0) {
    return { replicas, reason: '', note: 'paused at 0 replicas: scale the service up to resume' };
  }
  if (replicas < min) {
    return { replicas: min, reason: `the minimum is ${min}`, note: '' };
  }
  return replicas > max ? { replicas: max, reason: `the maximum is ${max}`, note: '' } : undefined;
}

function choose(policy: ScalePolicy, seen: Observation, need: Need, trend: Trend): Need {
  const { now, replicas, running, isUpdating } = seen;
  const peak = trend.peaks[0]?.replicas ?? 0;
  const stay = { ...need, replicas };
  const isStepwise = policy.source === 'swarm';
  if (need.replicas > replicas && replicas === policy.max) {
    return { ...stay, note: 'the load needs more replicas than the maximum' };
  }
  if (isStepwise && now - trend.changedAt < policy.cooldownMs) {
    return stay;
  }
  if (need.replicas <= replicas) {
    const least = Math.max(need.replicas, peak, policy.min, isStepwise ? replicas - 1 : 0);
    return isUpdating ? stay : { ...need, replicas: Math.min(replicas, least) };
  }
  // More replicas would only wait too, for example in a cluster that is full.
  if (running < replicas / 2) {
    return { ...stay, note: 'the load needs more replicas, but most of the present ones do not run' };
  }
  const step = Math.min(need.replicas, Math.max(2 * replicas, replicas + SMALL_STEP));
  // The peak is higher after a deploy has reset the number. Overloaded replicas cannot show how much is missing.
  return { ...need, replicas: Math.min(policy.max, isStepwise ? replicas + 1 : Math.max(step, peak)) };
}

/** The rule that needs most replicas wins. */
function needOf({ rules }: ScalePolicy, seen: Observation): Need {
  const needs = rules.map((rule) => needByRule(rule, seen));
  const most = needs.reduce((one, other) => (other.replicas > one.replicas ? other : one));
  return { ...most, note: needs.find(({ note }) => note !== '')?.note ?? '' };
}

function needByRule(rule: ScaleRule, { replicas, running, figures }: Observation): Need {
  const values = figures.flatMap((task) => figureOf(rule, task) ?? []);
  const problem =
    values.length < figures.length ? figures.find((task) => task.problem !== '')?.problem : undefined;
  const note = problem === undefined ? '' : `cannot read ${rule.name}: ${problem}`;
  if (values.length === 0) {
    return { replicas, reason: '', note: note || `no replica reports ${rule.name}` };
  }
  const isShared = rule.kind === 'max';
  const total = values.reduce((all, one) => (isShared ? Math.max(all, one) : all + one)) / rule.unit.size;
  const shown = (value: number): string =>
    `${value >= 10 ? Math.round(value) : Number(value.toPrecision(2))}${rule.unit.symbol}`;
  const use = `${rule.name} at ${shown(total / (isShared ? replicas : values.length))} per replica`;
  // Replicas without a figure count as idle here, and as busy below.
  if (total > replicas * rule.upAbove) {
    return { replicas: Math.ceil(total / rule.target), reason: `${use}, above ${shown(rule.target)}`, note };
  }
  const atMost = total + (isShared ? 0 : (running - values.length) * rule.upAbove);
  return atMost < replicas * rule.downBelow
    ? { replicas: Math.ceil(atMost / rule.fillTo), reason: `${use}, below ${shown(rule.downBelow)}`, note }
    : { replicas, reason: '', note };
}

function figureOf({ kind, name }: ScaleRule, task: TaskFigures): number | undefined {
  switch (kind) {
    case 'cpu':
      return task.nanoCpus;
    case 'memory':
      return task.memoryBytes;
    default:
      return task.readings.find(({ query }) => query === name)?.value;
  }
}
