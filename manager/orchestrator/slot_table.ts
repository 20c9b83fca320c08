// Holds the facts of every slot of one service, and finds the slots with a mark without reading the facts of the others.
// A plan asks for a few slots of many thousands, many times a second. Pure.
import type { Id } from '../../shared/model/meta.ts';

export interface UpdateWait {
  /** For its new task to start, for that task to prove itself beside the old one, or for `--update-delay`. */
  readonly kind: 'start' | 'proof' | 'delay';
  /** When it ends even if nothing changes, epoch ms. */
  readonly untilMs: number | undefined;
}

export interface SlotFacts {
  readonly slot: number;
  /** Undefined when no task of the slot runs and is ready. */
  readonly nodeId: Id | undefined;
  /** The slot needs a step, or has news for the leader's memory. */
  readonly isDue: boolean;
  readonly isOutdated: boolean;
  /** The slot takes part in an update now, and every plan must see it. */
  readonly isUpdating: boolean;
  /** The slot holds a place of the update and only waits. So a plan counts it and does not read it. */
  readonly wait: UpdateWait | undefined;
  /** The slot moves, waits for a move, or has just moved. */
  readonly isMoving: boolean;
  /** A slot that does not serve can hold moves back. */
  readonly isServing: boolean;
  /** See `UpdateRun`. */
  readonly doneAtMs: number | undefined;
  /** When these facts expire even if nothing changes, epoch ms. */
  readonly wakeAtMs: number | undefined;
}

const TESTS = {
  occupied: () => true,
  due: (one) => one.isDue,
  outdated: (one) => one.isOutdated,
  /** Only the update has something to do with it. */
  calm: (one) => one.isOutdated && !one.isDue,
  calmAndIdle: (one) => one.isOutdated && !one.isDue && one.nodeId === undefined,
  moving: (one) => one.isMoving,
  updatingOrMoving: (one) => one.isUpdating || one.isMoving,
  notServing: (one) => !one.isServing,
  done: (one) => one.doneAtMs !== undefined,
  start: (one) => one.wait?.kind === 'start',
  proof: (one) => one.wait?.kind === 'proof',
  delay: (one) => one.wait?.kind === 'delay',
  expiring: (one) => one.wakeAtMs !== undefined || one.wait?.untilMs !== undefined,
} satisfies Record<string, (one: SlotFacts) => boolean>;

export type SlotMark = keyof typeof TESTS;

const MARKS = Object.keys(TESTS) as SlotMark[];

export function countMarked(mark: SlotMark, slots: Iterable<SlotFacts>): number {
  return [...slots].filter(TESTS[mark]).length;
}

/** A set of slot numbers, one bit for each. */
class SlotBits {
  size = 0;
  private readonly words: number[] = [];

  set(slot: number, isMember: boolean): void {
    const [at, bit] = [slot >>> 5, 1 << (slot & 31)];
    if (isMember === (((this.words[at] ?? 0) & bit) !== 0)) {
      return;
    }
    while (this.words.length <= at) {
      this.words.push(0);
    }
    this.words[at] = (this.words[at] ?? 0) ^ bit;
    this.size += isMember ? 1 : -1;
  }

  /** The lowest slots that are members, or that are not. Slots begin at 1. */
  lowest(count: number, isMember: boolean): number[] {
    const wanted = isMember ? Math.min(count, this.size) : count;
    const slots: number[] = [];
    for (let at = 0; slots.length < wanted; at += 1) {
      const word = this.words[at] ?? 0;
      let bits = isMember ? word : ~word & (at === 0 ? ~1 : ~0);
      for (; bits !== 0 && slots.length < wanted; bits &= bits - 1) {
        slots.push(at * 32 + 31 - Math.clz32(bits & -bits));
      }
    }
    return slots;
  }
}

export class SlotTable {
  /** By slot; undefined for a free one. */
  private readonly facts: (SlotFacts | undefined)[] = [];
  private readonly marked = Object.fromEntries(MARKS.map((mark) => [mark, new SlotBits()])) as Readonly<
    Record<SlotMark, SlotBits>
  >;

  /** The slot that was done last. Undefined when it must be looked for. */
  private latest: SlotFacts | undefined;

  get(slot: number): SlotFacts | undefined {
    return this.facts[slot];
  }

  /** @param facts undefined frees the slot */
  set(slot: number, facts: SlotFacts | undefined): void {
    // An array with gaps would be slow.
    while (this.facts.length < slot) {
      this.facts.push(undefined);
    }
    this.facts[slot] = facts;
    if (this.latest !== undefined && (facts?.doneAtMs ?? -1) >= (this.latest.doneAtMs ?? 0)) {
      this.latest = facts;
    } else if (this.latest?.slot === slot) {
      this.latest = undefined;
    }
    for (const mark of MARKS) {
      this.marked[mark].set(slot, facts !== undefined && TESTS[mark](facts));
    }
  }

  count(mark: SlotMark): number {
    return this.marked[mark].size;
  }

  /** The slots with this mark, lowest first. */
  find(mark: SlotMark, limit = Number.POSITIVE_INFINITY): SlotFacts[] {
    return this.marked[mark]
      .lowest(limit, true)
      .map((slot) => this.facts[slot])
      .filter((one) => one !== undefined);
  }

  /** An update ends when this slot has been watched long enough. */
  lastDone(): SlotFacts | undefined {
    this.latest ??= this.find('done').reduce<SlotFacts | undefined>(
      (last, one) => ((one.doneAtMs ?? 0) > (last?.doneAtMs ?? -1) ? one : last),
      undefined,
    );
    return this.latest;
  }

  /** The numbers of the lowest free slots. */
  free(count: number): number[] {
    return this.marked.occupied.lowest(count, false);
  }
}
