// The faults of a history. The seed alone determines the list, so it can be printed, shortened and replayed.
import { type Random, randomInt } from '../../../shared/random.ts';

export const FAULT_KINDS = [
  'power-loss',
  'kill-manager',
  'kill-agent',
  'pause',
  'partition',
  'one-way',
  'isolate',
  'weather',
  'slow-disk',
  'sync-fails',
  'disk-full',
  'clock-jump',
  'transfer',
  'promote',
  'demote',
  'task-exits',
  'tasks-fail',
  'drain',
  'all-power-loss',
  'leader-dies',
  'leader-cut',
  'leader-pauses',
  'machine-lost',
  'machine-added',
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

export interface Fault {
  /** Virtual time, ms. */
  readonly at: number;
  readonly kind: FaultKind;
  /** Chooses the machine: this number modulo the number of machines. */
  readonly who: number;
  readonly other: number;
  readonly forMs: number;
  /** In [0, 1): the severity. */
  readonly amount: number;
}

/** The relative frequency of each kind. */
const WEIGHTS: Readonly<Record<FaultKind, number>> = {
  'power-loss': 8,
  'kill-manager': 5,
  'kill-agent': 3,
  pause: 5,
  partition: 6,
  'one-way': 4,
  isolate: 5,
  weather: 5,
  'slow-disk': 4,
  'sync-fails': 3,
  'disk-full': 3,
  'clock-jump': 3,
  transfer: 4,
  promote: 4,
  demote: 4,
  'task-exits': 4,
  'tasks-fail': 1,
  drain: 2,
  'all-power-loss': 1,
  'leader-dies': 5,
  'leader-cut': 8,
  'leader-pauses': 3,
  // `drawMachineFaults` draws these.
  'machine-lost': 0,
  'machine-added': 0,
};

/** @param kinds the kinds that may happen */
export function drawFaults(
  random: Random,
  from: number,
  to: number,
  kinds: readonly FaultKind[] = FAULT_KINDS,
): readonly Fault[] {
  const faults: Fault[] = [];
  const meanMs = 300 + random.next() * 1_200;
  for (let at = from; ;) {
    at += -Math.log(1 - random.next()) * meanMs;
    if (at >= to) {
      return faults;
    }
    faults.push({
      at: Math.round(at),
      kind: drawKind(random, kinds),
      who: randomInt(random, 0, 59),
      other: randomInt(random, 0, 59),
      forMs: randomInt(random, 200, 5_000),
      amount: random.next(),
    });
  }
}

/** A few machines that are added, or are lost for good and replaced. */
export function drawMachineFaults(random: Random, from: number, to: number): readonly Fault[] {
  return Array.from({ length: randomInt(random, 1, 4) }, () => ({
    at: Math.round(from + random.next() * (to - from)),
    kind: random.next() < 0.6 ? ('machine-lost' as const) : ('machine-added' as const),
    who: randomInt(random, 0, 59),
    other: randomInt(random, 0, 59),
    forMs: 0,
    amount: random.next(),
  }));
}

function drawKind(random: Random, kinds: readonly FaultKind[]): FaultKind {
  let left = random.next() * kinds.reduce((sum, kind) => sum + WEIGHTS[kind], 0);
  for (const kind of kinds) {
    left -= WEIGHTS[kind];
    if (left < 0) {
      return kind;
    }
  }
  return 'power-loss';
}

export function faultLine(fault: Fault): string {
  const { at, kind, who, other, forMs, amount } = fault;
  return `${String(at).padStart(6)} ms  ${kind.padEnd(14)} who ${who} other ${other} for ${forMs} ms amount ${amount.toFixed(2)}`;
}
