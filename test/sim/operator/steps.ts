// The steps of an operator's history: commands and faults. The seed alone determines the list, so it can be shortened.
import { type Random, randomInt } from '../../../shared/random.ts';
import { drawFaults, type Fault, type FaultKind } from '../faults/faults.ts';

/** The relative frequency of each kind. */
const WEIGHTS = {
  deploy: 5,
  'deploy-elsewhere': 4,
  rename: 2,
  'second-stack': 1,
  scale: 4,
  rollback: 4,
  'constraint-add': 1,
  'stack-rm': 1,
  prune: 3,
  tidy: 2,
  move: 7,
  release: 1,
  'volume-rm': 1,
  'back-up': 5,
  'restore-volume': 2,
  'save-state': 3,
  'restore-state': 2,
  drain: 3,
  activate: 3,
  leave: 2,
  join: 3,
  'node-rm': 2,
  'host-dies': 1,
  'disk-missing': 2,
  'disk-returns': 2,
  snapshot: 2,
  'back-to-snapshot': 1,
  clone: 1,
  advice: 5,
} as const;

export type StepKind = keyof typeof WEIGHTS;

export interface Step {
  readonly kind: StepKind;
  /** Choose the application and the host: these numbers modulo their count. */
  readonly what: number;
  readonly where: number;
  /** In [0, 1): chooses a variant. */
  readonly dice: number;
  /** Until the next step, ms. */
  readonly pauseMs: number;
  /** They strike so long after the step has begun. */
  readonly faults: readonly Fault[];
}

const FAULTS: readonly FaultKind[] = [
  'power-loss',
  'all-power-loss',
  'kill-manager',
  'kill-agent',
  'pause',
  'partition',
  'one-way',
  'isolate',
  'transfer',
  'leader-dies',
  'leader-cut',
  'task-exits',
  'tasks-fail',
  'clock-jump',
];
const FAULTS_WITHIN_MS = 1_000;

export function drawSteps(random: Random): readonly Step[] {
  // A history leaves out some kinds, so that the others meet more often.
  const kinds = (Object.keys(WEIGHTS) as StepKind[])
    .filter(() => random.next() < 0.6)
    .flatMap((kind) => Array.from({ length: WEIGHTS[kind] }, () => kind));
  const faultShare = 0.5 * random.next();
  return Array.from({ length: randomInt(random, 10, 30) }, () => ({
    kind: kinds[randomInt(random, 0, kinds.length - 1)] ?? 'deploy',
    what: randomInt(random, 0, 59),
    where: randomInt(random, 0, 59),
    dice: random.next(),
    pauseMs: randomInt(random, 0, random.next() < 0.3 ? 300 : 3_000),
    faults: random.next() < faultShare ? drawFaults(random, 0, FAULTS_WITHIN_MS, FAULTS) : [],
  }));
}

export function pick<T>(items: readonly T[], number: number): T | undefined {
  return items[number % Math.max(1, items.length)];
}
