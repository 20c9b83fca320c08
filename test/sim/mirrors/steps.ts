// The steps of a mirror's history: faults and commands. The seed alone determines the list, so it can be shortened.
import type { MirrorState } from '../../../shared/model/volumes/mirror.ts';
import { type Random, randomInt } from '../../../shared/random.ts';

/** The relative frequency of each kind. */
const WEIGHTS = {
  'power-cut': 8,
  'kill-skeind': 4,
  pause: 2,
  'cut-all': 5,
  'cut-link': 5,
  'cut-managers': 3,
  election: 2,
  lag: 2,
  'stale-order': 3,
  'disk-fails': 5,
  'disk-hangs': 4,
  swap: 4,
  drain: 2,
  grow: 1,
  'other-node': 2,
  off: 1,
  rejoin: 2,
  'save-state': 1,
  'restore-state': 1,
} as const;

export type MirrorStepKind = keyof typeof WEIGHTS;

export interface MirrorStep {
  readonly kind: MirrorStepKind;
  readonly who: 'home' | 'mirror' | 'leader';
  /** It waits a while for this state. */
  readonly when?: MirrorState;
  /** How long a fault lasts. */
  readonly forMs: number;
  /** In [0, 1): chooses a variant. A cut goes both ways below 0.6. */
  readonly dice: number;
  /** Until the next step. */
  readonly pauseMs: number;
}

const TARGETS = ['home', 'home', 'home', 'mirror', 'mirror', 'leader'] as const;
const STATES = [
  undefined,
  undefined,
  undefined,
  'current',
  'current',
  'copying',
  'parting',
  'alone',
] as const;

export function drawMirrorSteps(random: Random): readonly MirrorStep[] {
  // A history leaves out some kinds, so that the others meet more often.
  const kinds = (Object.keys(WEIGHTS) as MirrorStepKind[])
    .filter(() => random.next() < 0.6)
    .flatMap((kind) => Array.from({ length: WEIGHTS[kind] }, () => kind));
  const oneOf = <T>(items: readonly T[]) => items[randomInt(random, 0, items.length - 1)];
  return Array.from({ length: randomInt(random, 5, 14) }, () => {
    const when = oneOf(STATES);
    return {
      kind: oneOf(kinds) ?? 'power-cut',
      who: oneOf(TARGETS) ?? 'home',
      ...(when && { when }),
      // Only a long silence of the home leads to a failover.
      forMs: random.next() < 0.4 ? randomInt(random, 16_000, 26_000) : randomInt(random, 300, 8_000),
      dice: random.next(),
      pauseMs: randomInt(random, 0, random.next() < 0.5 ? 1_000 : 7_000),
    };
  });
}
