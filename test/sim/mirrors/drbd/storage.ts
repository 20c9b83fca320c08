// The two files below a simulated DRBD device, and what DRBD 8.4 concludes from the generation ids in two such pairs.
// A block is a number, which a disk has or lacks. So a copy that misses a changed block leaves the disks different.

/** The id of new meta data. */
export const NO_GENERATION = 0;
const HISTORY_LENGTH = 2;

export class Meta {
  current = NO_GENERATION;
  /** The generation from which `dirty` counts. */
  base = NO_GENERATION;
  history: readonly number[] = [];
  readonly dirty = new Set<number>();
  /** The blocks that were written last. After a crash they count as dirty. */
  activity: readonly number[] = [];
  quality: 'inconsistent' | 'outdated' | 'consistent' = 'inconsistent';
  isPeerBehind = false;
  /** It was in use when this was last written. */
  wasPrimary = false;
  hasCrashed = false;

  begin(generation: number): void {
    this.base = this.current;
    this.current = generation;
  }

  /** The old base goes into the history. */
  rebase(base: number): void {
    if (this.base !== NO_GENERATION) {
      this.history = [this.base, ...this.history].slice(0, HISTORY_LENGTH);
    }
    this.base = base;
  }
}

export class Storage {
  readonly blocks = new Set<number>();
  meta = new Meta();
}

export interface Party {
  readonly meta: Meta;
  readonly isPrimary: boolean;
  /** It has connected with `--discard-my-data`. */
  readonly yields: boolean;
}

export type Verdict<T> =
  'equal' | 'refused' | { readonly source: T; readonly target: T; readonly isFull: boolean };

/** The handshake of two attached disks. */
export function compare<T extends Party>(one: T, other: T): Verdict<T> {
  const kin = kinship(one, other);
  if (kin === 'unrelated') {
    return 'refused';
  }
  const isPartial = ({ meta }: T) => meta.quality === 'inconsistent';
  const choose = (isOne: boolean, isFull: boolean) =>
    isOne ? { source: one, target: other, isFull } : { source: other, target: one, isFull };
  let verdict: Verdict<T>;
  if (isPartial(one) !== isPartial(other)) {
    verdict = choose(isPartial(other), kin === 'far-split' || (typeof kin === 'object' && kin.isFull));
  } else if (kin === 'split' || kin === 'far-split') {
    verdict = one.yields === other.yields ? 'refused' : choose(other.yields, false);
  } else {
    verdict = kin;
  }
  const isImpossible =
    typeof verdict === 'object' &&
    (isPartial(verdict.source) || (verdict.target.isPrimary && !isPartial(verdict.target)));
  return isImpossible ? 'refused' : verdict;
}

function kinship<T extends Party>(one: T, other: T) {
  const orders = [
    { source: one, target: other },
    { source: other, target: one },
  ];
  const first = (isFull: boolean, isNewer: (source: Meta, target: Meta) => boolean) => {
    const order = orders.find(({ source, target }) => isNewer(source.meta, target.meta));
    return order && { ...order, isFull };
  };
  const [own, peer] = [one.meta, other.meta];
  if (own.current === peer.current) {
    // A source may have missed the end of its copy.
    return (
      first(false, (source, target) => source.base !== NO_GENERATION && target.base === NO_GENERATION) ??
      first(false, (source) => source.hasCrashed) ??
      ('equal' as const)
    );
  }
  const newer =
    first(true, (_source, target) => target.current === NO_GENERATION) ??
    first(false, (source, target) => source.base === target.current) ??
    first(true, (source, target) => source.history.includes(target.current));
  if (newer !== undefined) {
    return newer;
  }
  if (own.base === peer.base && own.base !== NO_GENERATION) {
    return 'split' as const;
  }
  return own.history.some((id) => peer.history.includes(id))
    ? ('far-split' as const)
    : ('unrelated' as const);
}
